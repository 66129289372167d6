package io.matriarch.agent.doctor;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.HostPort;
import io.matriarch.dcs.Background;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.Upstream;
import io.matriarch.loop.NodeStatus;
import io.matriarch.loop.StatusBoard;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.OtherSiteServers;
import io.matriarch.site.Sighting;
import io.matriarch.site.SplitBrain;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for a second primary at {@code other_site} while this member is primary. It has a thread of its own, so a site
 * that is silent delays nothing. The thread exists only once that section is configured.
 */
final class SplitBrainWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SplitBrainWatch.class);
    private static final Duration ROUND = Duration.ofSeconds(5);

    private final StatusBoard board;
    private final Supplier<Optional<LocalPostgres>> server;
    private volatile Optional<Background.Repetition> rounds = Optional.empty();
    private volatile Optional<Rival> rival = Optional.empty();

    /** The other primary, as it was found while the local server had this timeline. */
    private record Rival(HostPort address, Timeline own, Optional<Connection> session) {
    }

    SplitBrainWatch(StatusBoard board, Supplier<Optional<LocalPostgres>> server) {
        this.board = board;
        this.server = server;
    }

    /** Returns the address of the other primary. For the loop's thread, in every tick; does not block. */
    Optional<String> attend() {
        Optional<NodeStatus> status = primary();
        if (status.isEmpty()) {
            return Optional.empty();
        }
        if (rounds.isEmpty() && !addresses(status.get()).isEmpty()) {
            rounds = Optional.of(Background.repeat(LOG, "look for a split brain", ROUND, this::round));
        }
        Optional<Rival> found = rival.filter(known -> known.own().equals(status.get().postgres().timeline()));
        if (found.isPresent()) {
            return Optional.of(found.get().address().toString());
        }
        return SplitBrain.reportedTo(status.get().postgres());
    }

    private Optional<NodeStatus> primary() {
        return board.read().filter(status -> status.postgres().isRunningPrimary());
    }

    private static List<HostPort> addresses(NodeStatus status) {
        if (status.cluster().isEmpty()) {
            return List.of();
        }
        ClusterView view = status.cluster().get();
        List<HostPort> own = view.members().values().stream().flatMap(member -> Upstream.of(member).stream())
                .map(member -> new HostPort(member.host(), member.port())).toList();
        return StandbyCluster.otherSite(view.config().document()).map(OtherSiteServers::addresses).orElse(List.of())
                .stream().filter(address -> !own.contains(address)).toList();
    }

    private void round() {
        Optional<NodeStatus> status = primary();
        List<HostPort> addresses = status.map(SplitBrainWatch::addresses).orElse(List.of());
        if (rival.filter(known -> addresses.contains(known.address()) && stillWrites(known)).isPresent()) {
            return;
        }
        Optional<Rival> before = rival;
        before.ifPresent(SplitBrainWatch::endSession);
        Optional<LocalPostgres> local = server.get();
        rival = addresses.isEmpty() || local.isEmpty() ? Optional.empty()
                : find(status.orElseThrow(), addresses, local.get().facts().otherSite());
        if (rival.isPresent() && before.isEmpty()) {
            LOG.error("split brain: this member and {} both accept writes. See: matriarch doctor",
                    rival.get().address());
        }
    }

    private Optional<Rival> find(NodeStatus status, List<HostPort> addresses, OtherSiteServers servers) {
        Timeline own = status.postgres().timeline();
        for (HostPort address : addresses) {
            Sighting seen = servers.look(address);
            boolean hasSameData = status.postgres().systemIdentifier().equals(Optional.of(seen.systemIdentifier()));
            // The other site may have been promoted during the look, after this one had stopped.
            if (seen.writable() && hasSameData && primary().isPresent()) {
                try {
                    return Optional.of(new Rival(address, own, Optional.of(servers.reportSplitBrain(address))));
                } catch (SQLException e) {
                    LOG.debug("cannot report the split brain to {}: {}", address, e.getMessage());
                    return Optional.of(new Rival(address, own, Optional.empty()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean stillWrites(Rival known) {
        try {
            return known.session().isPresent() && OtherSiteServers.isWritable(known.session().get());
        } catch (SQLException e) {
            LOG.debug("the session on {} has ended: {}", known.address(), e.getMessage());
            return false;
        }
    }

    private static void endSession(Rival known) {
        try {
            if (known.session().isPresent()) {
                known.session().get().abort(Runnable::run);
            }
        } catch (SQLException e) {
            LOG.debug("cannot end the session on {}: {}", known.address(), e.getMessage());
        }
    }

    @Override
    public void close() {
        rounds.ifPresent(Background.Repetition::close);
        rival.ifPresent(SplitBrainWatch::endSession);
    }
}
