package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.HostPort;
import io.matriarch.config.RaftConfig;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.Part;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers whose first answer takes longer than a second, as over TLS on a busy machine, are there all the same. */
@Tag(Part.TIMING)
class SlowAnswerIT {

    private static final Duration SLOW = Duration.ofMillis(1_500);

    @Test
    void aPeerThatIsSlowToAnswerIsNotCalledAway(@TempDir Path dir) throws Exception {
        List<SlowDoor> doors = new ArrayList<>();
        List<RatisPeer> peers = new ArrayList<>();
        try {
            List<HostPort> behind = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                behind.add(FreeAddresses.address());
                doors.add(SlowDoor.to(behind.get(i), Duration.ZERO));
            }
            List<HostPort> addresses = doors.stream().map(SlowDoor::address).toList();
            for (int i = 0; i < 3; i++) {
                HostPort self = addresses.get(i);
                peers.add(RatisPeer.start(new RaftConfig(dir.resolve("peer" + i), Optional.of(self), Optional.of(behind.get(i)),
                        addresses.stream().filter(a -> !a.equals(self)).toList(), Duration.ofMillis(2_500), "test"), PeerOptions.standard()));
            }
            TestPeers.await("a Raft leader", () -> peers.stream().anyMatch(RatisPeer::isRaftLeader));
            doors.forEach(door -> door.delay(SLOW));
            try (RemoteStore store = RemoteStore.connect(addresses, "test")) {
                GroupStatus status = store.groupStatus(Duration.ofSeconds(5)).orElseThrow();
                assertEquals(3, status.peers().stream().filter(p -> p.role() == GroupStatus.Role.LEADER || p.role() == GroupStatus.Role.FOLLOWER)
                        .count(), status::toString);
            }
        } finally {
            peers.forEach(RatisPeer::close);
            for (SlowDoor door : doors) {
                door.close();
            }
        }
    }
}
