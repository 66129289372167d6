package io.matriarch.agent.doctor;

import io.matriarch.dcs.Background;
import io.matriarch.doctor.OtherSite;
import io.matriarch.loop.NodeStatus;
import io.matriarch.loop.StatusBoard;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.OtherSiteServers;
import io.matriarch.site.Sighting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether the source of a standby leader that does not stream has other data, as after an upgrade. */
final class SourceWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SourceWatch.class);
    private static final Duration ROUND = Duration.ofSeconds(10);

    private final StatusBoard board;
    private final Supplier<Optional<LocalPostgres>> server;
    private volatile Optional<Background.Repetition> rounds = Optional.empty();
    private volatile Optional<String> foreign = Optional.empty();

    SourceWatch(StatusBoard board, Supplier<Optional<LocalPostgres>> server) {
        this.board = board;
        this.server = server;
    }

    /** Returns the system identifier of the source, if it differs. For the loop's thread; does not block. */
    Optional<String> attend() {
        if (board.read().filter(SourceWatch::isCutOff).isEmpty()) {
            return Optional.empty();
        }
        if (rounds.isEmpty()) {
            rounds = Optional.of(Background.repeat(LOG, "identify the other site", ROUND, this::round));
        }
        return foreign;
    }

    private static boolean isCutOff(NodeStatus status) {
        boolean leads = status.cluster().filter(view -> view.isLockedBy(status.settings().me())).isPresent();
        boolean streams = status.postgres().replicationState().equals(Optional.of("streaming"));
        return leads && !streams && status.settings().options().standby().isPresent()
                && status.postgres().isRunningReplica() && status.postgres().systemIdentifier().isPresent();
    }

    private void round() {
        Optional<NodeStatus> status = board.read().filter(SourceWatch::isCutOff);
        Optional<LocalPostgres> local = server.get();
        if (status.isEmpty() || local.isEmpty()) {
            foreign = Optional.empty();
            return;
        }
        List<Sighting> seen = OtherSiteServers.addresses(status.get().settings().options().standby().orElseThrow())
                .stream().map(local.get().facts().otherSite()::look).toList();
        foreign = OtherSite.foreignIdentifier(seen, status.get().postgres().systemIdentifier().orElseThrow());
    }

    @Override
    public void close() {
        rounds.ifPresent(Background.Repetition::close);
    }
}
