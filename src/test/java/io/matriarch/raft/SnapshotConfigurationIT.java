package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.dcs.ReplicatedStore.Consistency;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that needs the leader's snapshot has the configuration of the group in no log entry afterwards. */
class SnapshotConfigurationIT {

    @TempDir
    Path root;

    private TestPeers peers;
    private int follower;
    private Path current;
    private boolean mounted;

    @BeforeEach
    void leaveAFollowerBehind() throws Exception {
        peers = new TestPeers(root, 3).startAll();
        TestPeers.put(peers.get(peers.leader()).store(), "k", "0");
        follower = (peers.leader() + 1) % 3;
        awaitValue("0");
        current = LogFiles.find(peers.directory(follower), "raft-meta").getParent();
        peers.stop(follower);
        for (int i = 0; i < 40; i++) { // fills segments, which the leader then discards
            TestPeers.put(peers.get(peers.leader()).store(), "k", "x".repeat(120_000));
        }
        for (int other : new int[] {(follower + 1) % 3, (follower + 2) % 3}) {
            peers.get(other).server().orders().requestSnapshot().join().orElseThrow();
        }
    }

    @AfterEach
    void stop() throws Exception {
        peers.close();
        if (mounted) {
            assertEquals(0, run("umount", "--lazy", current.toString()));
        }
    }

    @Test
    void aFullDiskDoesNotEmptyTheConfiguration() throws Exception {
        Path saved = Files.move(current, root.resolve("saved"));
        Files.createDirectory(current);
        mounted = run("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", current.toString()) == 0;
        assumeTrue(mounted, "a small disk can be mounted only by root");
        assertEquals(0, run("cp", "-a", saved + "/.", current.toString()));
        // The links keep the discarded log from freeing space.
        assertEquals(0, run("sh", "-c", "cd \"$0\" && mkdir held && ln log_* held", current.toString()));
        byte[] rest = new byte[Math.toIntExact(Files.getFileStore(current).getUsableSpace())];
        Path filler = Files.write(current.resolve("filler"), rest);

        peers.start(follower);
        for (int look = 0; look < 250; look++) {
            assertNotEquals(0, Files.size(current.resolve("raft-meta.conf")), "the size of the configuration");
            Thread.sleep(20);
        }

        Files.delete(filler);
        TestPeers.put(peers.get(peers.leader()).store(), "k", "1");
        awaitValue("1");
    }

    @Test
    void aConfigurationThatRatisLostIsThereAfterARestart() throws Exception {
        peers.start(follower);
        awaitValue("x".repeat(120_000));
        long index = configurationIndex();
        assertTrue(index >= 0);
        peers.stop(follower);
        peers.stop((follower + 1) % 3);
        peers.stop((follower + 2) % 3);
        // This is what Ratis leaves on a full disk.
        Files.write(current.resolve("raft-meta.conf"), new byte[0]);

        peers.start(follower);
        assertEquals(index, configurationIndex());
    }

    private long configurationIndex() {
        return TestPeers.found("the group", peers.get(follower).server()::division).getRaftConf().getLogEntryIndex();
    }

    private void awaitValue(String value) {
        TestPeers.await("the follower has caught up",
                () -> TestPeers.get(peers.get(follower).store(), "k", Consistency.LOCAL).equals(Optional.of(value)));
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor();
    }
}
