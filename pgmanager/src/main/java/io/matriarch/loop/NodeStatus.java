package io.matriarch.loop;

import io.matriarch.cluster.ClusterView;
import io.matriarch.config.Internal;
import io.matriarch.ha.Decision;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Tick;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What one agent knew at the end of a tick; immutable, replaced as a whole.
 *
 * @param cluster      the last view that was read; valid for {@code ttl} after {@code clusterSeen}
 * @param clusterSeen  when that view was read
 * @param dcsLastSeen  the same moment on the wall clock
 * @param lock         the hold; its deadline is to be compared with the moment of use
 * @param promised     until when this member has promised one that leads without the store not to take the lock
 * @param tags         effective tags
 * @param nextTick     when the next tick is due at the latest
 * @param lease        how long the leader lock lasts without a renewal while this member holds it
 * @param lacksStream  this replica has long failed to stream from a leader that answers it
 */
public record NodeStatus(Tick taken, Optional<ClusterView> cluster, Tick clusterSeen, Instant dcsLastSeen,
                         LockHold lock, Optional<Tick> promised, PostgresStatus postgres, Optional<LongTaskStatus> task, HaSettings settings,
                         Map<String, Object> tags, Optional<Decision> decision, Tick nextTick, LeaseFit.Fitted lease,
                         @Internal boolean lacksStream) {

    @Internal
    public NodeStatus {
    }

    /** The status of a member that does not lack its stream. */
    public NodeStatus(Tick taken, Optional<ClusterView> cluster, Tick clusterSeen, Instant dcsLastSeen, LockHold lock,
                      Optional<Tick> promised, PostgresStatus postgres, Optional<LongTaskStatus> task,
                      HaSettings settings, Map<String, Object> tags, Optional<Decision> decision, Tick nextTick,
                      LeaseFit.Fitted lease) {
        this(taken, cluster, clusterSeen, dcsLastSeen, lock, promised, postgres, task, settings, tags, decision,
                nextTick, lease, false);
    }

    /** The status of a member whose lease is that of its settings. */
    public NodeStatus(Tick taken, Optional<ClusterView> cluster, Tick clusterSeen, Instant dcsLastSeen, LockHold lock, Optional<Tick> promised,
                      PostgresStatus postgres, Optional<LongTaskStatus> task, HaSettings settings, Map<String, Object> tags, Optional<Decision> decision,
                      Tick nextTick) {
        this(taken, cluster, clusterSeen, dcsLastSeen, lock, promised, postgres, task, settings, tags, decision, nextTick,
                new LeaseFit.Fitted(settings.leaderLease(), settings.leaderLease(), Optional.empty()));
    }

    /** The same with the hold of this moment. */
    NodeStatus with(LockHold now) {
        return new NodeStatus(taken, cluster, clusterSeen, dcsLastSeen, now, promised, postgres, task, settings, tags, decision, nextTick, lease,
                lacksStream);
    }

    NodeStatus withPromise(Optional<Tick> until) {
        return new NodeStatus(taken, cluster, clusterSeen, dcsLastSeen, lock, until, postgres, task, settings, tags,
                decision, nextTick, lease, lacksStream);
    }

    /** The view, unless it has aged beyond {@code ttl}. */
    public Optional<ClusterView> freshCluster(Tick now) {
        return now.since(clusterSeen).compareTo(settings.ttl()) < 0 ? cluster : Optional.empty();
    }

    /** Whether the cluster is led without the store, as far as this member has given or got a promise for it. */
    public boolean isFailsafeAt(Tick now) {
        return lock.isPromisedAt(now) || promised.filter(now::isBefore).isPresent();
    }

    /** Whether the proven time of the leader lock lasts at this moment. */
    public boolean isLeaderAt(Tick now) {
        return lock.isValidAt(now);
    }
}
