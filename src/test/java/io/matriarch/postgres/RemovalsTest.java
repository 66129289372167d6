package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.RestoreFiles;
import io.matriarch.ha.UpgradeFiles.Phase;
import io.matriarch.postgres.backup.LocalRestoreSite;
import io.matriarch.postgres.upgrade.DataExchange;
import io.matriarch.postgres.upgrade.UpgradeHome;
import io.matriarch.postgres.upgrade.UpgradeHome.Marker;
import io.matriarch.removal.MountTable;
import io.matriarch.removal.Proof;
import io.matriarch.removal.Removals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What keeps old data from being removed. {@link RemovalFaultsIT} has the faults that need mounts. */
class RemovalsTest {
    @TempDir
    Path volume;
    private DataDirectory live;

    @BeforeEach
    void data() throws IOException {
        live = new DataDirectory(FakeData.write(volume.resolve("main"), 1, 3, "live"));
        FakeData.write(live.sibling("aside-2"), 1, 2, "newest");
    }

    private Path older() throws IOException {
        return FakeData.write(live.sibling("aside-1"), 1, 1, "older");
    }

    private static void assertWhole(Path data) {
        assertTrue(Files.exists(data.resolve(FakeData.TABLE)) && Files.exists(data.resolve("global/pg_control")));
    }

