package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Tells peers that were removed from the group that it goes on without them. With TLS they can no longer ask: who is no
 * member is refused before it can say a word.
 *
 * <p>Every peer remembers who was in the group since the last snapshot before its start, and the Raft leader tells those
 * that no longer are until they have heard it.
 */
final class Departures {

    private static final long LOOK_MILLIS = 1_000;
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    /** One that does not answer is told ever less often: again when it has been gone for a tenth longer. */
    private static final int PART = 10;

    private final Supplier<Optional<EmbeddedServer>> server;
    private final PeerLinks links;
    private final String group;
    private final Supplier<GroupStatus> status;
    private final Map<String, HostPort> members = new ConcurrentHashMap<>();
    private final Map<String, Pause> pauses = new ConcurrentHashMap<>();

    private record Pause(long since, long until) {
    }

    /** @param server empty until it has started */
    Departures(Supplier<Optional<EmbeddedServer>> server, PeerLinks links, String group, Supplier<GroupStatus> status) {
        this.server = server;
        this.links = links;
        this.group = group;
        this.status = status;
    }

    /** Notes who is, or was until now, in the group. Called by the thread that applies the log. */
    void note(RaftConfigurationProto entry) {
        Stream.of(entry.getPeersList(), entry.getListenersList(), entry.getOldPeersList(), entry.getOldListenersList())
                .flatMap(List<RaftPeerProto>::stream)
                .forEach(p -> members.put(p.getId().toStringUtf8(), HostPort.parse(p.getAddress(), 0)));
    }

    void start(Threads threads) {
        threads.repeat("notify peers of their removal", LOOK_MILLIS, () -> server.get().filter(EmbeddedServer::leading)
                .ifPresent(leader -> look(leader.roster(), System.nanoTime())));
    }

    private void look(Roster roster, long now) {
        members.forEach((id, address) -> {
            if (roster.find(id).isPresent()) {
                pauses.remove(id);
                return;
            }
            Pause pause = pauses.computeIfAbsent(id, i -> new Pause(now, now));
            if (now - pause.until >= 0) {
                pauses.put(id, new Pause(pause.since, now + (now - pause.since) / PART));
                tell(id, address);
            }
        });
    }

    private void tell(String id, HostPort address) {
        // where nobody answers the future fails, and it is told again
        byte[] message = new WireOut().text(id).bytes(status.get().encode()).done();
        links.to(address).call(Rpc.REMOVED, PeerEndpoint.frame(group, message), PATIENCE).thenAccept(answer -> {
            if (new WireIn(answer).flag()) {
                members.remove(id);
                pauses.remove(id);
            }
        });
    }
}
