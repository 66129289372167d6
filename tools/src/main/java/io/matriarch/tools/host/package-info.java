/**
 * What both {@code setup} and the drills need of this machine: {@link AgentUser}, {@link InstalledPostgres} and
 * {@link Subprocess}. They fail with {@link HostException}.
 */
package io.matriarch.tools.host;
