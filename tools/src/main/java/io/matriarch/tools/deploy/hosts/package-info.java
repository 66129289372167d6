/** Runs scripts and edits files on machines, locally or through ssh. Start at {@link Hosts} and {@link ShellHosts}. */
package io.matriarch.tools.deploy.hosts;
