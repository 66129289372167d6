package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTrimTest {

    private static final long MIB = 1 << 20;

    @TempDir
    Path logs;

    @Test
    void nothingIsCutWhileAsMuchStaysFreeAfterTheSourcesLogs() throws IOException {
        log("old", 10);
        log("new", 20);
        LogTrim.cut(logs, 80 * MIB, 50 * MIB, LogTrim.Copy.REWIND);
        assertEquals(Map.of("old", 10L, "new", 20L), megabytes());
    }

    @Test
    void theNewestFilesStayAndALargeOneKeepsItsEnd() throws IOException {
        log("oldest", 5);
        log("older", 5);
        log("old", 30);
        log("new", 14);
        LogTrim.cut(logs, 24 * MIB, 30 * MIB, LogTrim.Copy.REWIND);
        assertEquals(Map.of("new", 14L, "old", 5L, "older", 5L), megabytes());
    }

    @Test
    void aFullVolumeKeepsTheLastLines() throws IOException {
        log("only", 3);
        assertTrue(LogTrim.cut(logs, 0, MIB, LogTrim.Copy.REWIND));
        assertEquals(Map.of("only", 3L), megabytes());
    }

    @Test
    void nothingIsCutForLogsThatWouldNotFitAnyway() throws IOException {
        log("only", 30);
        assertFalse(LogTrim.cut(logs, 10 * MIB, 50 * MIB, LogTrim.Copy.REWIND));
        assertEquals(Map.of("only", 30L), megabytes());
    }

    @Test
    void aCloneCutsTheLogsEvenIfOnlyTheRemovalOfTheDataMakesRoom() throws IOException {
        log("only", 40);
        assertTrue(LogTrim.cut(logs, 0, 38 * MIB, LogTrim.Copy.CLONE));
        assertEquals(Map.of("only", 2L), megabytes());
    }

    @Test
    void logsBehindALinkAreNeitherCutNorCountedAsSpace(@TempDir Path data) throws IOException {
        log("only", 30);
        Path link = Files.createSymbolicLink(data.resolve("log"), logs);
        assertTrue(LogTrim.cut(link, 50 * MIB, 40 * MIB, LogTrim.Copy.REWIND));
        assertFalse(LogTrim.cut(link, 50 * MIB, 48 * MIB, LogTrim.Copy.REWIND));
        assertEquals(Map.of("only", 30L), megabytes());
    }

    /** Each file is newer than the one before. */
    private void log(String name, long megabytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(logs.resolve(name).toFile(), "rw")) {
            file.setLength(megabytes * MIB);
        }
        Files.setLastModifiedTime(logs.resolve(name), FileTime.fromMillis(1000L * megabytes().size()));
    }

    private Map<String, Long> megabytes() throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        for (Path file : DataDirectory.entries(logs)) {
            sizes.put(file.getFileName().toString(), Files.size(file) / MIB);
        }
        return sizes;
    }
}
