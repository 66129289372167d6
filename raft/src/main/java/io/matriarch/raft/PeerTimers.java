package io.matriarch.raft;

import io.matriarch.pressure.Pressure;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a peer retries, and when it gives something up. A timeout may retry, but destroys nothing that still
 * makes progress: progress restarts the timer of a {@link State}, retries back off, and every {@link Timer} runs as
 * much slower as this process does. No safety property depends on any of them. Pure; threads: any.
 */
final class PeerTimers {

    /** Each has its usual milliseconds, and the most to which it backs off. Both are stretched under pressure. */
    enum Timer {
        /** Between looks at a silent leader, and between questions to the other voters. */
        STEP(40, 40),
        /** Before a refused proposal goes to the next peer. */
        REDIRECT(30, 100),
        /** The same, while a peer has yet to answer it. */
        SURVEY(30, 1_000),
        /** Before an unanswered proposal is repeated. */
        REPEAT(300, 300),
        /** Shortly before that, the spare connection takes over. */
        SPARE(250, 250),
        /** Before new calls leave a silent connection. Its open calls stay. */
        CONNECTION(5_000, 30_000),
        /** The same for the spare connection. The other one stays, since a handshake with a slow peer takes long. */
        SPARE_CONNECTION(500, 500),
        /** For the answer to a simple question. */
        ANSWER(700, 8_000),
        /** Between probes of a peer whose machine answers. */
        PROBE(500, 4_000),
        /** A commit waits for the leader's disk alone. */
        FLUSH(350, 350),
        /** A leader waits for a majority that accepts connections. Alone, it commits nothing. */
        MAJORITY(5_000, 5_000),
        /** Without a commit although a majority answers. */
        STALL(3_000, 120_000),
        /** After it a peer stands for election, whatever the probes say. */
        OUTAGE(20_000, 20_000),
        /** Without a leader although a majority answers, until the last resort. */
        REOPENING(60_000, 60_000);

        private final long usual;
        private final long longest;

        Timer(long usual, long longest) {
            this.usual = usual;
            this.longest = longest;
        }
    }

    enum State { FOLLOWING, CANVASSING, CUT_OFF, CANDIDATE, LEADING, COMMITTING, UNHEARD, ISOLATED }

    enum Action { NONE, STAND, FORGET_LEADER, SKIP_UNREACHABLE_VOTERS, STEP_DOWN }

    enum Repair { NONE, RECONNECT, REOPEN }

    /**
     * What a peer sees of itself.
     *
     * @param silentMillis since it heard the leader; for a leader, since it heard a majority
     */
    record Sight(GroupStatus.Role role, long term, long silentMillis, boolean reachesMajority, long lastIndex,
                 long committedIndex) {
    }

    /** A state that has lasted so many milliseconds without progress calls for the action, and then again. */
    private record Transition(State state, LongSupplier after, Action action) {
    }

    /** The patience for which the usual times have room: the default lease. */
    private static final double USUAL_PATIENCE_MILLIS = 2_500;
    /** The scheduler favors a thread that does as little as the measuring one. Busy ones wait longer. */
    private static final double BUSIER_THREADS = 3;
    private static final double MOST_STRETCH = 12;
    private static final Duration PRESSURE_LASTS = Duration.ofSeconds(15);
    private static final long HEARTBEAT_SLACK_MILLIS = 120;

    private final List<Transition> transitions = List.of(
            // The canvass goes first, because a second candidate would split the votes.
            new Transition(State.CANVASSING, this::fallbackMillis, Action.STAND),
            // Requests for votes would arrive after the outage, and depose a leader that could have continued.
            new Transition(State.CUT_OFF, () -> millis(Timer.OUTAGE), Action.STAND),
            new Transition(State.CUT_OFF, this::overdueMillis, Action.FORGET_LEADER),
            // While a candidate waits for them, Ratis neither starts over nor answers a rival.
            new Transition(State.CANDIDATE, () -> 2 * millis(Timer.STEP), Action.SKIP_UNREACHABLE_VOTERS),
            // Ratis checks for its majority only while nothing is proposed.
            new Transition(State.UNHEARD, () -> Math.max(millis(Timer.MAJORITY), stallMillis()), Action.STEP_DOWN),
            new Transition(State.ISOLATED, () -> millis(Timer.MAJORITY), Action.STEP_DOWN),
            // Ratis does not repeat an entry whose answer was lost. A new term begins anew with every follower.
            new Transition(State.COMMITTING, this::stallMillis, Action.STEP_DOWN));

