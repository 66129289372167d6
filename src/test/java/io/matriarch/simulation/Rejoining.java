package io.matriarch.simulation;

import io.matriarch.ha.Upstream;
import io.matriarch.postgres.Divergence;
import java.time.Duration;
import java.util.Optional;

/** How an agent brings its standby into the history of a source: {@code Rejoin} and {@code Operations.follow}. */
final class Rejoining {

    private static final long MILLI = Options.MILLI;
    private static final long TO_SETTLE = 2_000 * MILLI;
    private static final long TO_STREAM = 500 * MILLI;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final double REWIND_FAILS = 0.15;

    private final Operations operations;
    private final Streaming streaming;
    private final Chance chance;

    Rejoining(Operations operations, Chance chance) {
        this.operations = operations;
        this.streaming = operations.streaming();
        this.chance = chance;
    }

    /** The server that writes the WAL which an upstream may only pass on: its history counts. */
    private Optional<PgServer> origin(PgServer server, Upstream upstream) {
        return operations.reachable(server, server.timelines().remote().or(upstream::leader)
                        .or(() -> Optional.of(upstream)))
                .filter(origin -> origin != server);
    }

    private static boolean mayConfirmCommits(PgServer server, Upstream upstream) {
        return server.timelines().isSynchronous() && upstream.leader().isEmpty()
                && !server.timelines().has(TimelineBug.CONNECTS_BEFORE_COMPARING);
    }

    /** Settles a divergence of the stopped server, by a rewind or else by a new copy, then starts it. */
    void settleThenStart(PgServer server, OperationRun run, Optional<Upstream> upstream, Duration timeout) {
        if (!server.isPresent()) {
            run.fail("there is no data directory");
            return;
        }
        Optional<PgServer> origin = upstream.flatMap(up -> origin(server, up));
        if (server.isBroken() && origin.isPresent()) {
            operations.cloneFrom(server, run, upstream.orElseThrow());
        } else if (upstream.isEmpty() || server.isBroken()) {
            operations.launchReplica(server, run, upstream, timeout.toNanos());
        } else if (!server.hasStandbyFile() && origin.filter(Comparison::isInRecovery).isPresent()) {
            Runnable settle = () -> settle(server, run, upstream.get(), timeout);
            run.waitFor(() -> !Comparison.isInRecovery(origin.get()), TO_SETTLE, settle, settle);
        } else {
            settle(server, run, upstream.get(), timeout);
        }
    }

    private void settle(PgServer server, OperationRun run, Upstream upstream, Duration timeout) {
        Optional<PgServer> origin = origin(server, upstream);
        boolean settled = origin.filter(other -> !Comparison.isInRecovery(other)).isPresent();
        boolean mayWait = server.hasStandbyFile() || (origin.isPresent() && server.isCleanlyStopped());
        if (!settled && !mayWait) {
            run.fail("cannot determine yet whether the local data has diverged");
            return;
        }
        Divergence.Verdict verdict = settled ? Comparison.ofStopped(server, origin.get())
                : Divergence.Verdict.UNDECIDED;
        if (verdict == Divergence.Verdict.NEED && !chance.happens(REWIND_FAILS)) {
            rewind(server, run, origin.orElseThrow(), upstream, timeout);
        } else if (verdict == Divergence.Verdict.NEED || verdict == Divergence.Verdict.TWIN) {
            operations.cloneFrom(server, run, upstream);
        } else {
            boolean connects = settled || server.timelines().has(TimelineBug.CONNECTS_BEFORE_COMPARING)
                    || origin.map(other -> Comparison.ofStandby(server, other) == Comparison.Standing.BEHIND)
                            .orElse(!mayConfirmCommits(server, upstream));
            operations.launchReplica(server, run, Optional.of(upstream).filter(up -> connects), timeout.toNanos());
        }
    }

    private void rewind(PgServer server, OperationRun run, PgServer source, Upstream upstream, Duration timeout) {
        if (Branch.isTwin(server.branch(), server.end(), source.branch(), source.end())) {
            // pg_rewind would begin too late, and leave rows that the cluster never had. An operator has to help.
            streaming.twinOverlooked(server, source);
            operations.cloneFrom(server, run, upstream);
            return;
        }
        run.work(operations.some(100), () -> {
            server.beginRewind();
            int generation = source.life().generation();
            run.work(operations.some(800), () -> {
                if (source.life().generation() != generation || !operations.isLinked(server, source)) {
                    run.fail("the rewind broke off");
                    return;
                }
                server.hotStandby().rewound(source.hotStandby());
                server.endRewind(source);
                operations.launchReplica(server, run, Optional.of(upstream), timeout.toNanos());
            });
        });
    }

    void follow(PgServer server, OperationRun run, Optional<Upstream> upstream) {
        if (server.process() != PgServer.Process.REPLICA || server.isPromoting()) {
            run.fail("not a running replica");
        } else if (upstream.isEmpty()) {
            connect(server, run, upstream);
        } else if (server.timelines().has(TimelineBug.CONNECTS_BEFORE_COMPARING)) {
            operations.streamFrom(server, upstream);
            run.waitFor(() -> streaming.isConnected(server), TO_STREAM, () -> run.succeed("follows"),
                    () -> compare(server, run, upstream.get()));
        } else {
            boolean sameServer = streaming.upstream(server).equals(Optional.of(operations.serverOf(upstream.get())));
            if (mayConfirmCommits(server, upstream.get()) && !sameServer) {
                streaming.follow(server, Optional.empty());
                streaming.endReceiver(server);
            }
            compare(server, run, upstream.get());
        }
    }

    /** The verdict is a moment old when it takes effect. */
    private void compare(PgServer server, OperationRun run, Upstream upstream) {
        Optional<PgServer> origin = origin(server, upstream);
        Comparison.Standing unknown = mayConfirmCommits(server, upstream) ? Comparison.Standing.AHEAD
                : Comparison.Standing.BEHIND;
        Comparison.Standing standing = origin.map(other -> Comparison.ofStandby(server, other)).orElse(unknown);
        boolean misled = origin.filter(other -> server.timelines().hasTimelineOutside(other.branch())).isPresent();
        Optional<Branch> wanted = origin.map(PgServer::branch);
        run.work(operations.some(5), () -> {
            if (standing == Comparison.Standing.AHEAD) {
                run.notConnected();
            } else if (standing == Comparison.Standing.DIVERGED || misled) {
                server.kill(true);
                settleThenStart(server, run, Optional.of(upstream), PATIENCE);
            } else {
                wanted.ifPresent(server.timelines()::release);
                connect(server, run, Optional.of(upstream));
            }
        });
    }

    private void connect(PgServer server, OperationRun run, Optional<Upstream> upstream) {
        operations.streamFrom(server, upstream);
        run.succeed("follows");
    }
}
