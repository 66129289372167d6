package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.postgres.copy.CopyDirectory;
import io.matriarch.removal.Proof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Removals next to a data directory that has unusual links. */
class DataLinksTest {
    private Path volume;
    private DataDirectory live;
    private CopyDirectory copy;

    @BeforeEach
    void member(@TempDir Path temp) throws IOException {
        volume = temp.toRealPath();
        live = new DataDirectory(data("main"));
        copy = new CopyDirectory(live, live.sibling("restore"));
    }

    private Path data(String name) throws IOException {
        return FakeData.write(volume.resolve(name), 42, 1, "rows");
    }

    private Path fileIn(String directory) throws IOException {
        return Files.createFile(Files.createDirectories(volume.resolve(directory)).resolve("needed"));
    }

    private static Proof ordered() throws IOException {
        return Proof.of(Proof.Kind.ORDERED, "it was ordered", () -> { });
    }

    @Test
    void aRelativeLinkCountsFromItsRealDirectory() throws IOException {
        Path alias = Files.createSymbolicLink(volume.resolve("alias"), data("disk/data"));
        Files.createSymbolicLink(alias.resolve("pg_wal"), Path.of("../wal"));
        assertEquals(volume.resolve("disk/wal"), OuterDirectories.end(alias.resolve("pg_wal")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "main.kept-r1"})
    void theEndOfARestoreLeavesWalInItsDirectory(String user) throws IOException {
        Path needed = fileIn("main.restore/wal");
        fileIn("main.restore/settings");
        Files.createSymbolicLink(data(user).resolve("pg_wal"), needed.getParent());
        copy.remove();
        assertEquals(List.of(needed.getParent(), needed), DataDirectory.below(copy.home()));
    }

    @Test
    void keptDataTakesNothingOfTheLiveDataWithIt() throws IOException {
        Path needed = fileIn("main/wal");
        Path kept = data("main.kept-r1");
        Files.createSymbolicLink(kept.resolve("pg_wal"), needed.getParent());
        Files.createSymbolicLink(live.path().resolve("pg_wal"), needed.getParent());
        copy.removeData(kept, ordered());
        assertTrue(Files.exists(needed) && Files.notExists(kept));
    }

    @Test
    void aRelativeLinkThatAnOlderVersionHasMovedEmptiesNoStrangersDirectory() throws IOException {
        Path needed = fileIn("wal");
        Files.createSymbolicLink(data("main.restore/data").resolve("pg_wal"), Path.of("../../wal"));
        copy.remove();
        assertTrue(Files.exists(needed) && Files.notExists(copy.home()));
    }

    @Test
    void oldDataStaysWhileAnyLinkOfTheLiveDataPassesThroughIt() throws IOException {
        Path aside = data("main.aside-1");
        Path hop = Files.createSymbolicLink(aside.resolve("server.key"), fileIn("keys"));
        Files.createSymbolicLink(live.path().resolve("server.key"), hop);
        Proof proof = ordered();
        assertThrows(IOException.class, () -> new OldData(live, aside).remove(List.of(), proof));
        assertTrue(Files.exists(live.path().resolve("server.key")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"main.restore/wal", "main.restore"})
    void aLinkThatTheLiveWalPassesThroughStays(String name) throws IOException {
        Path hop = volume.resolve(name);
        Files.createDirectories(hop.getParent());
        Files.createSymbolicLink(hop, fileIn("wal").getParent());
        Files.createSymbolicLink(live.path().resolve("pg_wal"), hop);
        copy.remove();
        assertTrue(Files.exists(live.path().resolve("pg_wal/needed")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renamedDataKeepsTheWalWithinIt(boolean hasFailed) throws IOException {
        fileIn("main/wal");
        Files.createSymbolicLink(live.path().resolve("pg_wal"), Path.of("../main/wal"));
        live.marks().markFounding();
        Path moved = hasFailed ? live.asides().moveToFailed() : live.asides().moveAside();
        assertTrue(Files.exists(moved.resolve("pg_wal/needed")));
    }

    @ParameterizedTest
    @CsvSource({"main, server.key, false", "main.kept-r1, pg_tblspc/16384, true", "main.kept-r1, pg_wal, false"})
    void oneLinkOfAnyKindKeepsItsTargetAmongTheWorkingFiles(String user, String link, boolean hasTablespaces)
            throws IOException {
        Path needed = fileIn("main.restore/linked");
        Path data = data(user);
        if (!hasTablespaces) {
            Files.delete(data.resolve("pg_tblspc"));
        }
        Files.createSymbolicLink(data.resolve(link), needed.getParent());
        copy.remove();
        assertTrue(Files.exists(needed));
    }
}
