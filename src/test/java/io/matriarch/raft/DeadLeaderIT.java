package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.Part;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody waits for a Raft leader whose process has ended. */
@Tag(Part.TIMING)
class DeadLeaderIT {

    /** Enough to tell, and not so much that peers begin anew because nobody is elected. */
    private static final int PATIENCE = 4;

    @TempDir
    Path root;

    private final List<HostPort> addresses = new ArrayList<>();
    private final List<PeerProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(PeerProcess::close);
    }

    @Test
    void theNextOneIsElectedBeforeTheSilenceWouldHaveToldOfIt() throws Exception {
        for (int i = 0; i < 3; i++) {
            addresses.add(FreeAddresses.address());
        }
        for (HostPort self : addresses) {
            processes.add(PeerProcess.start(self, addresses.stream().filter(a -> !a.equals(self)).toList(),
                    root.resolve(Integer.toString(self.port())), Map.of(PeerProcess.PATIENCE, Integer.toString(PATIENCE))));
        }
        try (RemoteStore store = RemoteStore.connect(addresses, "test")) {
            TestPeers.put(store, "k", "1");
            HostPort leader = TestPeers.found("a leader that all three know", () -> leader(store));
            long killed = System.nanoTime();
            processes.get(addresses.indexOf(leader)).kill();
            TestPeers.put(store, "k", "2");
            Duration took = Duration.ofNanos(System.nanoTime() - killed);
            assertTrue(took.compareTo(PeerOptions.standard().withPatience(PATIENCE).electionMin()) < 0, "took " + took);
        }
    }

    private static Optional<HostPort> leader(RemoteStore store) {
        return store.groupStatus(Duration.ofSeconds(2)).filter(status -> status.peers().stream()
                        .filter(peer -> peer.role() == GroupStatus.Role.LEADER || peer.role() == GroupStatus.Role.FOLLOWER).count() == 3)
                .flatMap(status -> status.peers().stream().filter(GroupStatus.PeerStatus::raftLeader).findFirst())
                .map(GroupStatus.PeerStatus::address);
    }
}
