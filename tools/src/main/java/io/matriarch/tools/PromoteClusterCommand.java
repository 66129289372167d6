package io.matriarch.tools;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.PlanOption;
import io.matriarch.tools.cli.UsageError;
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

    @Option(names = "--after", paramLabel = "LSN", description = "First wait until this position is replayed: the one that demote-cluster has printed.")
    private Optional<String> after = Optional.empty();

    @Option(names = "--timeline", paramLabel = "NUMBER", description = "With --after: the timeline of that position.")
    private Optional<Integer> timeline = Optional.empty();

    @Option(names = "--force", description = "Do not prompt.")
    private boolean force;

    @ArgGroup(exclusive = false)
    private PlanOption plan;

    PromoteClusterCommand(Invocation root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        if (after.filter(text -> !text.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}")).isPresent()) {
            throw new UsageError("Invalid value for option '--after': '" + after.get() + "' is not a WAL position such as 0/3000029");
        }
        if (timeline.filter(number -> number < 1 || after.isEmpty()).isPresent()) {
            throw new UsageError("--timeline needs --after, and a number from 1 up.");
        }
        try (CtlSession session = CtlSession.open(root, cluster)) {
            StandbyChange change = StandbyChange.promotion(session, root,
                    after.map(text -> new StandbyChange.After(Lsn.parse(text), timeline.map(Timeline::new))));
            if (plan != null) {
                return plan.show(root, session, change::plan, p -> PlanOption.FORCE);
            }
            change.run(force);
            return 0;
        }
    }
}
