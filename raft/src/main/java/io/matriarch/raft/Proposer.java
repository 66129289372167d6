package io.matriarch.raft;

import io.matriarch.config.HostPort;
import io.matriarch.raft.PeerTimers.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gets a command into the log whoever leads, by repeating one call, with one identity, until someone answers that it
 * was applied or the time is over. While this process is cut off from the Raft leader, other peers are asked to forward
 * the call.
 *
 * <p>Ordinary calls are bounded to a few in flight; urgent ones (lease renewals, expiries, barriers) pass them, so a
 * renewal never waits for a proposal that is stuck. Threads: any; futures complete on the reply threads.
 */
final class Proposer implements AutoCloseable {

    /** What became of a call. */
    sealed interface Fate {

        record Committed(long index, StoreMachine.Reply reply) implements Fate {
        }

        record Lost(String why) implements Fate {
        }
    }

    /** Which calls a call may have to wait for. */
    enum Lane { ORDINARY, URGENT }

    /** Peers remember the answers of calls for longer than this; a call is not sent again later. */
    static final Duration RETRY_WINDOW = Duration.ofSeconds(9);
    private static final int IN_FLIGHT = 16;
    private static final int URGENT_IN_FLIGHT = 256;
    /** One for each connection to a peer. More would only add to the work of a slow one. */
    private static final int COPIES = 2;
    private static final int QUEUE = 1024;

    private final Route route;
    private final Timeouts timeouts;
    private final PeerTimers timers;
    private final Executor replies;
    private final Duration retryWindow;
    private final UUID client = UUID.randomUUID();
    private final AtomicLong numbers = new AtomicLong();
    private final Queue<Run> waiting = new ArrayDeque<>();
    private final Set<Run> runs = ConcurrentHashMap.newKeySet();
    private int inFlight;
    private int urgent;
    private volatile Target lastGood;
    /** The Raft leader that was last heard, took a call, or was named by a peer. */
    private volatile HostPort lastLeader;
    private volatile boolean closed;

    Proposer(Route route, Threads threads) {
        this(route, threads, RETRY_WINDOW);
    }

    /** @param retryWindow how long after its first attempt a call is still sent again */
    Proposer(Route route, Threads threads, Duration retryWindow) {
        this.route = route;
        this.timeouts = threads.timeouts();
        this.timers = threads.timers();
        this.replies = threads.replies();
        this.retryWindow = retryWindow;
    }

    CompletableFuture<Fate> propose(byte[] command, Duration timeout, Lane lane) {
        Run run = new Run(new Call(client, numbers.incrementAndGet(), command), timeout, lane);
        if (closed) {
            run.end(new Fate.Lost("closed"));
            return run.fate;
        }
        boolean start = true;
        boolean full = false;
        synchronized (waiting) {
            if (lane == Lane.ORDINARY && inFlight >= IN_FLIGHT) {
                start = false;
                full = waiting.size() >= QUEUE || !waiting.add(run);
            } else if (lane == Lane.ORDINARY) {
                inFlight++;
            } else {
                full = urgent >= URGENT_IN_FLIGHT;
                urgent += full ? 0 : 1;
            }
        }
        if (full) {
            run.fate.complete(new Fate.Lost("too many proposals are waiting"));
        } else {
            run.begin(start);
        }
        return run.fate;
    }

