/** {@code bench size}: a cluster of the usual size, and clusters that are larger or older in one dimension each. */
package io.matriarch.tools.bench.size;
