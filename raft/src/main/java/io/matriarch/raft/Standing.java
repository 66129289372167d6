package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Why this peer hears of no Raft leader. Ratis tells a removed peer that it is one only if its log is behind; one that knows
 * of its removal, or that the others replaced by a group founded anew, just never hears of a leader again. And a group whose
 * peers all run may still elect nobody, when something inside Ratis has come to a stop.
 */
final class Standing {

    /** An election takes less. */
    private static final long LEADERLESS_MILLIS = 3_000;

    private final EmbeddedServer server;
    private final PeerLinks links;
    private final String group;
    private final Supplier<List<HostPort>> others;
    private volatile long ledAt = System.nanoTime();

    /** What the others say. */
    enum Verdict {
        /** One of them leads, in a term that is not older, and does not count this peer. */
        REMOVED,
        /** They are a majority together with this peer, and none of them leads or hears a leader. An election may be under way. */
        LEADERLESS,
        /** One of them leads or hears a leader, or too few of them answer. */
        UNDECIDED
    }

    Standing(EmbeddedServer server, PeerLinks links, String group, Supplier<List<HostPort>> others) {
        this.server = server;
        this.links = links;
        this.group = group;
        this.others = others;
    }

    /** Cheap: whether it is worth while to ask, or to believe that this peer was removed. */
    boolean isDoubtful() {
        if (server.isStopped()) {
            return true;
        }
        OptionalLong contact = server.contactMillis();
        if (contact.isPresent()) {
            ledAt = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(contact.getAsLong());
        }
        boolean led = System.nanoTime() - ledAt < TimeUnit.MILLISECONDS.toNanos(server.timers().stretched(LEADERLESS_MILLIS));
        boolean outside = !server.isMember() && server.division().isPresent() && !server.roster().all().isEmpty();
        return outside || !led;
    }

    /** Asks the others. Blocks until they have answered, or for a moment. */
    Verdict ask() {
        Duration patience = server.timers().of(PeerTimers.Timer.ANSWER);
        List<GroupStatus> answers = links.statuses(group, others.get(), patience);
        if (answers.stream().anyMatch(this::isExcludedBy)) {
            return Verdict.REMOVED;
        }
        boolean leaderless = isLeaderless(server.id().toString(), server.peers().stream().map(p -> p.getId().toString()).toList(), answers);
        return leaderless ? Verdict.LEADERLESS : Verdict.UNDECIDED;
    }

    /** Whether those who answer are a majority together with the peer {@code me}, and know of no leader. */
    static boolean isLeaderless(String me, List<String> voters, List<GroupStatus> answers) {
        List<GroupStatus.PeerStatus> present = answers.stream().flatMap(answer -> self(answer).stream()).toList();
        long running = voters.stream().filter(id -> id.equals(me) || present.stream().anyMatch(p -> p.id().equals(id))).count();
        return 2 * running > voters.size() && answers.stream().noneMatch(answer -> hasLeaderOtherThan(me, answer));
    }

    /** A follower vouches for a leader that the peer {@code me} may not reach. If that is the leader itself, it knows better that it is stuck. */
    private static boolean hasLeaderOtherThan(String me, GroupStatus answer) {
        return self(answer).filter(p -> p.contactMillis().orElse(LEADERLESS_MILLIS) < LEADERLESS_MILLIS)
                .filter(p -> p.role() == GroupStatus.Role.LEADER
                        || p.role() == GroupStatus.Role.FOLLOWER && answer.peers().stream().anyMatch(other -> other.raftLeader() && !other.id().equals(me)))
                .isPresent();
    }

    /** What a peer says of itself. */
    private static Optional<GroupStatus.PeerStatus> self(GroupStatus answer) {
        return answer.peers().stream().filter(GroupStatus.PeerStatus::self).findFirst();
    }

    /** Whether this is what a Raft leader knows of the group, in a term that is not older, and this peer is not in it. */
    boolean isExcludedBy(GroupStatus answer) {
        long term = server.division().map(d -> d.getInfo().getCurrentTerm()).orElse(0L);
        return self(answer).filter(p -> p.raftLeader() && p.term() >= term && p.role() == GroupStatus.Role.LEADER).isPresent()
                && answer.peers().stream().noneMatch(p -> p.id().equals(server.id().toString()));
    }
}