    private void released(Lane lane) {
        Run next;
        synchronized (waiting) {
            if (lane == Lane.URGENT) {
                urgent--;
                return;
            }
            next = waiting.poll();
            while (next != null && next.fate.isDone()) {
                next = waiting.poll();
            }
            if (next == null) {
                inFlight--;
            }
        }
        if (next != null) {
            next.launch();
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Ends the pauses of the calls that have backed off, since there is a new leader or the network is back. */
    void hurry() {
        runs.forEach(Run::hurry);
    }

    /** Returns the peer that last got a call to a Raft leader from which this process is cut off. */
    Optional<HostPort> relay() {
        return cutOffLeader().flatMap(leader -> Optional.ofNullable(lastGood).map(Target::address)
                .filter(address -> !address.equals(leader)));
    }

    /** Returns the last known Raft leader if this process cannot connect to it. */
    Optional<HostPort> cutOffLeader() {
        route.leader().filter(leader -> route.hearsLeader()).ifPresent(leader -> lastLeader = leader.address());
        return Optional.ofNullable(lastLeader).filter(route::isCutOff);
    }

    /** One call on its way through attempts. */
    private final class Run {

        private final Call call;
        private final Lane lane;
        private final long deadline;
        private final CompletableFuture<Fate> fate = new CompletableFuture<>();
        private final AtomicBoolean launched = new AtomicBoolean();
        private final AtomicBoolean permitReturned = new AtomicBoolean();
        private final List<HostPort> open = new ArrayList<>();
        private long firstSent;
        private long backsOffSince;
        private int rotation;
        private int attempt;
        private Target hinted;
        private volatile String last = "no peer answered";

        Run(Call call, Duration timeout, Lane lane) {
            this.call = call;
            this.lane = lane;
            this.deadline = System.nanoTime() + timeout.toNanos();
        }

        void begin(boolean now) {
            timeouts.limit(Duration.ofNanos(deadline - System.nanoTime()), fate, () -> end(new Fate.Lost(last)));
            if (now) {
                launch();
            }
        }

        void launch() {
            firstSent = System.nanoTime();
            backsOffSince = firstSent;
            runs.add(this);
            launched.set(true);
            if (fate.isDone()) {
                release();
                return;
            }
            next(0);
        }

        /** Ends the call once; a permit it held goes to the next one. */
        void end(Fate outcome) {
            if (!fate.complete(outcome)) {
                return;
            }
            if (launched.get()) {
                release();
            }
        }

        private void release() {
            if (permitReturned.compareAndSet(false, true)) {
                runs.remove(this);
                released(lane);
            }
        }

        /** Makes the attempt that follows the given one, unless it has been made. */
        private void next(int after) {
            boolean mayBeSent = System.nanoTime() - firstSent <= retryWindow.toNanos();
            Optional<Target> leader = route.leader();
            boolean heard = leader.isPresent() && route.hearsLeader();
            Optional<HostPort> cutOff = cutOffLeader();
            Target target;
            boolean isFirstCopy;
            boolean mayBeAnswered;
            synchronized (this) {
                if (fate.isDone() || after != attempt) {
                    return;
                }
                attempt++;
                target = mayBeSent ? choose(leader, heard && cutOff.isEmpty()) : null;
                isFirstCopy = target != null && copies(target) == 0;
                if (target != null) {
                    open.add(target.address());
                }
                mayBeAnswered = !open.isEmpty();
            }
            if (target != null) {
                // A forwarded copy hangs if the leader is lost. The other one must still find its successor.
                send(after + 1, target, cutOff.filter(address -> isFirstCopy && !address.equals(target.address())));
            } else if (mayBeSent) {
                later();
            } else if (mayBeAnswered) {
                release(); // calls that can still be sent need the place
            } else {
                end(new Fate.Lost(last));
            }
        }

        /** An attempt stays open as long as the call: a late answer is still its answer. */
        private void send(int mine, Target target, Optional<HostPort> forwardTo) {
            Duration left = Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
            CompletableFuture<Answer> answer = forwardTo.isPresent() ? target.forward(call, forwardTo.get(), left)
                    : target.propose(call, left);
            timeouts.limit(timers.of(Timer.REPEAT), answer, () -> {
                last = target.address() + ": no answer in time";
                next(mine);
            });
            answer.thenAcceptAsync(a -> answered(mine, target, a), replies);
        }

        /** Returns null if the call has to wait. While a leader is heard and reached, no peer knows better. */
        private Target choose(Optional<Target> leader, boolean heard) {
            Target likely = attempt == 1 && !heard ? lastGood : hinted;
            hinted = null;
            if (likely == null && (heard || attempt == 1)) {
                likely = leader.orElse(null);
            }
            if (likely != null && copies(likely) < COPIES) {
                return likely;
            }
            List<Target> others = new ArrayList<>(heard ? List.of() : route.all());
            Collections.rotate(others, -rotation++);
            return others.stream().filter(other -> copies(other) < COPIES).min(Comparator.comparingInt(this::copies))
                    .orElse(null);
        }

        private int copies(Target target) {
            return Collections.frequency(open, target.address());
        }

        private void answered(int mine, Target target, Answer answer) {
            if (answer instanceof Answer.Done done) {
                lastLeader = target.address();
                committed(target, done);
            } else if (answer instanceof Answer.Forwarded forwarded) {
                committed(target, forwarded.done());
            } else if (refused(mine, target, answer)) {
                next(mine);
            } else {
                later();
            }
        }

        private void committed(Target target, Answer.Done done) {
            lastGood = target;
            end(new Fate.Committed(done.index(), StoreMachine.Reply.decode(done.reply())));
        }

        /** Returns whether to go on at once. Only the first redirections are, since two peers may name each other. */
        private synchronized boolean refused(int mine, Target target, Answer answer) {
            open.remove(target.address());
            if (answer instanceof Answer.NotLeader other) {
                last = "no Raft leader is ready";
                other.leader().ifPresent(address -> lastLeader = address);
                hinted = other.leader().filter(a -> !a.equals(target.address())).map(route::at).orElse(null);
                return hinted != null && mine == attempt && mine <= COPIES;
            } else if (answer instanceof Answer.NotReady busy) {
                last = target.address() + ": " + busy.why();
                // it is about to lead; but one that stays so has lost its majority, so others are asked in between
                hinted = mine % 4 == 0 ? null : target;
            } else if (answer instanceof Answer.Failed failed) {
                last = target.address() + ": " + failed.why();
            }
            return false;
        }

        synchronized void hurry() {
            backsOffSince = System.nanoTime();
            hinted = null;
            later();
        }

        private synchronized void later() {
            int after = attempt;
            timeouts.after(timers.backedOff(open.isEmpty() ? Timer.REDIRECT : Timer.SURVEY, backsOffSince), () -> next(after));
        }
    }
}
