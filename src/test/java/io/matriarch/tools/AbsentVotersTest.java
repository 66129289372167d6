package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.GroupStatus.PeerStatus;
import io.matriarch.raft.GroupStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Voters that the group counts and nobody hears of. */
class AbsentVotersTest {

    private static GroupStatus group(int voters, Role last, Duration silent) {
        List<PeerStatus> peers = IntStream.rangeClosed(1, voters).mapToObj(i -> new PeerStatus("id" + i, new HostPort("10.0.0.1" + i, 2380),
                i == 1 ? Role.LEADER : i == voters ? last : Role.FOLLOWER, i == 1, i == 1, 3, 100, 100,
                OptionalLong.of(i == voters ? silent.toMillis() : 20))).toList();
        return new GroupStatus("/service", GroupStatus.Formation.FORMED, List.of(), "", peers);
    }

    @Test
    void aMachineThatWasReplacedIsStillCounted() {
        assertEquals(Optional.of("The Raft group still has 10.0.0.14:2380 among its 4 voters, unreachable for more than a minute; no other may fail."
                + " Check its agent and the network. Only if another machine has replaced it, remove it, which cannot be undone:"
                + " matriarch raft remove 10.0.0.14:2380"),
                AbsentVoters.sentence(group(4, Role.UNREACHABLE, Duration.ofHours(2))));
    }

    @Test
    void aRestartIsNoNews() {
        assertEquals(Optional.empty(), AbsentVoters.sentence(group(3, Role.UNREACHABLE, Duration.ofSeconds(30))));
        assertEquals(Optional.empty(), AbsentVoters.sentence(group(3, Role.FOLLOWER, Duration.ZERO)));
    }
}
