/** The part of {@code migrate --send} that works on the hosts. Start at {@link MigrationHosts}. */
package io.matriarch.tools.deploy.migration;
