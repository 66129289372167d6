package io.matriarch.dcs;

import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.config.Internal;
import io.matriarch.store.StoreError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What keeps the leases of a member alive. Any thread; nothing blocks, nothing throws for a failure of the store. */
public interface LeaseRenewals {

    /** The answer to a renewal that came after the end of its lease. */
    WriteResult LEASE_ENDED = new WriteResult.Rejected(StoreError.LEASE_NOT_FOUND.text());

    /**
     * Renews the lease of the leader lock. Committed by a quorum when Applied.
     *
     * @param flushed  how far the holder's log is on disk; zero when unknown
     * @param duration the lease from now on
     * @return Rejected: the lease is gone or the leader key is not on it, and so the lock is lost
     */
    CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration duration, Duration timeout);

    /**
     * Renews the lease of the leader lock for a life of which the holder counts on only a part. The store may end the
     * rest when the holder's machine is silent.
     *
     * @param counted the time on which the holder and its guard rely; at most {@code life}
     * @param limit   the most that the operator allows; zero if that is unknown
     */
    @Internal
    default CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration life, Duration counted,
                                                     Duration limit, Duration timeout) {
        return renewLock(lease, flushed, life, timeout);
    }

    /** Checks whether the store can find out that this machine is silent. */
    @Internal
    default boolean detectsSilence() {
        return false;
    }

    /** Keeps the session of a member alive. Rejected: the session is gone, publish again. */
    CompletableFuture<WriteResult> renewSession(LeaseId session, Duration ttl, Duration timeout);

    /**
     * How long the lease of the leader lock lasts after its last successful renewal, which asked for {@code asked}: never
     * longer than that, but shorter where the store keeps a lease at the duration it was granted for.
     */
    default Duration lasts(LeaseId lease, Duration asked) {
        return asked;
    }
}
