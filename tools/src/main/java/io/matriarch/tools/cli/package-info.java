/**
 * What every command needs: the terminal, errors, the session with a cluster, output formats and waiting. It knows no
 * command. Start at {@link Invocation}, which a command is given, and {@link CtlSession}, which it opens.
 */
package io.matriarch.tools.cli;
