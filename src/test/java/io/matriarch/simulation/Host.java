package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Stalls;
import java.util.Map;
import java.util.Optional;

/** One machine with what runs on it: a peer of the consensus group, and unless it is a witness PostgreSQL and an agent. */
final class Host {

    private final Machine machine;
    private final RaftPeer peer;
    private final Optional<PgServer> server;
    private Optional<SimulatedAgent> agent = Optional.empty();
    private boolean decidedPaused;
    private long pausedAt = Long.MIN_VALUE / 2;
    private long disturbedAt = Long.MIN_VALUE / 2;
    private long askedAt = Long.MIN_VALUE / 2;
    private final AnswerTimes answers;
    private Map<String, Object> tags;
    private long taggedAt = Long.MIN_VALUE / 2;
    private Stalls stalls = Stalls.NONE;
    private Map<String, Object> remarks = Map.of();

    Host(Machine machine, RaftPeer peer, Optional<PgServer> server, AnswerTimes answers, Map<String, Object> tags) {
        this.answers = answers;
        this.tags = tags;
        this.machine = machine;
        this.peer = peer;
        this.server = server;
    }

    /** Further fields of the member key. */
    Map<String, Object> remarks() {
        return remarks;
    }

    void remark(Map<String, Object> fields) {
        remarks = fields;
    }

    Machine machine() {
        return machine;
    }

    int id() {
        return machine.id();
    }

    MemberName name() {
        return machine.name();
    }

    RaftPeer peer() {
        return peer;
    }

    Optional<PgServer> server() {
        return server;
    }

    /** The agent while its process lives. */
    Optional<SimulatedAgent> agent() {
        return agent;
    }

    void agent(Optional<SimulatedAgent> newAgent) {
        agent = newAgent;
    }

    /** What its agents remember of it. */
    Stalls stalls() {
        return stalls;
    }

    void stalls(Stalls known) {
        stalls = known;
    }

    AnswerTimes answers() {
        return answers;
    }

    /** The tags in the configuration file of its agent. */
    Map<String, Object> tags() {
        return tags;
    }

    /** Real time at which they were last changed. */
    long taggedAt() {
        return taggedAt;
    }

    void tags(Map<String, Object> others, long now) {
        tags = others;
        taggedAt = now;
    }

    void decided(Rule rule, long now) {
        askedAt = rule == Rule.RACE_ASKS ? now : askedAt;
    }

    /** Real time at which its agent last asked that. */
    long askedAt() {
        return askedAt;
    }

    /** An agent of this host has decided, in the belief that management is paused or not. */
    void decidedPaused(boolean paused, long now) {
        if (paused || decidedPaused) {
            pausedAt = now;
        }
        decidedPaused = paused;
    }

    /** Whether the last decision here was made in the belief that management is paused; the guard has been off since. */
    boolean isLeftPaused() {
        return decidedPaused;
    }

    /** Real time of the last decision in that belief, or of the first one without it. */
    long pausedAt() {
        return pausedAt;
    }

    /** Real time of the last thing that went wrong here or was set right. */
    long disturbedAt() {
        return disturbedAt;
    }

    void disturbed(long until) {
        disturbedAt = Math.max(disturbedAt, until);
    }
}
