package io.matriarch.tools;

import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** A command of {@code patronictl} whose only argument is an optional cluster name. */
abstract class ClusterCommand extends PatroniCommand {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> cluster;

    ClusterCommand(Invocation root) {
        super(root);
    }

    /** Opens a session with the named cluster, or else with the configured one. */
    final CtlSession openSession() {
        return CtlSession.open(root, cluster);
    }
}
