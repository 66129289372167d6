package io.matriarch.loop;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.FailsafeList;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.Observation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's side of failsafe mode with the embedded store. The loop maintains the {@link FailsafeList}. The
 * promises are collected apart from it, because a tick may wait for the store for half of the lease.
 */
final class EmbeddedFailsafe {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedFailsafe.class);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration IDLE = Duration.ofSeconds(1);
    /** A loop, a server or a volume that hangs for so long ends the rounds, so that another member can take over. */
    private static final Duration PERMIT = Duration.ofSeconds(10);
    /** The hold is divided into so many intervals between two rounds. */
    private static final int INTERVALS = 9;
    /** The first round begins after so many of them, when one renewal is missing and the next one is due. */
    private static final int FIRST_ROUND = 4;
    /** The journal of the command line is shared under this name. */
    private static final String NO_MEMBER = "(command)";

    private final HaPorts ports;
    private final LeaderLockKeeper keeper;
    /** Includes what a write with an unknown outcome may have added: a listed member that is not asked would race. */
    private Map<String, String> list = Map.of();
    /** The longest time for which a promise may count; zero while the mode is off. */
    private Duration limit = Duration.ZERO;
    private Observation lastSeen;
    private Map<String, Object> fields = Map.of();
    private Tick nextRound;
    /** When a tick last saw a primary that answers, however late, and can write. */
    private Tick healthyAt;
    /** In the latest view that the store has given. */
    private boolean lockWasFree;

    EmbeddedFailsafe(HaPorts ports, LeaderLockKeeper keeper) {
        this.ports = ports;
        this.keeper = keeper;
        this.nextRound = ports.ticker().now();
        this.healthyAt = nextRound;
    }

    /** Ends a tick. Only a view with the present lock is sure to show what was written under the earlier ones. */
    void keep(Observation seen) {
        LockHold hold = keeper.hold();
        LeaderLock stored = seen.cluster().flatMap(ClusterView::leader).orElse(null);
        boolean hasSuccessor = stored != null && !stored.holder().equals(seen.settings().me());
        if (hold.lock().isEmpty() || hasSuccessor) {
            adopt(seen, Map.of(), Duration.ZERO);
        } else if (hold.lock().get().equals(stored) && hold.isValidAt(seen.now()) && seen.postgres().mayWrite()) {
            maintain(seen, seen.cluster().orElseThrow(), stored);
        } else {
            adopt(seen, list, limit);
        }
    }

    private void maintain(Observation seen, ClusterView view, LeaderLock lock) {
        Duration published = FailsafeList.lease(view, lock.holder().value());
        Duration timeout = new Deadline(ports.ticker(), keeper).patient(STORE_TIMEOUT, true);
        Map<String, String> wanted = Map.of();
        if (seen.settings().failsafe()) {
            Map<String, String> known = new TreeMap<>(list);
            if (published.isZero() && !addMembersWithJournals(known, timeout)) {
                adopt(seen, list, Duration.ZERO);
                return;
            }
            wanted = FailsafeList.next(view, known, lock.holder(), keeper.lease());
        }
        // An outage may end the member keys first. Their owners still have to promise, which older agents refuse.
        boolean on = !wanted.isEmpty()
                && FailsafeList.doubtful(view, limit.isZero() ? wanted.keySet() : Set.of()).isEmpty();
        Map<String, String> asked = new TreeMap<>(view.failsafe()); // a member may race until the store has dropped it
        asked.putAll(wanted);
        adopt(seen, asked, on ? LeaseSpans.shorter(published, keeper.lease()) : Duration.ZERO);
        // A restarted agent waits for the published lease, so that must not fall while a promise counts.
        boolean shortens = wanted.isEmpty() || keeper.lease().compareTo(published) < 0;
        boolean stillNeeded = shortens && keeper.hold().isPromisedAt(ports.ticker().now());
        if (!wanted.equals(view.failsafe()) && !stillNeeded) {
            LOG.debug("writing the failsafe list: {}", ports.dcs().writeFailsafe(lock, wanted, timeout));
        }
    }

    /** A journal outlasts the member key by months. Returns false if the store has not told of any. */
    private boolean addMembersWithJournals(Map<String, String> known, Duration timeout) {
        Set<MemberName> names = ports.dcs().sharedEvents(timeout).keySet();
        names.forEach(name -> known.putIfAbsent(name.value(), FailsafeList.UNKNOWN_URL));
        known.remove(NO_MEMBER);
        return !names.isEmpty();
    }

    private synchronized void adopt(Observation seen, Map<String, String> members, Duration longest) {
        lastSeen = seen;
        PostgresStatus server = seen.postgres();
        boolean isSlow = server.vitals().slow() && !server.guard().suspended();
        // Taking the lock again needs a session, so the promises would keep a free lock from every member.
        lockWasFree = seen.cluster().map(view -> view.leader().isEmpty()).orElse(lockWasFree);
        boolean answers = server.isRunningPrimary() || isSlow || (server.refusesAgent() && !lockWasFree);
        if (answers && !server.vitals().isStalled()) {
            healthyAt = seen.now();
        }
        list = members;
        limit = longest;
        fields = limit.isZero() ? Map.of() : FailsafeRounds.question(ports.settings().card(), seen);
    }

    /** Begins a round if a renewal is overdue, without waiting, and returns when to call again. Any thread. */
    synchronized Tick poll(Tick now) {
        LockHold hold = keeper.hold();
        if (limit.isZero() || !hold.isValidAt(now) || !leads(now)) {
            return now.plus(IDLE);
        }
        Tick proven = hold.proof().orElseThrow().sent();
        Duration interval = hold.validUntil().orElseThrow().since(proven).dividedBy(INTERVALS);
        Tick overdue = proven.plus(interval.multipliedBy(FIRST_ROUND));
        if (!now.isBefore(overdue) && !now.isBefore(nextRound)) {
            nextRound = now.plus(interval);
            ask(hold.lock().orElseThrow());
        }
        return overdue.isBefore(nextRound) ? nextRound : overdue;
    }

    private boolean leads(Tick now) {
        boolean works = now.since(healthyAt).compareTo(LeaseSpans.longer(PERMIT, limit)) < 0;
        return works && lastSeen.postgres().alive() && lastSeen.postgres().mayWrite() && !lastSeen.memory().paused();
    }

    private void ask(LeaderLock lock) {
        Map<MemberName, String> others = FailsafeRounds.others(list, lock.holder());
        Duration counted = LeaseSpans.shorter(limit, keeper.lease());
        Map<String, Object> question = new TreeMap<>(fields);
        question.put("lease_ms", counted.toMillis());
        LeaderLockKeeper.Moment sent = keeper.moment();
        ports.peers().failsafe(others, PeerReports.text(question), counted,
                promised -> answered(lock, sent, counted, promised));
    }

    /** Counts the promises against the list of this moment, which may have grown during the round. */
    private synchronized void answered(LeaderLock lock, LeaderLockKeeper.Moment sent, Duration counted,
                                       Map<MemberName, Lsn> promised) {
        Set<MemberName> missing = FailsafeRounds.others(list, lock.holder()).keySet();
        missing.removeAll(promised.keySet());
        LockHold hold = keeper.hold();
        boolean overtaken = hold.proof().filter(proof -> sent.at().isBefore(proof.sent())).isPresent();
        if (!missing.isEmpty()) {
            LOG.warn("the leader lock is not renewed in time, and {} have not promised not to take it", missing);
        } else if (!limit.isZero() && !overtaken && hold.isValidAt(ports.ticker().now())) {
            if (!hold.isPromisedAt(ports.ticker().now())) {
                LOG.info("the leader lock is not renewed in time; {} have promised not to take it", promised.keySet());
            }
            keeper.promised(lock, sent, LeaseSpans.shorter(counted, limit), promised);
        }
    }
}
