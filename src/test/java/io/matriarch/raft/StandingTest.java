package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus.PeerStatus;
import io.matriarch.raft.GroupStatus.Role;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When the peer a, which hears of no leader, takes the group of a, b and c for stuck. */
class StandingTest {

    private static final List<String> VOTERS = List.of("a", "b", "c");

    /** The status that b answers with. */
    private static boolean isLeaderless(Role role, String leader, OptionalLong contact) {
        List<PeerStatus> peers = VOTERS.stream().map(id -> new PeerStatus(id, new HostPort(id, 2380), id.equals("b") ? role : Role.UNKNOWN, id.equals(leader),
                id.equals("b"), 1, 1, 1, id.equals("b") ? contact : OptionalLong.empty())).toList();
        return Standing.isLeaderless("a", VOTERS, List.of(new GroupStatus("test", GroupStatus.Formation.FORMED, List.of(), "", peers)));
    }

    @Test
    void aLeaderThatOnlyAnotherFollowerHearsCounts() {
        assertFalse(isLeaderless(Role.FOLLOWER, "c", OptionalLong.of(100)));
        assertTrue(isLeaderless(Role.FOLLOWER, "c", OptionalLong.of(5_000)));
    }

    @Test
    void aStuckLeaderIsNotCalmedByItsOwnHeartbeats() {
        assertTrue(isLeaderless(Role.FOLLOWER, "a", OptionalLong.of(100)));
    }

    @Test
    void aLeaderCountsWhileItHearsAMajority() {
        assertFalse(isLeaderless(Role.LEADER, "b", OptionalLong.of(100)));
        assertTrue(isLeaderless(Role.LEADER, "b", OptionalLong.empty()));
    }

    @Test
    void withoutAMajorityNobodyCouldHaveBeenElected() {
        assertTrue(isLeaderless(Role.CANDIDATE, "", OptionalLong.empty()));
        assertFalse(Standing.isLeaderless("a", VOTERS, List.of()));
    }
}
