package io.matriarch.loop;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.FailsafeSlots;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leading without the store: in every tick the primary asks all other members on the list of the failsafe key for their
 * promise not to take the lock. When every one of them has promised it, the lock counts as if it had been renewed. The
 * loop's thread alone. This is for etcd; see {@link EmbeddedFailsafe}.
 */
final class FailsafeRounds {

    private static final Logger LOG = LoggerFactory.getLogger(FailsafeRounds.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final HaPorts ports;
    private final LeaderLockKeeper keeper;
    private final Deadline deadline;
    private Map<String, String> members = Map.of();
    private boolean active;

    FailsafeRounds(HaPorts ports, LeaderLockKeeper keeper) {
        this.ports = ports;
        this.keeper = keeper;
        this.deadline = new Deadline(ports.ticker(), keeper);
    }

    /** Asks when the store is away. */
    void keep(Observation seen) {
        seen.cluster().ifPresent(view -> members = view.failsafe());
        if (!isNeeded(seen)) {
            active = active && seen.cluster().isEmpty();
            return;
        }
        LockHold hold = keeper.hold();
        Map<MemberName, String> others = others(members, seen.settings().me());
        String question = PeerReports.text(question(ports.settings().card(), seen));
        LeaderLockKeeper.Moment sent = keeper.moment();
        Map<MemberName, Lsn> promised = others.isEmpty() ? Map.of()
                : ports.peers().failsafe(others, question, deadline.of(PATIENCE, true));
        if (promised.keySet().containsAll(others.keySet())) {
            if (!active) {
                LOG.info("the store is unreachable; all members of the failsafe list have promised not to take the lock: {}", promised.keySet());
            }
            active = true;
            keeper.promised(hold.lock().orElseThrow(), sent, seen.settings().leaderLease(), promised);
        } else {
            others.keySet().removeAll(promised.keySet());
            LOG.warn("the store is unreachable and not all members of the failsafe list agree that this member leads: {}", others.keySet());
        }
    }

    private boolean isNeeded(Observation seen) {
        LockHold hold = keeper.hold();
        Tick now = ports.ticker().now();
        if (!seen.settings().failsafe() || seen.memory().paused() || !hold.isValidAt(now) || !seen.postgres().isRunningPrimary()
                || !members.containsKey(seen.settings().me().value())) {
            return false;
        }
        Tick late = now.plus(seen.settings().leaderLease().dividedBy(2));
        return seen.cluster().isEmpty() || hold.validUntil().filter(until -> until.isBefore(late)).isPresent();
    }

    static Map<MemberName, String> others(Map<String, String> list, MemberName me) {
        Map<MemberName, String> others = new TreeMap<>();
        list.forEach((name, url) -> others.put(new MemberName(name), url));
        others.remove(me);
        return others;
    }

    static Map<String, Object> question(MemberCard card, Observation seen) {
        Map<String, Object> fields = new TreeMap<>();
        fields.put("name", seen.settings().me().value());
        fields.put("ttl", seen.settings().leaderLease().plusMillis(999).toSeconds());
        card.connUrl().ifPresent(url -> fields.put("conn_url", url));
        card.apiUrl().ifPresent(url -> fields.put("api_url", url));
        Map<String, Long> slots = new TreeMap<>();
        FailsafeSlots.told(seen).forEach((name, position) -> slots.put(name, position.value()));
        fields.put("slots", slots);
        return fields;
    }
}
