package io.matriarch.tools.deploy.hosts;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;

/** The option {@code --ssh-user} and the shells of this package, for a command that has no cluster directory. */
@Internal
public final class HostShell {

    @Mixin
    SshLogin login = new SshLogin();

    /** Runs a script on this machine and returns its output. A failure is a {@code CtlError}. */
    public static String local(String script) {
        return ShellHosts.local(script, "");
    }

    /** Returns a function that does the same as root on another machine. */
    public UnaryOperator<String> on(String host, Terminal terminal) {
        login.validate();
        if (!host.matches("[\\w:][\\w.:-]*")) {
            throw new UsageError("'" + host + "' is not a host name or address");
        }
        return script -> new ShellHosts(terminal, true, login).remote(host, host, script, "", "run the command there.");
    }
}
