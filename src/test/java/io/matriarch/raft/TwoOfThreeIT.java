package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With one of three peers gone, an election needs the answer of the only other peer. */
@Tag(Part.TIMING)
class TwoOfThreeIT {

    private static final String VOTING = "RaftServerImpl.requestVote";

    @TempDir
    Path root;

    private TestPeers peers;
    private int leader;
    private int second;
    private int third;

    @BeforeEach
    void form() throws Exception {
        peers = new TestPeers(root, 3).startAll();
        TestPeers.put(peers.get(peers.leader()).store(), "k", "1");
        for (int i = 0; i < 3; i++) {
            RatisPeer peer = peers.get(i);
            TestPeers.await("every peer has the entry", () -> peer.server().lastEntry().getIndex() > 0);
        }
        leader = peers.leader();
        second = (leader + 1) % 3;
        third = (leader + 2) % 3;
    }

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(VOTING);
        peers.close();
    }

    @Test
    void aPeerThatReturnsAfterALongTimeIsAskedForItsVoteAtOnce() throws Exception {
        peers.stop(second);
        TestPeers.put(peers.get(leader).store(), "k", "only the leader can be elected");
        peers.stop(third);
        // The pauses of gRPC have grown to more than 15 s by then.
        Thread.sleep(Duration.ofSeconds(32).toMillis());

        peers.start(second);
        long returned = System.nanoTime();
        assertEquals(leader, peers.leader());
        Duration election = Duration.ofNanos(System.nanoTime() - returned);
        assertTrue(election.toSeconds() < 5, election::toString);
    }

    @Test
    void votesThatTakeLongerThanTheElectionTimeoutElectALeader() throws Exception {
        long lateMillis = PeerOptions.standard().electionMax().toMillis() + 40;
        Set<String> slow = Set.copyOf(List.of(id(second), id(third)));
        CodeInjectionForTesting.put(VOTING, (local, remote, more) -> {
            boolean isPreVote = (Long) more[0] <= termOf(local.toString());
            if (slow.contains(local.toString()) && !isPreVote) { // only a real vote waits for the disk
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(lateMillis));
            }
            return true;
        });
        peers.get(leader).server().close(); // without handing the leadership over
        int port = peers.addresses().get(leader).port();
        try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            TestPeers.await("a leader", () -> peers.get(second).isRaftLeader() || peers.get(third).isRaftLeader());
            TestPeers.put(peers.get(second).store(), "k", "2");
        }
    }

    private String id(int peer) {
        return peers.get(peer).server().id().toString();
    }

    private long termOf(String id) {
        int peer = id.equals(id(second)) ? second : third;
        return peers.get(peer).server().division().map(group -> group.getInfo().getCurrentTerm()).orElse(0L);
    }
}
