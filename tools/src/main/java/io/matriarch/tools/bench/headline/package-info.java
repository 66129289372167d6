/** {@code bench headline}: the main figures of several benchmarks beside Patroni's, as a table and a chart. */
package io.matriarch.tools.bench.headline;
