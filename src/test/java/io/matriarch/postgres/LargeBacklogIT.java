package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.config.BootstrapConfig;
import io.matriarch.doctor.BacklogChecksTest;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** More WAL waits for the archive than the backlog may copy. Segments have 1 MB, and the volumes are small. */
class LargeBacklogIT {

    private static final Duration START = TwoMembers.START;
    private static final int MB = 1 << 20;
    private static final int SEGMENTS = 40;

    /** Where the first primary has its WAL. */
    enum Layout { DATA_VOLUME, BELOW_MOUNT_POINT, MOUNT_POINT }

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;
    private final List<Path> mounts = new ArrayList<>();
    private final List<TestMember> members = new ArrayList<>();
    private final NavigableMap<String, byte[]> unarchived = new TreeMap<>();
    private Path archive;
    private Path walVolume;
    private TestMember a;
    private TestMember b;

    private Path mount(String name) throws Exception {
        Path point = Files.createDirectory(directory.resolve(name));
        Shell.must(List.of("mount", "-t", "tmpfs", "-o", "size=300m", "tmpfs", point.toString()));
        mounts.add(point);
        TestMember.giveToPostgres(point);
        return point;
    }

    private static void leaveFree(Path volume, int megabytes) throws Exception {
        long size = volume.toFile().getTotalSpace() - volume.toFile().getUsableSpace() + (long) megabytes * MB;
        Shell.must(List.of("mount", "-o", "remount,size=" + size, volume.toString()));
    }