    /** Root reads a file of any mode, but not a link to itself. */
    private static void makeUnreadable(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.createSymbolicLink(file, file);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, false", "1, 3, false", "1, 4, true", "2, 1, true"})
    void onlyOlderDataOfTheSameClusterIsPruned(long cluster, int timeline, boolean stays) throws IOException {
        Path aside = FakeData.write(live.sibling("aside-1"), cluster, timeline, "older");

        live.asides().prune();

        assertEquals(stays, Files.exists(aside));
    }

    @Test
    void aStandbyThatIsBehindProvesNothing() {
        OldData own = new OldData(live, live.path());
        for (boolean isAhead : List.of(false, true)) {
            assertEquals(isAhead, own.isSupersededBy(new UpstreamServer.Identity("1", new Timeline(3),
                    Lsn.parse(isAhead ? "0/2000000" : "0/1000000"), true, TimelineHistory.ABSENT)));
        }
    }

    @Test
    void dataWithoutAReadableControlFileStays() throws IOException {
        Path aside = older();
        makeUnreadable(aside.resolve("global/pg_control"));

        live.asides().prune();

        assertTrue(Files.exists(aside.resolve(FakeData.TABLE)));
    }

    @Test
    void aRemovalThatWasCutOffIsFinished() throws IOException {
        Path aside = older();
        Files.move(aside.resolve("global/pg_control"), aside.resolve("global/pg_removed"));

        live.asides().prune();

        assertFalse(Files.exists(aside));
    }

    @Test
    void dataThatAnOperatorHasStartedStays() throws Exception {
        Path aside = older();
        Process server = new ProcessBuilder("cat").directory(aside.toFile()).start();
        try {
            Files.writeString(aside.resolve("postmaster.pid"), server.pid() + "\n");
            assertTrue(assertThrows(IOException.class, live.asides()::prune).getMessage().contains("a server runs"));
            assertWhole(aside);
        } finally {
            server.destroyForcibly().waitFor();
        }
        live.asides().prune();
        assertFalse(Files.exists(aside));
    }

    @Test
    void dataIntoWhichTheLiveDataLinksStays() throws IOException {
        Path aside = older();
        Files.createSymbolicLink(live.path().resolve("pg_wal"), Files.createDirectory(aside.resolve("pg_wal")));

        assertThrows(IOException.class, live.asides()::prune);

        assertWhole(aside);
    }

    @Test
    void theMarkOfARewindEndsWithItsData() throws IOException {
        live.marks().markRewind();
        assertTrue(live.marks().isHalfRewound());
        TestMember.removeTree(live.path());
        FakeData.write(live.staging().path(), 1, 3, "clone");
        live.staging().adopt();
        assertFalse(live.marks().isHalfRewound(), "a clone");

        live.marks().markRewind();
        FakeData.write(live.path(), 2, 1, "put there by hand");
        assertFalse(live.marks().isHalfRewound(), "another cluster");

        Files.writeString(live.sibling("rewinding"), "a rewind of this data directory was begun\n");
        assertTrue(live.marks().isHalfRewound(), "the mark of 0.2.0 names no cluster");
    }

    @Test
    void theDirectoryOfAnUpgradeStaysWhileItHoldsData() throws IOException {
        UpgradeHome home = new UpgradeHome(live);
        new DataExchange(home).setOldAside(Marker.of("u1", Phase.CONVERTED));
        FakeData.write(home.newData(), 2, 1, "new");

        assertThrows(IOException.class, home::remove);
        assertThrows(IOException.class, new DataExchange(home)::removeSpent);

        assertWhole(home.oldData());
        assertWhole(home.newData());
    }

    @Test
    void aDamagedMarkerWithoutDataIsRemoved() throws IOException {
        UpgradeHome home = new UpgradeHome(live);
        Files.writeString(Files.createDirectory(home.path()).resolve("marker"), "format = 'unknown'\n");

        home.remove();

        assertFalse(Files.exists(home.path()));
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "RETIRED"})
    void theEmptyClusterOfAnUpgradeThatWasOnlyCheckedIsRemoved(Phase phase) throws IOException {
        UpgradeHome home = new UpgradeHome(live);
        home.mark(Marker.of("u1", phase));
        FakeData.write(home.newData(), 2, 1, "empty");

        home.remove();

        assertFalse(Files.exists(home.path()));
        assertWhole(live.path());
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "RETIRED"})
    void newDataStaysUnlessTheMarkerAndTheDirectoriesShowThatNothingWasConverted(Phase phase) throws IOException {
        UpgradeHome home = new UpgradeHome(live);
        home.mark(Marker.of("u1", Phase.CONVERTED));
        FakeData.write(home.newData(), 2, 1, "new");
        assertThrows(IOException.class, home::remove);

        Files.writeString(home.path().resolve("marker"), "format = 'unknown'\n");
        assertThrows(IOException.class, home::remove);

        home.mark(Marker.of("u1", phase));
        Files.createDirectory(home.oldData());
        assertThrows(IOException.class, home::remove);

        Files.delete(home.oldData());
        Files.move(live.path(), live.sibling("elsewhere"));
        assertThrows(IOException.class, home::remove);

        assertWhole(home.newData());
    }

    @Test
    void aFailedScanDoesNotMeanThatNothingIsKept() throws IOException {
        FakeData.write(live.sibling("kept-r1"), 1, 1, "kept");
        makeUnreadable(Files.createDirectory(live.sibling("restore")).resolve("marker"));

        try (LocalRestoreSite site = new LocalRestoreSite(live, null, null, () -> { })) {
            assertTrue(site.files().kept().stream().anyMatch(RestoreFiles.KeptData::blocksClone));
        }
    }

    @Test
    void dataOnTheSameTimelineIsSupersededFromItsOwnPositionOn() {
        OldData own = new OldData(live, live.path());
        assertTrue(own.isSupersededBy(source("1", 3, "0/1000028")));
        assertFalse(own.isSupersededBy(source("1", 3, "0/1000027")));
    }

    @Test
    void dataThatStillRunsMayGiveWayOnlyToItsOwnClusterOnNoEarlierTimeline() {
        OldData own = new OldData(live, live.path());
        assertTrue(own.mayBeSupersededBy(source("1", 3, "0/1")));
        assertFalse(own.mayBeSupersededBy(source("1", 2, "0/2000000")));
        assertFalse(own.mayBeSupersededBy(source("2", 4, "0/2000000")));
    }

    private static UpstreamServer.Identity source(String cluster, int timeline, String position) {
        return new UpstreamServer.Identity(cluster, new Timeline(timeline), Lsn.parse(position), true,
                TimelineHistory.ABSENT);
    }

    @Test
    void dataStaysUnlessItsSuccessorHasAVersionAndAControlFile() throws IOException {
        Path aside = older();
        Path successor = FakeData.write(volume.resolve("successor"), 1, 3, "new");
        Proof proof = OldData.replacedBy(successor, "it was replaced");
        Executable removal = () -> new OldData(live, aside).remove(List.of(), proof);

        Files.delete(successor.resolve("PG_VERSION"));
        assertThrows(IOException.class, removal);
        FakeData.write(successor, 1, 3, "new");
        Files.write(successor.resolve("global/pg_control"), new byte[0]);
        assertThrows(IOException.class, removal);
        assertWhole(aside);

        FakeData.write(successor, 1, 3, "new");
        assertDoesNotThrow(removal);
        assertFalse(Files.exists(aside));
    }

    @Test
    void dataIntoWhichANeighborLinksStaysUnlessItIsAFreshCopy() throws IOException {
        Path aside = older();
        Files.createSymbolicLink(live.sibling("aside-2").resolve("pg_wal"),
                Files.createDirectory(aside.resolve("pg_wal")));
        OldData data = new OldData(live, aside);

        assertThrows(IOException.class, () -> data.remove(List.of(), OldData.replacedBy(live.path(), "it is old")));
        assertWhole(aside);

        data.remove(List.of(), Proof.ownCopy("it has never served", MountTable.read()));
        assertFalse(Files.exists(aside));
    }

    @Test
    void dataStaysIfTheVolumeOfItsProofIsNoLongerMounted() throws IOException {
        Path aside = older();
        MountTable before = new MountTable(MountTable.read().text() + volume.toRealPath() + "\n");

        assertThrows(IOException.class, () -> Removals.remove(aside, Proof.ownCopy("it has never served", before)));
        assertWhole(aside);

        MountTable elsewhere = new MountTable(MountTable.read().text() + volume.toRealPath() + "-other\n");
        Removals.remove(aside, Proof.ownCopy("it has never served", elsewhere));
        assertFalse(Files.exists(aside));
    }

    @Test
    void aDirectoryThatArrivesAfterTheExaminationKeepsItsFilesAndNoServerCanStartOnTheRest() throws IOException {
        Path aside = older();
        Path arrived = aside.resolve("arrived/file");
        Proof proof = Proof.of(Proof.Kind.ORDERED, "it was ordered",
                () -> Files.writeString(Files.createDirectory(arrived.getParent()).resolve("file"), "rows"));

        assertThrows(IOException.class, () -> Removals.remove(aside, proof));

        assertTrue(Files.exists(arrived));
        assertTrue(Files.exists(aside.resolve("PG_VERSION")), "a repeated removal must recognize the directory");
        assertTrue(Files.exists(aside.resolve(Removals.CONDEMNED_CONTROL)));
        assertFalse(Files.exists(aside.resolve("global/pg_control")));
    }

    @Test
    void dataThatReplacesTheExaminedDirectoryKeepsItsControlFile() throws IOException {
        Path aside = older();
        Proof proof = Proof.of(Proof.Kind.ORDERED, "it was ordered", () -> {
            Files.move(aside, volume.resolve("moved"));
            FakeData.write(aside, 2, 1, "other");
        });

        assertThrows(IOException.class, () -> Removals.remove(aside, proof));

        assertWhole(aside);
    }

    @Test
    void workingFilesThatContainADataDirectoryStay() throws IOException {
        Path inside = FakeData.write(volume.resolve("work/data"), 1, 1, "rows");

        assertThrows(IOException.class, () -> Removals.scratch(inside.getParent()));

        assertWhole(inside);
    }

    /** A full disk may refuse the new name. Here a directory is in its way. */
    @Test
    void noServerCanStartOnHalfRemovedDataWhoseControlFileCannotBeRenamed() throws IOException {
        Path aside = older();
        Files.createDirectory(aside.resolve(Removals.CONDEMNED_CONTROL));
        Proof proof = Proof.of(Proof.Kind.ORDERED, "it was ordered",
                () -> Files.createFile(Files.createDirectory(aside.resolve("arrived")).resolve("file")));

        assertThrows(IOException.class, () -> Removals.remove(aside, proof));

        assertTrue(Files.exists(aside.resolve("PG_VERSION")));
        assertFalse(Files.exists(aside.resolve("global/pg_control")));
    }
}
