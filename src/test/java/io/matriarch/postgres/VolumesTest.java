package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A volume is simulated by a directory that is renamed, and an entry in the table of mounts. */
class VolumesTest {

    private final Set<Path> mounted = new TreeSet<>();
    private Path root;
    private Path data;
    private VolumeSurvey survey;

    @BeforeEach
    void recordAMemberOnFourVolumes(@TempDir Path temporary) throws IOException {
        root = temporary.toRealPath();
        for (String name : List.of("data/main/global", "data/main/pg_tblspc", "wal/main", "space/main", "raft/log")) {
            Files.createDirectories(root.resolve(name));
            mounted.add(root.resolve(Path.of(name).getName(0)));
        }
        data = Files.createSymbolicLink(root.resolve("link"), Path.of("data")).resolve("main");
        Files.createFile(data.resolve("global/pg_control"));
        Files.writeString(data.resolve("PG_VERSION"), "18\n");
        Files.createSymbolicLink(data.resolve("pg_wal"), Path.of("../../wal/main"));
        Files.createSymbolicLink(data.resolve("pg_tblspc/7"), root.resolve("space/main"));
        Files.createFile(root.resolve("wal/main/old"));
        survey = survey(() -> Set.copyOf(mounted));
        survey.record();
    }

    private VolumeSurvey survey(VolumeSurvey.Table table) {
        return new VolumeSurvey(data, Optional.of(root.resolve("raft/log")),
                List.of(root.resolve("raft/log/volumes"), root.resolve("record")), table);
    }

    private void empty(String name) throws IOException {
        Files.move(root.resolve(name), root.resolve(name + ".away"));
        Files.createDirectory(root.resolve(name));
    }

    private void unmount(String name) throws IOException {
        empty(name);
        mounted.remove(root.resolve(name));
    }

    private List<String> missing() {
        return survey.absent().stream().flatMap(absent -> absent.unmounted().stream())
                .map(path -> root.relativize(Path.of(path)).toString()).toList();
    }

    @Test
    void eachVolumeIsAwaitedUntilItReturns() throws IOException {
        for (String name : List.of("data", "wal", "space", "raft")) {
            unmount(name);
            survey.record();
            assertEquals(List.of(name), missing());
            Files.delete(root.resolve(name));
            mounted.add(Files.move(root.resolve(name + ".away"), root.resolve(name)));
            assertEquals(Optional.empty(), survey.absent());
        }
    }

    @Test
    void anOldCopyBelowTheMountPointIsNotUsed() {
        mounted.remove(root.resolve("data"));
        assertEquals(List.of("data"), missing());
    }

    @Test
    void anEmptiedVolumeIsClonedWithTheRecordedLayout() throws IOException {
        empty("data");
        survey.record();
        assertEquals(Optional.empty(), survey.absent());
        survey.passOnWalLocation();
        Files.delete(root.resolve("wal/main/old"));
        assertEquals(Optional.of("--waldir=" + root.resolve("wal/main")),
                new WalLocation(new DataDirectory(data)).option(List.of()));
        unmount("space");
        assertEquals(List.of("space"), missing());
    }

    @Test
    void deletingTheNamedFileEndsTheWait() throws IOException {
        unmount("data");
        Files.delete(Path.of(survey.absent().orElseThrow().record().orElseThrow()));
        survey.record();
        assertEquals(Optional.empty(), survey.absent());
    }

    @Test
    void theVolumeOfADroppedTablespaceIsNotAwaited() throws IOException {
        Files.delete(data.resolve("pg_tblspc/7"));
        unmount("space");
        assertEquals(Optional.empty(), survey.absent());
    }

    @Test
    void aDamagedRecordIsNotTakenForAMissingOne() throws IOException {
        Files.writeString(root.resolve("record"), "matri");
        assertEquals(Optional.of(root.resolve("record").toString()), survey.absent().orElseThrow().record());
    }

    @Test
    void aDiskThatHangsDoesNotBlockTheCaller() {
        Semaphore disk = new Semaphore(0);
        try (Volumes volumes = new Volumes(survey(() -> {
            disk.acquireUninterruptibly();
            return mounted;
        }), Duration.ZERO)) {
            assertTrue(volumes.absent(Duration.ZERO).orElseThrow().unreadable().isPresent());
            disk.release(2);
            assertEquals(Optional.empty(), volumes.absent(Duration.ofMinutes(1)));
        }
    }

    @Test
    void onlyMountsThatShowAVolumeCount() {
        assertEquals(Set.of(Path.of("/my disk"), Path.of("/bound"), Path.of("/over")), Mounts.volumes("""
                2 1 8:1 / / rw - ext4 /dev/sda1 rw
                3 2 8:2 / /my\\040disk rw - xfs /dev/sda2 rw
                4 2 8:1 /srv/x /bound rw - ext4 /dev/sda1 rw
                5 2 8:1 /var/lib/matriarch /var/lib/matriarch rw - ext4 /dev/sda1 rw
                6 2 0:40 / /auto rw - autofs systemd-1 rw
                7 2 8:3 / /over/hidden rw - xfs /dev/sda3 rw
                8 2 8:4 / /over rw - xfs /dev/sda4 rw
                """));
    }

    @Test
    void theRecordKeepsItsFormat() throws IOException {
        VolumeRecord record = new VolumeRecord(Path.of("/srv/data/main"), Optional.of(Path.of("/srv/wal disk/main")),
                List.of(Path.of("/srv/a\\b\nc")), Set.of(Path.of("/srv/data"), Path.of("/srv/wal disk")));
        try (var in = VolumesTest.class.getResourceAsStream("/golden/volumes-v1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(golden, record.text());
            assertEquals(Optional.of(record), VolumeRecord.parse(golden + "later /addition\n"));
        }
    }

    @Test
    void aWalDirectoryThatIsNotEmptyIsReportedUntilItCanBeUsed() throws IOException {
        WalLocation location = new WalLocation(new DataDirectory(data));
        location.note();
        assertEquals(root.resolve("wal/main") + "\n", Files.readString(root.resolve("data/main.waldir")));
        Path old = root.resolve("wal/main/old");
        Files.delete(data.resolve("pg_wal"));
        Files.createFile(Files.createDirectory(data.resolve("pg_wal")).resolve("new"));
        location.restore(false);
        location.note();
        assertTrue(WalLocation.problem(data).orElseThrow().note().isPresent());

        Files.move(old, Files.createDirectory(root.resolve("wal/main/.incoming")).resolve("of-a-killed-copy"));
        location.restore(true);
        assertEquals(root.resolve("wal/main/new"), data.resolve("pg_wal/new").toRealPath());
        assertEquals(Optional.empty(), WalLocation.problem(data));
    }

    @Test
    void aCloneWritesNoWalBelowABareMountPoint() throws IOException {
        WalLocation location = new WalLocation(new DataDirectory(data));
        location.note();
        unmount("wal");
        location.note();
        Files.delete(data.resolve("pg_wal"));
        Files.createDirectory(data.resolve("pg_wal"));
        location.restore(true);
        assertEquals(List.of(), DataDirectory.entries(root.resolve("wal")));
        Files.createDirectory(root.resolve("wal/main"));
        assertEquals(Optional.empty(), location.option(List.of()));
    }

    @Test
    void aWalThatTheOperatorHasMovedBackStaysThere() throws IOException {
        WalLocation location = new WalLocation(new DataDirectory(data));
        location.note();
        Files.delete(data.resolve("pg_wal"));
        Files.createDirectory(data.resolve("pg_wal"));
        location.note();
        assertEquals(Optional.empty(), location.wanted());
    }
}