    private final PeerOptions options;
    private final LongSupplier nanoTime;
    private final DoubleSupplier chance;
    private final Pressure pressure = new Pressure(PRESSURE_LASTS);
    private final Map<Action, Long> takenAt = new EnumMap<>(Action.class);
    private volatile OptionalLong wakesAt = OptionalLong.empty();
    private volatile State state = State.FOLLOWING;
    private volatile Sight last = new Sight(GroupStatus.Role.FOLLOWER, 0, 0, true, -1, -1);
    private long enteredAt;
    private OptionalLong stuckSince = OptionalLong.empty();
    private long repairedAt;
    private long followedTerm;
    private double draw;
    private int stalls;
    private boolean wasCutOff = true;

    /** @param chance returns a number from 0 to 1 */
    PeerTimers(PeerOptions options, LongSupplier nanoTime, DoubleSupplier chance) {
        this.options = options;
        this.nanoTime = nanoTime;
        this.chance = chance;
    }

    /** Enters the state that a sight shows, and returns what is due. */
    synchronized Action next(Sight sight) {
        long now = nanoTime.getAsLong();
        State seen = stateOf(sight);
        boolean committed = sight.committedIndex > last.committedIndex;
        if (seen != state || sight.term != last.term || committed) {
            enteredAt = now;
            takenAt.clear();
            draw = chance.getAsDouble();
        }
        if (seen == State.FOLLOWING || sight.term != last.term || committed) {
            stuckSince = OptionalLong.empty();
        }
        // The leader was only late. This peer has CPU to spare, and its questions would add to the leader's work.
        boolean missedLeader = state == State.CANVASSING || state == State.CANDIDATE;
        if (missedLeader && seen == State.FOLLOWING && sight.term == followedTerm && !wasCutOff) {
            pressure.answered(Duration.ofMillis(last.silentMillis).minus(options.electionMin()), now);
        }
        wasCutOff = seen == State.CUT_OFF || (wasCutOff && seen != State.FOLLOWING);
        followedTerm = seen == State.FOLLOWING ? sight.term : followedTerm;
        stalls = committed ? 0 : stalls;
        state = seen;
        last = sight;
        for (Transition transition : transitions) {
            long waited = TimeUnit.NANOSECONDS.toMillis(now - takenAt.getOrDefault(transition.action, enteredAt));
            if (transition.state == state && waited >= transition.after.getAsLong()) {
                takenAt.put(transition.action, now);
                draw = chance.getAsDouble();
                stalls += state == State.COMMITTING || state == State.UNHEARD ? 1 : 0;
                return transition.action;
            }
        }
        return Action.NONE;
    }

    private State stateOf(Sight sight) {
        if (sight.role == GroupStatus.Role.CANDIDATE) {
            return sight.reachesMajority ? State.CANDIDATE : State.CUT_OFF;
        } else if (sight.role != GroupStatus.Role.LEADER && sight.silentMillis < overdueMillis()) {
            return State.FOLLOWING;
        } else if (sight.role != GroupStatus.Role.LEADER) {
            return sight.reachesMajority ? State.CANVASSING : State.CUT_OFF;
        } else if (sight.silentMillis >= 2 * overdueMillis()) {
            return sight.reachesMajority ? State.UNHEARD : State.ISOLATED;
        }
        return sight.lastIndex > sight.committedIndex ? State.COMMITTING : State.LEADING;
    }

