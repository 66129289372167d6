package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A peer in another process. */
record RemoteTarget(PeerLink link, String group) implements Target {

    @Override
    public HostPort address() {
        return link.address();
    }

    @Override
    public CompletableFuture<Answer> propose(Call call, Duration timeout) {
        return send(call.encode(), timeout);
    }

    /** Peers before 0.5.0 ignore what follows the call. */
    @Override
    public CompletableFuture<Answer> forward(Call call, HostPort leader, Duration timeout) {
        return send(call.write(new WireOut()).address(leader).i64(timeout.toMillis()).done(), timeout);
    }

    private CompletableFuture<Answer> send(byte[] message, Duration timeout) {
        return link.call(Rpc.PROPOSE, PeerEndpoint.frame(group, message), timeout).thenApply(Answer::decode)
                .exceptionally(e -> e.getCause() instanceof PeerLink.Replaced
                        ? new Answer.NotReady(why(e)) : new Answer.Failed(why(e)));
    }

    /** The reason of a failed call in a few words. */
    static String why(Throwable failure) {
        Throwable cause = EmbeddedServer.unwrap(failure);
        if (cause instanceof PeerLink.Replaced) {
            return cause.getMessage();
        }
        Status status = Status.fromThrowable(cause);
        if (status.getCode() == Status.Code.UNKNOWN && !(cause instanceof RuntimeException)) {
            return cause.toString();
        }
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "no answer in time";
            case UNAVAILABLE -> "not reachable";
            default -> status.getDescription() == null ? status.getCode().toString() : status.getDescription();
        };
    }
}
