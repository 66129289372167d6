package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tablespaces and a WAL directory elsewhere, as files: what is renamed with a data directory, and what is removed with it. */
class OuterDirectoriesTest {

    @TempDir
    Path directory;

    private DataDirectory data;

    @BeforeEach
    void cluster() throws IOException {
        data = new DataDirectory(directory.resolve("data"));
        make("data", "first");
    }

    /** A data directory whose links lead to the places {@code ts} and {@code wal}, which hold a file of this name. */
    private void make(String name, String content) throws IOException {
        Path made = FakeData.write(directory.resolve(name), 1, 1, content);
        Files.createSymbolicLink(made.resolve("pg_tblspc/16384"), fill("ts", content));
        Files.createSymbolicLink(made.resolve("pg_wal"), fill("wal", content));
    }

    private Path fill(String place, String content) throws IOException {
        Path made = Files.createDirectories(directory.resolve(place));
        Files.writeString(made.resolve(content), content);
        return made;
    }

    private List<String> in(String name) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve(name))) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void theyGoWithTheDataDirectoryAndLeaveTheirPlacesEmpty() throws IOException {
        data.asides().moveAside();
        assertEquals(List.of("data.aside-1", "ts", "ts.aside-1", "wal", "wal.aside-1"), in("."));
        assertEquals(List.of(), in("ts"));
        assertEquals(List.of("first"), in("data.aside-1/pg_tblspc/16384"));
        assertEquals(List.of("first"), in("data.aside-1/pg_wal"));
        make("data", "second");
        data.marks().markFounding();
        data.asides().moveToFailed();
        make("data", "third");
        data.marks().markFounding();
        data.asides().moveToFailed();
        assertEquals(List.of("third"), in("data.failed/pg_wal"));
        make("data", "fourth");
        data.asides().moveAside();
        make("data", "fifth");
        data.asides().prune();
        assertEquals(List.of("data", "data.aside-2", "data.failed", "ts", "ts.aside-2", "ts.failed", "wal", "wal.aside-2", "wal.failed"), in("."));
        assertEquals(List.of("fifth"), in("data/pg_tblspc/16384"));
    }

    @ParameterizedTest(name = "after {0} steps")
    @ValueSource(ints = {0, 1, 2})
    void whatWasCutOffIsFinishedBeforeTheNextCopy(int steps) throws IOException {
        Files.move(directory.resolve("data"), directory.resolve("data.aside-3"));
        if (steps > 0) {
            Files.move(directory.resolve("ts"), directory.resolve("ts.aside-3"));
        }
        if (steps > 1) {
            Files.createDirectory(directory.resolve("ts"));
        }
        data.staging().prepare();
        assertEquals(List.of("data.aside-3", "data.copying-mounts", "ts", "ts.aside-3", "wal", "wal.aside-3"), in("."));
        assertEquals(List.of(), in("ts"));
        assertEquals(List.of("first"), in("data.aside-3/pg_tblspc/16384"));
        assertEquals(List.of("first"), in("data.aside-3/pg_wal"));
    }

    @Test
    void whatALiveDirectoryUsesStays() throws IOException {
        data.asides().moveAside();
        make("data", "second");
        data.asides().moveAside();
        Files.move(directory.resolve("data.aside-1"), directory.resolve("data")); // put back by hand, with its links
        make("data.aside-3", "third");
        Files.delete(directory.resolve("data.aside-2/pg_wal"));
        Files.createSymbolicLink(directory.resolve("data.aside-2/pg_wal"), directory.resolve("wal.aside-1"));
        data.asides().prune();
        assertFalse(Files.exists(directory.resolve("data.aside-2")));
        assertEquals(List.of("first"), in("data/pg_wal"));
        assertEquals(List.of("first"), in("data/pg_tblspc/16384"));
        data.asides().moveAside();
        assertEquals(List.of("first"), in("data.aside-4/pg_wal"));
    }

    @Test
    void onlyWhatACopyHasFilledIsEmptied() throws IOException {
        data.asides().moveAside();
        fill("mine", "precious");
        data.staging().prepare();
        data.outer().expect(List.of(directory.resolve("ts"), directory.resolve("mine"), directory.resolve("new")));
        fill("ts", "half");
        fill("new", "half");
        data.staging().clear();
        assertEquals(List.of("data.aside-1", "mine", "new", "ts", "ts.aside-1", "wal", "wal.aside-1"), in("."));
        assertEquals(List.of("precious"), in("mine"));
        assertEquals(List.of(), in("ts"));
        assertEquals(List.of(), in("new"));
        fill("ts", "whole");
        data.staging().prepare();
        assertEquals(List.of("whole"), in("ts"), "known to be ours no more");
    }

    @Test
    void aTablespaceThatReplayHasLinkedIsNotEmptied() throws IOException {
        data.asides().moveAside();
        data.staging().prepare();
        Files.createDirectory(directory.resolve("data.staging.pgbackrest"));
        data.outer().expect(List.of(directory.resolve("ts")));
        Path copy = FakeData.write(data.staging().path(), 1, 1, "half");
        Files.createSymbolicLink(copy.resolve("pg_tblspc/16384"), fill("ts", "half"));
        Files.createSymbolicLink(copy.resolve("pg_tblspc/16385"), fill("foreign", "precious"));
        data.staging().clear();
        assertEquals(List.of("precious"), in("foreign"));
        assertEquals(List.of(), in("ts"));
        assertFalse(Files.exists(copy));
    }

    @Test
    void whatCannotBeRenamedIsToldBefore() throws IOException {
        Files.delete(directory.resolve("data/pg_wal"));
        Files.createSymbolicLink(directory.resolve("data/pg_wal"), Path.of("/proc"));
        assertEquals(Optional.empty(), data.asides().obstacle(List.of("--waldir=/elsewhere")),
                "the copy does not need it");
        String told = data.asides().obstacle(List.of("--waldir=/proc")).orElseThrow();
        assertTrue(told.startsWith("/proc, which ") && told.contains("it is a mount point. Stop the agent"), told);
        Files.delete(directory.resolve("data/pg_wal"));
        assertEquals(Optional.empty(), data.asides().obstacle(List.of()));
        Files.createSymbolicLink(directory.resolve("data/pg_tblspc/16385"), Path.of("/proc"));
        assertTrue(data.asides().obstacle(List.of()).isPresent());
    }

    @Test
    void aDataDirectoryBehindALinkIsMadeAnewWhereItWas() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), directory.resolve("data"));
        DataDirectory linked = new DataDirectory(directory.resolve("link"));
        assertEquals("data.aside-1", linked.asides().moveAside().getFileName().toString());
        linked.staging().prepare();
        make("data.staging", "second");
        linked.staging().adopt();
        assertEquals("second", Files.readString(directory.resolve("link/" + FakeData.TABLE)));
    }

    @Test
    void aCopyHasItsTablespacesWhereTheOptionsSay() {
        assertEquals(List.of(Path.of("/b"), Path.of("/c"), Path.of("/e=f")), BaseBackup.mapped(List.of(Path.of("/a"), Path.of("/c"), Path.of("/d=")),
                List.of("--checkpoint=fast", "--tablespace-mapping=/a=/b", "--tablespace-mapping=/d\\==/e\\=f")));
    }
}
