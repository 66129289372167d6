package io.matriarch.tools.deploy.hosts;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.UsageError;
import picocli.CommandLine.Option;

/** The option {@code --ssh-user}: how a command becomes root on other machines. */
@Internal
public final class SshLogin {

    private static final String ROOT = "root";
    private static final int SSH_FAILED = 255;

    @Option(names = "--ssh-user", paramLabel = "USER",
            description = "Log in to other machines as this user, and use sudo without a password. Default: root")
    private String user = ROOT;

    /** Refuses a name that ssh would take for an option, or that a shell would change. */
    public void validate() {
        if (!user.matches("\\w[\\w.@-]*")) {
            throw new UsageError("Invalid value for option '--ssh-user': '" + user + "' is not a user name");
        }
    }

    private boolean usesSudo() {
        return !user.equals(ROOT);
    }

    public String at(String host) {
        return user + "@" + host;
    }

    /** Returns a command line that runs as root. sudo must not prompt, because standard input carries files. */
    public String asRoot(String command) {
        return usesSudo() ? "sudo -n " + command : command;
    }

    /** Returns the fix for a session that did not reach root. sudo's own message may be in any language. */
    public String advice(int exitCode) {
        if (!usesSudo()) {
            return "Root must be able to log in there by ssh. To log in as a user with sudo, add --ssh-user USER";
        }
        if (exitCode == SSH_FAILED) {
            return user + " must be able to log in there by ssh. If you run this command with sudo, keep your SSH"
                    + " agent: sudo --preserve-env=SSH_AUTH_SOCK";
        }
        return user + " needs sudo without a password and without a terminal. Add there, with visudo:\n  "
                + user + " ALL=(root) NOPASSWD: ALL\n  Defaults:" + user + " !requiretty";
    }
}