    /** The member reaches the archive while its file {@code open} exists. */
    private TestMember member(String name, List<String> initdb) throws Exception {
        TestMember member = TestMember.with(name, mount(name), c -> c,
                c -> new BootstrapConfig(true, Map.of(), "initdb", initdb, List.of(), Optional.empty(), List.of()));
        members.add(member);
        String command = "test -f " + member.home + "/open && test ! -L %p && install -m 644 %p " + archive + "/%f";
        assertTrue(member.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on",
                "archive_command", command, "wal_keep_size", "16MB", "min_wal_size", "8MB",
                "max_wal_size", "1GB")))));
        return member;
    }

    private TestMember replica(String name) throws Exception {
        TestMember replica = member(name, List.of());
        replica.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        replica.awaitStreamingFrom(a);
        return replica;
    }

    private void cluster(Layout layout) throws Exception {
        assumeTrue(LocalPostgres.rootComplaint().isPresent(), "mounts need root");
        TestMember.giveToPostgres(directory);
        archive = mount("archive");
        List<String> initdb = new ArrayList<>(List.of("--no-locale", "--auth=scram-sha-256", "--wal-segsize=1"));
        walVolume = layout == Layout.DATA_VOLUME ? directory.resolve("a") : mount("wal");
        if (layout != Layout.DATA_VOLUME) {
            initdb.add("--waldir=" + (layout == Layout.MOUNT_POINT ? walVolume : walVolume.resolve("main")));
        }
        a = member("a", initdb);
        a.mustRun(new Operation.Bootstrap());
        a.sql("CREATE TABLE t (i int)");
        b = replica("b");
    }

    @AfterEach
    void end() throws Exception {
        members.forEach(TestMember::close);
        for (Path point : mounts) {
            Shell.must(List.of("umount", "-l", point.toString()));
        }
    }

    private static String writeSegment(TestMember primary) throws Exception {
        primary.sql("INSERT INTO t VALUES (1)");
        return primary.ask("SELECT pg_walfile_name(pg_switch_wal())");
    }

    private void fallBehind() throws Exception {
        for (int i = 0; i < SEGMENTS; i++) {
            String name = writeSegment(a);
            unarchived.put(name, Files.readAllBytes(ArchivingMembers.wal(a, name)));
        }
        awaitReplay(a, b);
    }

    private static void awaitReplay(TestMember primary, TestMember replica) throws Exception {
        String query = "SELECT pg_last_wal_replay_lsn() >= '" + primary.ask("SELECT pg_current_wal_flush_lsn()") + "'";
        TestMember.await("the replay", () -> "t".equals(replica.quietly(query)));
    }

    private static void checkpoint(TestMember primary, TestMember replica) throws Exception {
        primary.sql("CHECKPOINT");
        awaitReplay(primary, replica);
        replica.sql("CHECKPOINT");
    }

    /** Has the former primary recycle and overwrite all segments that PostgreSQL may. */
    private void recycle() throws Exception {
        a.awaitStreamingFrom(b);
        leaveFree(walVolume, 100);
        for (int i = 0; i < 30; i++) {
            writeSegment(b);
            if (i % 10 == 0) {
                checkpoint(b, a);
            }
        }
        checkpoint(b, a);
        assertFalse(Files.exists(ArchivingMembers.wal(a, unarchived.lastKey())));
    }

    private void switchOver() throws Exception {
        a.sql("CHECKPOINT");
        ArchivingMembers.stop(a);
        b.mustRun(new Operation.Promote());
    }

    private void diverge() throws Exception {
        b.mustRun(new Operation.Promote());
        b.sql("CHECKPOINT");
        a.sql("INSERT INTO t VALUES (2)");
        assertTrue(a.postgres.fence(START));
    }

    private Operation rejoin() {
        return new Operation.StartReplica(Optional.of(b.asUpstream()), START);
    }

    private static void open(TestMember member) throws IOException {
        Files.writeString(member.home.resolve("open"), "");
    }

    private void assertArchivedBy(TestMember member) throws IOException {
        open(member);
        TestMember.await("all segments in the archive",
                () -> unarchived.keySet().stream().allMatch(name -> archive.resolve(name).toFile().length() == MB));
        for (Map.Entry<String, byte[]> segment : unarchived.entrySet()) {
            assertArrayEquals(segment.getValue(), Files.readAllBytes(archive.resolve(segment.getKey())));
        }
    }

    private void awaitHeld(TestMember replica) throws Exception {
        Path last = replica.home.resolve("data.unarchived").resolve(replica.look().systemIdentifier().orElseThrow())
                .resolve(unarchived.lowerKey(unarchived.lastKey()) + ".held");
        TestMember.await("the copies", () -> Files.exists(last));
    }

    @ParameterizedTest
    @EnumSource
    void switchoverKeepsAllWalWithoutCopyingIt(Layout layout) throws Exception {
        cluster(layout);
        fallBehind();
        switchOver();
        leaveFree(a.home.getParent(), 12);
        leaveFree(walVolume, 12);
        a.mustRun(rejoin());
        recycle();
        assertArchivedBy(a);
    }

    @ParameterizedTest
    @EnumSource
    void rewindKeepsAllWal(Layout layout) throws Exception {
        cluster(layout);
        fallBehind();
        diverge();
        leaveFree(a.home.getParent(), 100);
        a.mustRun(rejoin());
        assertEquals(List.of(), new DataDirectory(a.config.dataDir()).asides().list(), "no clone");
        recycle();
        assertArchivedBy(a);
    }

    @ParameterizedTest
    @EnumSource
    void cloneKeepsAllWalAlsoWhenTheOldDataIsRemoved(Layout layout) throws Exception {
        cluster(layout);
        fallBehind();
        diverge();
        leaveFree(a.home.getParent(), 40);
        a.mustRun(new Operation.Reinitialize(b.asUpstream(), true, true, true));
        assertEquals(List.of(), new DataDirectory(a.config.dataDir()).asides().list());
        assertArchivedBy(a);
    }

    /** Leaves the former primary with a full WAL volume, and the new one with other segments. */
    private void failOverFromFullVolume() throws Exception {
        cluster(Layout.BELOW_MOUNT_POINT);
        for (String setting : List.of("wal_recycle = off", "wal_keep_size = 0")) {
            b.sql("ALTER SYSTEM SET " + setting);
        }
        b.sql("SELECT pg_reload_conf()");
        fallBehind();
        checkpoint(a, b);
        diverge();
        b.sql("SELECT pg_create_physical_replication_slot('kept', true)");
        for (int i = 0; i < 10; i++) {
            writeSegment(b);
        }
        leaveFree(a.home.getParent(), 8);
        leaveFree(walVolume, 0);
    }

    private void assertRefusedForSpace(Operation operation) throws Exception {
        Outcome refused = a.run(operation, () -> true);
        assertTrue(refused.message().contains("unarchived WAL"), refused.message());
        assertFalse(new DataDirectory(a.config.dataDir()).marks().isHalfRewound());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullVolumeDelaysTheRewindUntilTheFilesAreArchivedOrGivenUp(boolean givesUp) throws Exception {
        failOverFromFullVolume();
        assertRefusedForSpace(rejoin());
        if (givesUp) {
            giveUp();
        } else {
            assertArchivedBy(a);
        }
        a.mustRun(rejoin());
        a.awaitStreamingFrom(b);
        assertEquals(List.of(), new DataDirectory(a.config.dataDir()).asides().list(), "no clone");
    }

    @Test
    void fullVolumeDelaysACloneWhileTheFilesCanStillBeArchived() throws Exception {
        failOverFromFullVolume();
        Operation clone = new Operation.Reinitialize(b.asUpstream(), true, true, true);
        assertRefusedForSpace(clone);
        assertArchivedBy(a);
        a.mustRun(clone);
        a.awaitStreamingFrom(b);
    }

    @Test
    void sourceThatFailsOnceCostsNoClone() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        diverge();
        leaveFree(walVolume, 120);
        b.sql("ALTER FUNCTION pg_catalog.string_agg(text, text) RENAME TO away");
        b.sql("CREATE FUNCTION pg_catalog.string_agg(text, text) RETURNS text LANGUAGE plpgsql"
                + " AS 'BEGIN RAISE query_canceled; END'");
        assertFalse(a.run(rejoin(), () -> true).success());
        b.sql("DROP FUNCTION pg_catalog.string_agg(text, text)");
        b.sql("ALTER FUNCTION pg_catalog.away(text, text) RENAME TO string_agg");
        a.mustRun(rejoin());
        assertEquals(List.of(), new DataDirectory(a.config.dataDir()).asides().list());
    }

    private void giveUp() throws Exception {
        String command = BacklogChecksTest.assertCritical(a.postgres.facts().server().backlog().orElseThrow(),
                walVolume.toFile().getUsableSpace(), walVolume.toFile().getTotalSpace());
        Shell.must(List.of("sh", "-c", command));
    }

    @Test
    void stoppedServerGetsTheSpaceToStartFromFilesThatAreGivenUp() throws Exception {
        cluster(Layout.BELOW_MOUNT_POINT);
        fallBehind();
        switchOver();
        leaveFree(a.home.getParent(), 3);
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        assertTrue(a.postgres.fence(START));
        leaveFree(walVolume, 0);
        giveUp();
        TestMember.await("free space", () -> walVolume.toFile().getUsableSpace() >= 3 * MB);
        a.mustRun(rejoin());
        a.awaitStreamingFrom(b);
    }

    @Test
    void doctorsCommandFreesANearlyFullWalVolume() throws Exception {
        cluster(Layout.BELOW_MOUNT_POINT);
        fallBehind();
        assertTrue(a.postgres.facts().server().archiver().orElseThrow().ready().orElseThrow() >= SEGMENTS);
        switchOver();
        leaveFree(a.home.getParent(), 12);
        leaveFree(walVolume, 3);
        a.mustRun(rejoin());
        a.awaitStreamingFrom(b);

        giveUp();
        TestMember.await("free space", () -> walVolume.toFile().getUsableSpace() > 20 * MB);
        assertEquals(Optional.empty(), a.postgres.facts().server().backlog());
        assertTrue(a.postgres.fence(START));
        a.mustRun(rejoin());
        writeSegment(b);
        awaitReplay(b, a);
    }

    @Test
    void upgradeLearnsOfLargeCopiesBeforeTheStop() throws Exception {
        cluster(Layout.MOUNT_POINT);
        leaveFree(a.home.getParent(), 100);
        DataDirectory data = new DataDirectory(a.config.dataDir());
        ArchiveBacklog backlog = new ArchiveBacklog(data, OldData.control(data.path()).orElseThrow());
        assertFalse(backlog.isTooLargeToMove());
        fallBehind();
        assertTrue(backlog.isTooLargeToMove());
    }

    @Test
    void backlogFromBeforeAnUpgradeCanBeGivenUp() throws Exception {
        cluster(Layout.BELOW_MOUNT_POINT);
        Files.createDirectories(a.home.resolve("data.unarchived/7001"));
        Path old = Files.createDirectories(walVolume.resolve("main.unarchived/7001")).resolve("1.waiting");
        Files.writeString(old, "WAL");
        leaveFree(walVolume, 0);
        giveUp();
        assertFalse(Files.exists(old));
    }

    @Test
    void demotedSiteThatSharesOnlyTheArchiveArchivesEverythingFirst() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        ArchivingMembers.stop(a);
        Files.writeString(a.config.dataDir().resolve("postgresql.auto.conf"),
                "archive_command = 'sleep 1; cp %p " + archive + "/%f'\n");
        assertTrue(a.postgres.applySettings(Map.of("standby_cluster", Map.of("restore_command", "false"),
                "postgresql", Map.of("parameters", Map.of("archive_mode", "on")))));
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        assertTrue(Files.exists(archive.resolve(unarchived.lastKey())));
        assertArchivedBy(a);
    }

    @Test
    void olderAgentsWalIsArchivedFromTheDataThatItSetAside() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        switchOver();
        DataDirectory data = new DataDirectory(a.config.dataDir());
        ArchiveBacklog backlog = new ArchiveBacklog(data, OldData.control(data.path()).orElseThrow());
        backlog.create();
        for (String name : unarchived.keySet()) {
            Files.createFile(backlog.file(name, ArchiveBacklog.State.MISSING));
        }
        data.asides().moveAside();
        a.mustRun(new Operation.CloneFrom(b.asUpstream(), true));
        assertArchivedBy(a);
    }

    @Test
    void olderAgentsMarksOnARunningStandbyAreTakenOver() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        writeSegment(a);
        awaitReplay(a, b);
        for (String name : unarchived.keySet()) {
            Path done = ArchivingMembers.wal(b, "archive_status/" + name + ".done");
            Files.move(done, done.resolveSibling(name + ".ready"));
        }
        assertArchivedBy(b);
    }

    @Test
    void marksOnARunningStandbyAreSavedBeyondTheLimit() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        writeSegment(a);
        awaitReplay(a, b);
        DataDirectory data = new DataDirectory(b.config.dataDir());
        ControlFile.Contents control = OldData.control(data.path()).orElseThrow();
        ArchiveBacklog full = new ArchiveBacklog(data, control.data().systemIdentifier(), control.walSegmentBytes(), 0);
        String name = unarchived.lastKey();
        full.addOriginal(name);
        assertArrayEquals(unarchived.get(name), Files.readAllBytes(full.file(name, ArchiveBacklog.State.WAITING)));
    }

    @Test
    void promotedAgainItCopiesNothingAndServesRewindsAndClones() throws Exception {
        cluster(Layout.MOUNT_POINT);
        fallBehind();
        switchOver();
        leaveFree(a.home.getParent(), 12);
        a.mustRun(rejoin());
        a.awaitStreamingFrom(b);
        awaitReplay(b, a);
        assertTrue(Files.isSymbolicLink(ArchivingMembers.wal(a, unarchived.lastKey())));
        a.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (2)");
        assertTrue(b.postgres.fence(START));
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        b.awaitStreamingFrom(a);
        assertEquals(List.of(), new DataDirectory(b.config.dataDir()).asides().list(), "no clone");
        for (TestMember member : List.of(b, replica("c"))) {
            assertEquals("1", member.ask("SELECT max(i) FROM t"));
            assertEquals(List.of(), DataDirectory.entries(ArchivingMembers.wal(member, ""), "pgsql_tmp.*"));
        }
        assertTrue(Files.isSymbolicLink(ArchivingMembers.wal(a, unarchived.lastKey())));
        assertArchivedBy(a);
        TestMember.await("no links, which pgBackRest refuses", () -> unarchived.keySet().stream()
                .noneMatch(name -> Files.isSymbolicLink(ArchivingMembers.wal(a, name))));
    }

    @Test
    void successorOfALostPrimaryHasTheWalWithinItsLimit() throws Exception {
        cluster(Layout.DATA_VOLUME);
        fallBehind();
        awaitHeld(b);
        checkpoint(a, b);
        assertTrue(a.postgres.fence(START));
        b.mustRun(new Operation.Promote());
        assertArchivedBy(b);
    }

    @Test
    void otherReplicaKeepsWhatTheSuccessorLacks() throws Exception {
        cluster(Layout.DATA_VOLUME);
        TestMember c = replica("c");
        b.postgres.close(); // no agent holds copies
        fallBehind();
        awaitHeld(c);
        checkpoint(a, b);
        assertTrue(a.postgres.fence(START));
        b.postgres = b.reopen();
        open(b);
        b.mustRun(new Operation.Promote());
        c.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
        assertArchivedBy(c);
    }
}
