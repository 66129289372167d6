/** The command {@code site-switchover}, and the orders of {@code demote-cluster} and {@code promote-cluster}. */
package io.matriarch.tools.site;
