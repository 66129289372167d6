package io.matriarch.loop;

import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.dcs.LeaseRenewals;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.LockHold;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One renewal of the leader lock.
 *
 * @param schedule that of the hold to which it belongs
 * @param counted  the time on which the holder and its guard rely if it succeeds
 * @param life     the time that the store is asked for
 */
record LockRenewal(RenewalSchedule schedule, LeaseId lease, Lsn flushed, Duration counted, Duration life,
                   LeaderLockKeeper.Moment sent) {

    /** Returns the outcome; the future never fails. */
    CompletableFuture<WriteResult> send(LeaseRenewals store, Delays delays) {
        return store.renewLock(lease, flushed, life, counted, delays.limit(), delays.callTimeout())
                .exceptionally(failure -> new WriteResult.Unknown(failure.toString()));
    }

    /** Returns when the store ends the lock after this renewal. */
    LockHold.Expiry expiry(LeaseRenewals store) {
        return new LockHold.Expiry(store.detectsSilence() ? counted : life, life);
    }
}
