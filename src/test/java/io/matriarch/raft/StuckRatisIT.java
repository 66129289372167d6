package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.dcs.ReplicatedStore.Consistency;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failures inside Ratis after which it would stand still for ever. */
class StuckRatisIT {

    private static final String APPENDING = "RaftServerImpl.appendEntries";
    private static final String APPENDED = "RaftServerImpl.appendEntries.logComplete";

    @TempDir
    Path root;

    @AfterEach
    void heal() {
        CodeInjectionForTesting.remove(APPENDING);
        CodeInjectionForTesting.remove(APPENDED);
    }

    /** It would take the heartbeat for an append that is still under way. */
    @Test
    void followersStandForElectionAfterAHeartbeatThatFailed() throws Exception {
        try (TestPeers peers = new TestPeers(root, 3).startAll()) {
            int leader = peers.leader();
            TestPeers.put(peers.get(leader).store(), "k", "1");
            TestPeers.await("all are in", () -> peers.get(leader).status().voters().size() == 3);
            Set<String> failed = ConcurrentHashMap.newKeySet();
            ThreadLocal<Boolean> heartbeat = ThreadLocal.withInitial(() -> false);
            CodeInjectionForTesting.put(APPENDING, (local, remote, more) -> {
                heartbeat.set(((AppendEntriesRequestProto) more[1]).getEntriesCount() == 0);
                return true;
            });
            CodeInjectionForTesting.put(APPENDED, (local, remote, more) -> {
                if (heartbeat.get() && isOneOf(peers, local.toString()) && failed.add(local.toString())) {
                    throw new IllegalStateException("a heartbeat that fails");
                }
                return true;
            });
            TestPeers.await("a heartbeat failed on both followers", () -> failed.size() == 2);
            TestPeers.put(peers.get(leader).store(), "k", "2");
            assertEquals(leader, peers.leader());
            peers.get(leader).server().close(); // without handing the leadership over
            assertNotEquals(leader, peers.leader());
            assertEquals(Optional.of("2"), TestPeers.get(peers.get((leader + 1) % 3).store(), "k", Consistency.LINEARIZABLE));
        }
    }

    @Test
    void aLeaderWhoseCommitsHaveStoppedEndsThoughItCannotStepDown() throws Exception {
        try (TestPeers peers = new TestPeers(root, 3).startAll()) {
            int leader = peers.leader();
            TestPeers.put(peers.get(leader).store(), "k", "1");
            String commits = peers.get(leader).server().id() + "@";
            List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(t -> t.getName().startsWith(commits) && t.getName().endsWith("-LeaderStateImpl")).toList();
            assertEquals(1, threads.size(), "the thread that finds out what is committed");
            threads.get(0).interrupt();
            threads.get(0).join(10_000);
            assertFalse(threads.get(0).isAlive());
            TestPeers.await("something is committed", () -> peers.get(leader).store().propose(new Command.Put(Bytes.of("k"), Bytes.of("2"), 0, false),
                    Duration.ofSeconds(5)).join() instanceof ReplicatedStore.Outcome.Done);
        }
    }

    /** With Ratis' own signal an entry can wait a tenth of a second to be applied. */
    @Test
    void theThreadThatAppliesEntriesWaitsForASignalThatIsNeverLost() throws Exception {
        try (TestPeers peers = new TestPeers(root, 1).startAll()) {
            TestPeers.put(peers.get(0).store(), "k", "1");
            String own = peers.get(0).server().id() + "@";
            TestPeers.await("it waits there", () -> Thread.getAllStackTraces().entrySet().stream()
                    .filter(thread -> thread.getKey().getName().startsWith(own)).flatMap(thread -> Arrays.stream(thread.getValue()))
                    .anyMatch(frame -> frame.getClassName().equals(UpdaterSignal.class.getName())));
        }
    }

    /** Other tests may run in this process. */
    private static boolean isOneOf(TestPeers peers, String id) {
        for (int i = 0; i < 3; i++) {
            if (peers.get(i).server().id().toString().equals(id)) {
                return true;
            }
        }
        return false;
    }
}
