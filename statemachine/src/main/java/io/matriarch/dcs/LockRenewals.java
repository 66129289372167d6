package io.matriarch.dcs;

import io.matriarch.cluster.LeaseId;
import io.matriarch.dcs.ReplicatedStore.Outcome;
import io.matriarch.store.Command;
import io.matriarch.store.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends the renewals of the leader lock, and remembers what the store has granted last. Threads: any. */
final class LockRenewals {

    private final ReplicatedStore store;
    private volatile Optional<Renewed> renewed = Optional.empty();

    private record Renewed(Result.LeaseResult result, Duration asked) {

        Duration lasts() {
            return Duration.ofMillis(result.ttlMillis());
        }
    }

    LockRenewals(ReplicatedStore store) {
        this.store = store;
    }

    CompletableFuture<WriteResult> renew(Command.LeaseRenew renewal, Duration timeout) {
        return store.propose(renewal, timeout).thenApply(outcome -> {
            if (outcome instanceof Outcome.Done done && done.applied().result() instanceof Result.LeaseResult result) {
                renewed = Optional.of(new Renewed(result, Duration.ofMillis(renewal.ttlMillis())));
                // The lease alone is not the lock: only the leader key is ever put on it, and must still be there.
                if (result.keys() == 0) {
                    return new WriteResult.Rejected("the leader key is no longer on its lease");
                }
            }
            return StoreDcs.result(outcome, found -> false, "the lease is gone");
        });
    }

    /** See {@link LeaseRenewals#lasts}. */
    Duration lasts(LeaseId lease, Duration asked) {
        return renewed.filter(last -> last.result.id() == lease.value()).map(Renewed::lasts)
                .filter(known -> known.compareTo(asked) < 0).orElse(asked);
    }

    /** See {@link Dcs#lastsOtherwise}. Leases of etcd last whole seconds. */
    boolean lastsOtherwise(LeaseId lease, Duration wanted) {
        return renewed.filter(last -> last.result.id() == lease.value() && isNear(last.asked, wanted)
                && !isNear(last.lasts(), wanted)).isPresent();
    }

    private static boolean isNear(Duration one, Duration other) {
        return one.minus(other).abs().compareTo(Duration.ofSeconds(1)) < 0;
    }
}
