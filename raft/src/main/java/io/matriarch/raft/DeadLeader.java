package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a follower stand for election as soon as the process of the Raft leader has died, not only when its silence has lasted
 * for an election timeout: the system breaks the connections of a dead process, and refuses new ones. Of one that is only
 * cut off, or whose machine has gone, nobody can know that much; its silence decides.
 *
 * <p>Followers stand one after the other, so that they do not take each other's votes. Threads: any; never blocks its caller.
 */
final class DeadLeader {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLeader.class);
    private static final int CONNECT_MILLIS = 200;
    /** Of a peer that has not been called for long. */
    private static final Duration ANSWER = Duration.ofMillis(600);
    /** The connections of a dying process may break before its port is closed. */
    private static final int LOOKS = 3;
    private static final long PAUSE_MILLIS = 20;
    /** Time for an election, between such peers too. */
    private static final long TURN_MILLIS = 600;

    private final EmbeddedServer server;
    private final PeerVoters voters;
    private final Threads threads;

    DeadLeader(EmbeddedServer server, PeerVoters voters, Threads threads) {
        this.server = server;
        this.voters = voters;
        this.threads = threads;
    }

    /** A connection over which a Raft leader sent entries has broken. */
    void connectionBroke() {
        later(0, () -> look(1));
    }

    private void look(int times) {
        Optional<Reign> reign = reign();
        if (reign.isEmpty()) {
            return;
        }
        if (refuses(reign.get().address())) {
            later(server.timers().stretched(TURN_MILLIS) * turn(reign.get().leader()), () -> stand(reign.get()));
        } else if (times < LOOKS) {
            later(PAUSE_MILLIS, () -> look(times + 1));
        }
    }

    /** Who leads this follower. */
    private record Reign(RaftPeerId leader, HostPort address, long term) {
    }

    private Optional<Reign> reign() {
        return server.division().filter(division -> division.getInfo().isAlive() && division.getInfo().isFollower())
                .flatMap(division -> server.leader().map(address -> new Reign(division.getInfo().getLeaderId(), address,
                        division.getInfo().getCurrentTerm())));
    }

    /** How many of the other followers stand before this one: those with a longer log, since they would not vote for it. */
    private long turn(RaftPeerId leader) {
        Duration patience = Duration.ofMillis(server.timers().stretched(ANSWER.toMillis()));
        Candidate self = new Candidate(server.lastEntry(), server.id().toString());
        List<CompletableFuture<Boolean>> before = server.peers().stream()
                .filter(peer -> !peer.getId().equals(leader) && !peer.getId().toString().equals(self.id))
                .map(peer -> voters.lastEntryOf(UUID.fromString(peer.getId().toString()), HostPort.parse(peer.getAddress(), 0), patience)
                        // one that does not answer in time may stand all the same
                        .exceptionally(silent -> self.last).thenApply(last -> new Candidate(last, peer.getId().toString()).isBefore(self)))
                .toList();
        return before.stream().filter(CompletableFuture::join).count();
    }

    private record Candidate(TermIndex last, String id) {

        boolean isBefore(Candidate other) {
            int longer = last.compareTo(other.last);
            return longer > 0 || longer == 0 && id.compareTo(other.id) < 0;
        }
    }

    private static boolean refuses(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(HostAddresses.SYSTEM.socket(address, Duration.ofMillis(CONNECT_MILLIS)), CONNECT_MILLIS);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            LOG.debug("{} may be alive", address, e);
            return false;
        }
    }

    private void stand(Reign reign) {
        if (!reign().equals(Optional.of(reign))) {
            return; // somebody else has stood
        }
        try {
            boolean stands = server.orders().standForElection(reign.leader(), server.lastEntry());
            LOG.info("The process of the Raft leader at {} has exited; {}.", reign.address(),
                    stands ? "this peer stands for election" : "a new leader will be elected shortly");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void later(long millis, Runnable step) {
        try {
            threads.timer().schedule(() -> threads.submit().execute(() -> attempt(step)), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("this peer is being closed", e);
        }
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // as when this peer is just being closed; where it is not, an election comes by itself
            LOG.info("Not standing for election: {}", e.toString());
        }
    }
}