    /**
     * Returns what is due for a peer without a leader. A new term is progress, since it takes a majority of pre-votes.
     *
     * @param leaderless whether a majority has just answered in time, and knows no leader either
     */
    synchronized Repair repair(boolean leaderless) {
        long now = nanoTime.getAsLong();
        if (!leaderless || stuckSince.isEmpty()) {
            stuckSince = leaderless ? OptionalLong.of(now) : OptionalLong.empty();
            repairedAt = now;
        } else if (now - stuckSince.getAsLong() >= of(Timer.REOPENING).toNanos()) {
            stuckSince = OptionalLong.empty();
            return Repair.REOPEN;
        } else if (now - repairedAt >= backedOff(Timer.ANSWER, stuckSince.getAsLong()).toNanos()) {
            repairedAt = now;
            return Repair.RECONNECT;
        }
        return Repair.NONE;
    }

    State state() {
        return state;
    }

    /** A leader that stalled twice in a row leaves the election to the others, although its log is the longest. */
    synchronized boolean abstains() {
        return stalls > 1;
    }

    /** Returns how long Ratis waits for votes, or as the leader for a majority, before it gives up. */
    long roleTimeoutMillis() {
        long usual = stretched(options.electionMax().toMillis());
        return switch (state) {
            case UNHEARD -> Math.max(usual, millis(Timer.MAJORITY));
            case CANVASSING, CANDIDATE -> Math.max(usual, Math.min(last.silentMillis / 2, Timer.MAJORITY.usual));
            case FOLLOWING, CUT_OFF, LEADING, COMMITTING, ISOLATED -> usual;
        };
    }

    /** Returns the silence after which a leader may be replaced: two heartbeats. */
    long electionMillis() {
        return stretched(options.electionMin().toMillis());
    }

    long overdueMillis() {
        return electionMillis() / 2 + stretched(HEARTBEAT_SLACK_MILLIS);
    }

    /** Returns how long a canvass waits for a voter whose machine answers. It may be a leader that is only busy. */
    long canvassMillis() {
        return stretched(options.electionMax().toMillis()) - overdueMillis();
    }

    private long fallbackMillis() {
        long wait = canvassMillis() + Math.round((0.25 + draw) * electionMillis());
        return abstains() ? wait + millis(Timer.STALL) : wait;
    }

    /** A follower may be kept busy by a snapshot, so each further stall is given twice the time. */
    private long stallMillis() {
        return stretched(Math.min(Timer.STALL.longest, Timer.STALL.usual << Math.min(stalls, Short.SIZE)));
    }

    long millis(Timer timer) {
        return stretched(timer.usual);
    }

    Duration of(Timer timer) {
        return Duration.ofMillis(millis(timer));
    }

    /** Returns the pause before the next try: a part of the time since the first, within the timer's limits. */
    Duration backedOff(Timer timer, long firstTryAt) {
        long since = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - firstTryAt);
        boolean seeksLeader = timer == Timer.REDIRECT || timer == Timer.SURVEY;
        long part = since / (seeksLeader ? 8 : 2); // a renewal must find a new leader within the head start
        return Duration.ofMillis(Math.max(millis(timer), Math.min(part, stretched(timer.longest))));
    }

    /** Records that the thread which measures the pressure begins to wait. */
    void sleeps(long millis) {
        wakesAt = OptionalLong.of(nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    synchronized void woke() {
        noteLateness(nanoTime.getAsLong());
        wakesAt = OptionalLong.empty();
    }

    /** Returns how many times longer than usual everything may take. */
    synchronized double stretch() {
        long now = nanoTime.getAsLong();
        noteLateness(now); // after a pause, the caller may be the first thread to run
        double acute = pressure.acute(now).toMillis() / USUAL_PATIENCE_MILLIS;
        double lasting = pressure.lasting(now).toMillis() / USUAL_PATIENCE_MILLIS;
        return Math.min(MOST_STRETCH, Math.max(acute, lasting > 1 ? lasting * BUSIER_THREADS : 1));
    }

    /** Checks whether the timers are stretched by delays that recur. */
    synchronized boolean isStarved() {
        return pressure.lasting(nanoTime.getAsLong()).toMillis() > USUAL_PATIENCE_MILLIS;
    }

    long stretched(long millis) {
        return Math.round(millis * stretch());
    }

    private void noteLateness(long now) {
        pressure.wokeLate(Duration.ofNanos(now - wakesAt.orElse(now)), now);
    }
}
