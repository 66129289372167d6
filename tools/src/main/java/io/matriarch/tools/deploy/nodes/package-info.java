/** New and removed nodes: {@link NodeChanges} for the command {@code node}, {@link StandbySiteSetup} for a site. */
package io.matriarch.tools.deploy.nodes;
