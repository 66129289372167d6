package io.matriarch.rest;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.Tick;
import io.matriarch.loop.NodeStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The rules of {@code /member-readiness}. Each returns the reason for a 503, or nothing. Pure. */
final class ReadinessRules {

    /** The states of a server that no other member's recovery will bring back soon. */
    private static final Set<PostgresState> BROKEN = Set.of(PostgresState.START_FAILED, PostgresState.RESTART_FAILED,
            PostgresState.CREATING_REPLICA);

    /** What another member has said about its way to this one. */
    enum Word {
        REACHES,
        DOES_NOT_REACH,
        /** It runs Patroni or a version before 0.4.0. */
        CANNOT_TELL,
        /** It does not answer this member, but answers another. */
        ALIVE_ELSEWHERE,
        /** It answers nobody. If it has only moved, it is not ready itself. */
        DEAD;

        boolean isSettled() {
            return this == REACHES || this == CANNOT_TELL;
        }
    }

    private ReadinessRules() {
    }

    /** Returns why this member has not caught up. */
    static Optional<String> behind(Optional<NodeStatus> status, MemberReadiness.Parts parts, Tick now) {
        if (parts.peer() == MemberReadiness.Peer.STOPPED || parts.peer() == MemberReadiness.Peer.BEHIND) {
            return Optional.of("its Raft peer " + (parts.peer() == MemberReadiness.Peer.STOPPED ? "has stopped"
                    : "has not caught up with a Raft leader"));
        }
        if (status.isEmpty() || status.get().freshCluster(now).isEmpty()) {
            return Optional.of("it has no current view of the cluster");
        }
        NodeFacts facts = NodeFacts.of(status.get(), now);
        if (!facts.isRunning()) {
            return Optional.of("the state of PostgreSQL is '" + facts.state() + "'");
        }
        if (facts.leader() && facts.isReplica()) {
            return Optional.of("PostgreSQL is being promoted");
        }
        if (ProbeRules.readiness(Query.NONE, status, now) != ProbeRules.UP) {
            return Optional.of(facts.isStreaming() ? "PostgreSQL lags by more than maximum_lag_on_failover"
                    : "it is neither the leader nor a streaming replica");
        }
        return parts.router().map(why -> "its router cannot route: " + why);
    }

    /** Returns why the other members do not let this one become ready. */
    static Optional<String> unreached(Set<MemberName> others, Optional<MemberName> leader,
                                      Map<MemberName, Word> words) {
        String unreached = named(others, words, Word.DOES_NOT_REACH);
        if (!unreached.isEmpty()) {
            return Optional.of("it is not reached at its present address by " + unreached);
        }
        String silent = named(others, words, Word.ALIVE_ELSEWHERE);
        if (!silent.isEmpty()) {
            return Optional.of("it gets no answer from " + silent + ", although other members do");
        }
        if (!words.keySet().containsAll(others)) {
            return Optional.of("it is asking the other members whether they reach it");
        }
        // Overload silences live members too. The key of a dead one expires, which ends these two waits.
        if (!others.isEmpty() && others.stream().noneMatch(name -> words.get(name).isSettled())) {
            return Optional.of("no other member answers");
        }
        return leader.filter(name -> others.contains(name) && !words.get(name).isSettled())
                .map(name -> "it gets no answer from the leader, " + name);
    }

    /**
     * Returns why a member that was ready is not any more. A former primary may fail to start once before its rewind,
     * so the server must have been down for {@code ttl}.
     *
     * @param ran when PostgreSQL was last seen running
     */
    static Optional<String> ownFailure(Optional<NodeStatus> status, MemberReadiness.Parts parts, Tick ran, Tick now) {
        if (parts.peer() == MemberReadiness.Peer.STOPPED) {
            return behind(status, parts, now);
        }
        if (status.isEmpty() || now.isBefore(ran.plus(status.get().settings().ttl()))) {
            return Optional.empty();
        }
        PostgresState state = status.get().postgres().state();
        return BROKEN.contains(state) ? Optional.of("the state of PostgreSQL is '" + state.wire() + "'")
                : Optional.empty();
    }

    /** Returns why a member that was ready is not for now. It is ready again as soon as that ends. */
    static Optional<String> withoutStream(Optional<NodeStatus> status) {
        return status.filter(NodeStatus::lacksStream)
                .map(known -> "it has not streamed for ttl, although the leader answers");
    }

    private static String named(Set<MemberName> others, Map<MemberName, Word> words, Word wanted) {
        return others.stream().filter(name -> words.get(name) == wanted).map(MemberName::value).sorted()
                .collect(Collectors.joining(", "));
    }
}
