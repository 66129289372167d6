package io.matriarch.tools;

import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.PlanOption;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code promote-cluster}: makes a cluster that follows another one stand on its own. */
@Command(name = "promote-cluster", description = "Promote a standby cluster to a primary cluster.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} main")
final class PromoteClusterCommand implements Callable<Integer> {

    private final Invocation root;

    @Parameters(arity = "0..1", paramLabel = "CLUSTER_NAME")
    private Optional<String> cluster;

    @Option(names = "--force", description = "Do not prompt.")
    private boolean force;

    @ArgGroup(exclusive = false)
    private PlanOption plan;

    PromoteClusterCommand(Invocation root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        try (CtlSession session = CtlSession.open(root, cluster)) {
            StandbyChange change = new StandbyChange(session, root, Optional.empty());
            if (plan != null) {
                return plan.show(root, session, change::plan, p -> PlanOption.FORCE);
            }
            change.run(force);
            return 0;
        }
    }
}
