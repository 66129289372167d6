package io.matriarch.tools.deploy.setup;

import io.matriarch.platform.Instance;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.LiveCluster;
import io.matriarch.tools.deploy.certificates.DirectoryRecovery;
import io.matriarch.tools.deploy.certificates.HandshakeProbe;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.deploy.hosts.SshLogin;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code setup --from-cluster}. */
final class FromCluster {

    private static final String OPTION = "--from-cluster";
    private static final Set<String> ALLOWED =
            Set.of(OPTION, "--dir", "--ssh-user", "--plan", "--node", "--witness", "--format");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = OPTION, description = {"Create or refresh the directory from the running cluster, over ssh.",
        "--node and --witness name machines that are down."})
    private boolean given;

    boolean isGiven() {
        return given;
    }

    void run(Invocation root, Path directory, SshLogin login, SetupMachines machines, boolean planOnly) {
        for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
            if (!ALLOWED.contains(option.longestName()) && !option.inherited()) {
                throw new UsageError(option.longestName() + " cannot be combined with " + OPTION
                        + ", which takes the settings from the running cluster.");
            }
        }
        if (root.config().raft().isEmpty()) {
            throw new CtlError("the configuration has no section raft. Run " + OPTION + " on a database node of a"
                    + " cluster that uses the built-in Raft group");
        }
        Instance instance = root.file().map(Instance::ofFile).orElse(Instance.PLAIN);
        Terminal terminal = root.context().terminal();
        terminal.result().put("directory", directory);
        try (LiveCluster cluster = new LiveCluster(root)) {
            DirectoryRecovery recovery = new DirectoryRecovery(directory, new ShellHosts(terminal, true, login),
                    cluster, Waiting.of(terminal), new HandshakeProbe());
            exclusively(directory, () -> recovery.plan(instance, machines.nodes(),
                    machines.witnesses()).run(terminal, planOnly, Optional.empty()));
        }
    }

    /** No other command uses a directory that has no CAs yet. */
    private static void exclusively(Path directory, Runnable action) {
        if (ClusterCertificates.areIn(directory)) {
            new ClusterDirectory(directory).exclusively(action);
        } else {
            action.run();
        }
    }
}
