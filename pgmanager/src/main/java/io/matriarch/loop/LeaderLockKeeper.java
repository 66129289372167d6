package io.matriarch.loop;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.dcs.Background;
import io.matriarch.dcs.LeaseRenewals;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leases of this agent: the leader lock while it holds one, and the session of its member key.
 *
 * <p>The hold is proven until {@code sent + lease - margin}, where {@code sent} is the moment before the renewal left
 * that succeeded. A renewal whose outcome is unknown proves nothing and takes nothing away; a rejected one ends the
 * hold. Renewals stop when the loop has not completed a tick for a while, so that a hung loop loses its lock.
 *
 * <p>The margin has a part for ending PostgreSQL. Where the cut protects every commit ({@link #lenient}) nobody has to wait
 * for that end, and a lapse that nobody used costs nothing. There the holder asks for a shorter lease, and a successor comes
 * earlier by as much.
 *
 * <p>A delayed agent asks the store for a longer life than it counts on, since a late renewal could undo it. Each
 * renewal also tells what is counted, because the store ends the rest when this machine is silent. Only
 * {@link LockLease} lengthens what is counted.
 *
 * <p>Threads: any. {@link #poll} never blocks; results arrive on threads of the store.
 */
public final class LeaderLockKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLockKeeper.class);
    /** After it a renewal is sent again. The first one may still succeed, and then proves what its sending time allows. */
    private static final Duration ATTEMPT = Duration.ofMillis(300);
    private static final Duration RETRY_FLOOR = Duration.ofMillis(50);
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final LeaseRenewals leases;
    private final Ticker ticker;
    private final Ticker suspendAware;
    private final SuspensionGap gap;
    private final LeaseFit fit;
    private final Delays delays;
    private volatile Runnable onChange = () -> { };
    private volatile Runnable onDue = () -> { };
    private final GuardDeadlines guard = new GuardDeadlines();

    private final FailsafePromise promise;
    private LeaderLock lock;
    private Tick promisedUntil;
    private Map<MemberName, Lsn> followers = Map.of();
    private Tick validUntil;
    private LockHold.Proof proof;
    private Duration lease = Duration.ZERO;
    private Lsn flushed = Lsn.ZERO;
    /** Each hold has its own, so that the answers of an earlier one are recognized. */
    private RenewalSchedule schedule;
    private Moment lastRenewed;
    private Duration askedLife = Duration.ZERO;
    private LockHold.Expiry expiry = LockHold.Expiry.UNKNOWN;
    private boolean awaitsProof;
    private boolean changesLease;
    private boolean resting;
    private boolean reportsLapse;
    private Duration clockGap;
    private final RenewalPermit permit;
    private Optional<Duration> lenient = Optional.empty();
    private Duration provenLease = Duration.ZERO;
    private Optional<Duration> countedAtMost = Optional.empty();

    private final SessionLease session;

    /** @param suspendAware a clock that also counts the time the machine was suspended; the same one when there is none */
    public LeaderLockKeeper(LeaseRenewals leases, Ticker ticker, Ticker suspendAware) {
        this(leases, ticker, suspendAware, new LeaseFit(InstantSource.system()));
    }

    public LeaderLockKeeper(LeaseRenewals leases, Ticker ticker, Ticker suspendAware, LeaseFit fit) {
        this.fit = fit;
        this.leases = leases;
        this.ticker = ticker;
        this.suspendAware = suspendAware;
        this.gap = new SuspensionGap(ticker, suspendAware);
        this.promise = new FailsafePromise(ticker);
        this.delays = fit.delays();
        delays.timeBy(ticker);
        this.schedule = new RenewalSchedule(ticker.now());
        this.session = new SessionLease(leases, ticker, delays, () -> onChange.run());
        this.permit = new RenewalPermit(ticker.now());
        this.clockGap = gap.now();
    }

    /** What this machine needs, as its renewals show. */
    public LeaseFit fit() {
        return fit;
    }

    Delays delays() {
        return delays;
    }

    /** Records that a thread of this agent ran so much later than it should have. */
    public void wokeLate(Duration delay) {
        Duration before = delays.patience();
        delays.wokeLate(delay);
        delays.runs(ticker.now());
        if (delays.patience().compareTo(before) > 0) {
            onDue.run();
        }
    }

    GuardDeadlines guard() {
        return guard;
    }

    /** Calls {@code listener}, on any thread, when the hold becomes valid or is lost, or the session is lost. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Calls {@code listener}, on any thread, when {@link #poll} has something to do before the moment it named. */
    public void onDue(Runnable listener) {
        onDue = listener;
    }

    /** Tells {@code listener} until when PostgreSQL may live as primary. */
    public void onProof(PrimaryDeadline listener) {
        guard.onProof(listener);
    }

    /**
     * How long PostgreSQL may live after a proof was sent. Empty, as in the beginning, is strict: as long as the hold
     * itself, and no longer. A longer time is safe only where another member cannot acknowledge commits before this one
     * is cut off. The deadline that follows from the last proof is told at once when this changes; a guard takes an
     * earlier one over only when it is armed anew.
     */
    public synchronized void lenient(Optional<Duration> span) {
        if (!span.equals(lenient)) {
            lenient = span;
            if (validUntil != null && proof != null) {
                validUntil = proof.sent().plus(reliable(provenLease));
            }
            guard.tellDeadline(provenLease, lenient);
        }
    }

    /** How much of a lease is not relied on: time to fence, drift of two clocks, scheduling. */
    public static Duration margin(Duration lease) {
        return LeaseSpans.margin(lease);
    }

    private Duration reliable(Duration granted) {
        return LeaseSpans.reliable(granted, lenient.isPresent());
    }

    /** The hold as it is known at this moment. */
    public synchronized LockHold hold() {
        dropAfterSuspension(ticker.now());
        return new LockHold(Optional.ofNullable(lock), Optional.ofNullable(validUntil), Optional.ofNullable(proof),
                Optional.ofNullable(promisedUntil), followers, expiry);
    }

    /** When PostgreSQL has to have ended unless there is another proof; empty when none was ever given. */
    public synchronized Optional<Tick> writableUntil() {
        if (lenient.isPresent() && proof != null) {
            Tick until = proof.sent().plus(lenient.get());
            return Optional.of(validUntil != null && until.isBefore(validUntil) ? validUntil : until);
        }
        return Optional.ofNullable(validUntil);
    }

    /** Sets whether a callback is due when the proof ends, even if PostgreSQL may live longer. */
    synchronized void reportsLapse(boolean now) {
        reportsLapse = now;
    }

    synchronized boolean reportsLapse() {
        return reportsLapse && validUntil != null;
    }

    /** Returns when the loop has to act unless there is another proof; empty when none was ever given. */
    synchronized Optional<Tick> actionDue() {
        return reportsLapse() ? Optional.of(validUntil) : writableUntil();
    }

    /** The moment a request is about to be sent: what its success proves counts from here. */
    public Moment moment() {
        Tick boot = suspendAware.now();
        return new Moment(ticker.now(), gap.now(), boot);
    }

    /** A lock that was acquired by a request sent at {@code sent}; it replaces any other. */
    public void acquired(LeaderLock acquired, Moment sent, Duration duration) {
        synchronized (this) {
            take(acquired, sent, duration);
        }
        onDue.run();
    }

    /**
     * Takes over a lock that a request sent at {@code sent} has moved to another lease.
     *
     * @param atomic whether the new lease began when the former one ended, and thus after its last renewal was sent
     */
    void moved(LeaderLock moved, Moment sent, Duration duration, boolean atomic) {
        synchronized (this) {
            boolean renewedSince = atomic && lastRenewed != null && sent.at.isBefore(lastRenewed.at);
            take(moved, renewedSince ? lastRenewed : sent, duration);
        }
        onDue.run();
    }

    private void take(LeaderLock taken, Moment sent, Duration duration) {
        begin(taken, duration, sent.at.plus(LeaseSpans.interval(duration)));
        guard.reliesUntil(sent.boot);
        prove(sent, duration);
    }

    private void begin(LeaderLock held, Duration duration, Tick firstRenewal) {
        lock = held;
        lease = duration;
        fit.holds(duration);
        askedLife = duration;
        expiry = new LockHold.Expiry(delays.life(duration), delays.life(duration));
        validUntil = null;
        guard.forgetProof();
        lastRenewed = null;
        countedAtMost = Optional.empty();
        schedule = new RenewalSchedule(firstRenewal);
    }

    /**
     * Every other member has promised, after {@code sent}, not to take the lock for {@code duration}: as good as a renewal,
     * unless the store has said meanwhile that the lock is gone.
     *
     * @param positions how far those members are
     */
    synchronized void promised(LeaderLock held, Moment sent, Duration duration, Map<MemberName, Lsn> positions) {
        if (!held.equals(lock) || gap.hasGrownSince(sent.clockGap)) {
            return;
        }
        promisedUntil = prove(sent, duration);
        followers = positions;
    }

    /** What this agent has promised others. */
    FailsafePromise promise() {
        return promise;
    }

    /** While the lock goes to another lease of ours, that the former one is gone says nothing. */
    synchronized void changesLease(boolean now) {
        changesLease = now;
        countedAtMost = now ? countedAtMost : Optional.empty();
    }

    /** Sends no renewals of the lock, or sends them again. */
    synchronized void rest(boolean now) {
        resting = now;
    }

    /**
     * No renewal makes the lock end before that moment of the suspend-aware clock: the guard of a running primary may rely on it,
     * and takes no earlier deadline over. Holds by itself for what was proven here.
     */
    public synchronized void endsNotBefore(Tick boot) {
        guard.reliesUntil(boot);
    }

    /** Makes the lock outlast the deadline that an earlier agent gave the guard, under a lease of unknown length. */
    public void outlasts(Tick guardDeadline) {
        endsNotBefore(LeaseSpans.endBehind(guardDeadline, suspendAware.now()));
    }

    /** The same, without giving up a later end that is relied on already. */
    synchronized void outlastsToo(Tick guardDeadline) {
        guard.reliesAtLeastUntil(LeaseSpans.endBehind(guardDeadline, suspendAware.now()));
    }

    /** Returns the shortest lease that ends no earlier than any deadline that the guard has, or may yet get. */
    synchronized Duration reliedOn() {
        return guard.covering(lease, suspendAware.now());
    }

    /** Begins to renew a lock that the store says is ours. It is not valid before a renewal succeeded. */
    public void adopt(LeaderLock adopted, Tick now, Duration duration) {
        synchronized (this) {
            if (lock != null && lock.equals(adopted)) {
                return;
            }
            begin(adopted, duration, now);
        }
        onDue.run();
    }

    /** Stops renewing; the hold is gone at once, and so is what is known of an earlier one. */
    public synchronized void forget() {
        lost();
        promisedUntil = null;
        proof = null;
    }

    private void lost() {
        // A change to a shorter lease may still be applied, also after this lock has been adopted again.
        countedAtMost.ifPresent(span -> guard.reliesUntil(suspendAware.now().plus(span)));
        lock = null;
        fit.holds(Duration.ZERO);
        expiry = LockHold.Expiry.UNKNOWN;
        validUntil = null;
        guard.forgetProof();
    }

    /** The lease that later renewals ask for. While the lock is held, {@link LockLease} alone changes how long it lasts. */
    public synchronized void lease(Duration duration) {
        lease = duration;
    }

    /** The lease that renewals ask for. */
    synchronized Duration lease() {
        return lease;
    }

    /**
     * Has no proof of the present lock count for longer than {@code span}, those given before neither, until the lock is another one:
     * before its lease becomes shorter. The deadline that follows is told at once.
     *
     * @return false when nothing has changed, since little or nothing of that span would be left
     */
    synchronized boolean countAtMost(Duration span) {
        Duration counted = provenLease.compareTo(span) < 0 ? provenLease : span;
        if (validUntil == null || proof == null || !ticker.now().plus(LeaseSpans.LEFT).isBefore(proof.sent().plus(reliable(counted)))) {
            awaitsProof = true;
            return false;
        }
        countedAtMost = Optional.of(span);
        schedule.hurry(ticker.now());
        provenLease = counted;
        validUntil = proof.sent().plus(reliable(counted));
        guard.tellDeadline(provenLease, lenient);
        return true;
    }

    /** How far the local log is on disk, for the next renewals. */
    public synchronized void flushed(Lsn position) {
        flushed = position;
    }

    /** Allows renewals until {@code until}; the loop says so after each tick. */
    public synchronized void permit(Tick until) {
        permit.renew(until);
    }

    /** The lease of the member key, which is kept alive beside the lock. */
    SessionLease session() {
        return session;
    }

    /** Sends what is due and returns when to call again at the latest. */
    public Tick poll(Tick now) {
        LockRenewal renewal;
        Tick next;
        boolean permitted;
        Tick boot = suspendAware.now();
        synchronized (this) {
            dropAfterSuspension(now);
            permitted = permit.isValid(now, delays.patience());
            renewal = permitted ? dueRenewal(now, boot) : null;
            if (permitted && !resting && proof != null) {
                guard.tellOverdue(boot, LeaseSpans.interval(countedAtMost.orElse(lease)), delays.neededLife());
            }
            next = lock != null ? nextPoll(now) : now.plus(IDLE);
        }
        if (renewal != null) {
            Background.run(LOG, "take note of a renewal of the leader lock",
                    renewal.send(leases, delays).thenAccept(result -> renewed(renewal, result)));
        }
        return LeaseSpans.within(now.plus(RETRY_FLOOR), session.poll(now, permitted).filter(due -> due.isBefore(next)).orElse(next), now.plus(IDLE));
    }

    /** The guard must hear from a waiting agent more often than retries are sent. */
    private Tick nextPoll(Tick now) {
        Tick signOfLife = now.plus(delays.patience().isZero() ? ATTEMPT : GuardDeadlines.SPARED);
        boolean waits = schedule.isWaiting() || validUntil == null || validUntil.isBefore(schedule.next());
        return waits && signOfLife.isBefore(schedule.next()) ? signOfLife : schedule.next();
    }

    private LockRenewal dueRenewal(Tick now, Tick boot) {
        if (lock == null || resting || !(schedule.isDue(now) || needsLongerLife())) {
            return null;
        }
        schedule.sent(now, delays.expectedAnswer(ATTEMPT));
        Duration counted = guard.covering(LeaseSpans.asked(lease, lenient.isPresent()), boot);
        askedLife = delays.life(lease);
        Duration life = askedLife.equals(lease) ? counted : LeaseSpans.longer(counted, askedLife);
        return new LockRenewal(schedule, lock.lease(), flushed, counted, life, new Moment(now, gap.now(), boot));
    }

    private boolean needsLongerLife() {
        return delays.life(askedLife).compareTo(askedLife) > 0;
    }

    private void renewed(LockRenewal renewal, WriteResult result) {
        LockHold.Expiry ifApplied = renewal.expiry(leases);
        boolean changed;
        boolean due;
        synchronized (this) {
            if (lock == null || !schedule.equals(renewal.schedule())) {
                return;
            }
            Tick now = ticker.now();
            Tick planned = schedule.next();
            // With the embedded store promises are short, and must continue until the lock is taken anew.
            boolean livesOnPromises = promisedUntil != null && now.isBefore(promisedUntil) && !delays.limit().isZero();
            if (result instanceof WriteResult.Applied) {
                expiry = ifApplied;
                changed = prove(renewal, now);
            } else if (result instanceof WriteResult.Rejected && !changesLease && !livesOnPromises) {
                if (result.equals(LeaseRenewals.LEASE_ENDED) && validUntil != null && proof != null) {
                    delays.ended(now.since(proof.sent()), provenLease);
                }
                lost();
                changed = true;
            } else {
                // A rejection that does not end the hold: the loop has to learn the outcome.
                changed = result instanceof WriteResult.Rejected;
                if (!changed) {
                    schedule.failed(renewal.sent().at);
                }
            }
            due = schedule.next().isBefore(planned) || needsLongerLife();
        }
        if (changed) {
            onChange.run();
        }
        if (due) {
            onDue.run();
        }
    }

    /** Takes over the time a successful renewal proves; true when the loop has been waiting for that. */
    private boolean prove(LockRenewal renewal, Tick now) {
        if (gap.hasGrownSince(renewal.sent().clockGap)) {
            schedule.outdated(renewal.sent().at, now);
            return false;
        }
        delays.answered(now.since(renewal.sent().at));
        if (validUntil != null && proof != null) {
            delays.renewed(now.since(proof.sent()).minus(LeaseSpans.interval(lease)), now.since(renewal.sent().at));
        }
        boolean wasValid = validUntil != null && now.isBefore(validUntil);
        prove(renewal.sent(), leases.lasts(renewal.lease(), renewal.counted()));
        if (lastRenewed == null || lastRenewed.at.isBefore(renewal.sent().at)) {
            lastRenewed = renewal.sent();
        }
        Duration interval = LeaseSpans.interval(countedAtMost.orElse(lease));
        schedule.succeeded(interval);
        if (validUntil.isBefore(now.plus(interval))) {
            schedule.outdated(renewal.sent().at, now);
        }
        boolean awaited = awaitsProof || !wasValid;
        awaitsProof = false;
        return awaited && now.isBefore(validUntil);
    }

    /** Takes over what a request proves that was sent then; returns until when that alone proves the hold. */
    private Tick prove(Moment sent, Duration granted) {
        Duration counted = countedAtMost.filter(most -> most.compareTo(granted) < 0).orElse(granted);
        Tick until = sent.at.plus(reliable(counted));
        guard.reliesAtLeastUntil(sent.boot.plus(granted));
        if (validUntil == null || validUntil.isBefore(until)) {
            validUntil = until;
            clockGap = sent.clockGap;
            proof = new LockHold.Proof(lock, sent.at);
            guard.proven(lock, sent.boot);
            provenLease = counted;
            guard.tellDeadline(provenLease, lenient);
        }
        return until;
    }

    /** A machine that slept does not know what others did meanwhile: nothing that was proven before counts. */
    private void dropAfterSuspension(Tick now) {
        if ((validUntil != null || proof != null) && gap.hasGrownSince(clockGap)) {
            validUntil = null;
            proof = null;
            promisedUntil = null;
            schedule.hurry(now);
        }
    }

    /** A moment on both clocks; {@code boot} is the suspend-aware one, never later than {@code at}. */
    public record Moment(Tick at, Duration clockGap, Tick boot) {
    }
}
