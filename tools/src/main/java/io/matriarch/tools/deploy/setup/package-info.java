/** The command {@code setup}. {@link SetupCommand} has the options, and chooses the class of a mode. */
package io.matriarch.tools.deploy.setup;
