package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** One peer to which a call can be given. The future never fails. */
interface Target {

    HostPort address();

    CompletableFuture<Answer> propose(Call call, Duration timeout);

    /** The same, and a peer in another process that hears the given Raft leader is asked to forward the call to it. */
    default CompletableFuture<Answer> forward(Call call, HostPort leader, Duration timeout) {
        return propose(call, timeout);
    }
}
