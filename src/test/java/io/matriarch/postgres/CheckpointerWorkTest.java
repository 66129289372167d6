package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What counts as progress of a checkpointer, on an imitation of its directory in {@code /proc}. */
class CheckpointerWorkTest {

    @TempDir
    Path process;

    private CheckpointerWork work;

    @BeforeEach
    void begin() throws IOException {
        Files.createDirectory(process.resolve("fd"));
        Files.writeString(process.resolve("io"), "rchar: 0\nwchar: 100\n");
        state('D');
        opens(7, "base/5/100");
        work = new CheckpointerWork(process);
    }

    private void state(char state) throws IOException {
        Files.writeString(process.resolve("stat"), "42 (postgres) " + state + " 41 42\n");
    }

    private void opens(int descriptor, String file) throws IOException {
        Path link = process.resolve("fd/" + descriptor);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of("/data", file));
    }

    private void calls(String call) throws IOException {
        Files.writeString(process.resolve("syscall"), call + "\n");
    }

    @Test
    void theSyncOfAnotherFileIsProgress() throws IOException {
        work.hasAdvanced();
        opens(7, "base/5/101");
        assertTrue(work.hasAdvanced());
        assertFalse(work.hasAdvanced());
    }

    @Test
    void theSyncOfAnotherFileThatWasOpenAlreadyIsProgress() throws IOException {
        opens(8, "base/5/101");
        calls("74 0x7 0x0");
        work.hasAdvanced();
        calls("74 0x8 0x0");
        assertTrue(work.hasAdvanced());
    }

    @Test
    void aCallThatHangsIsNoProgressEvenIfTheKernelWakesIt() throws IOException {
        calls("74 0x7 0x0");
        assertFalse(work.hasAdvanced());
        calls("running");
        assertFalse(work.hasAdvanced());
        state('R');
        assertFalse(work.hasAdvanced());
        state('D');
        calls("74 0x7 0x0");
        assertFalse(work.hasAdvanced());
    }

    @Test
    void aWaitForAnythingButTheDiskIsNoProgress() throws IOException {
        work.hasAdvanced();
        state('S');
        calls("230 0x0 0x1");
        opens(8, "postgresql.conf");
        assertFalse(work.hasAdvanced());
    }

    @Test
    void aWrittenPageIsProgress() throws IOException {
        Files.writeString(process.resolve("io"), "rchar: 0\nwchar: 8291\n");
        assertFalse(work.hasAdvanced());
        Files.writeString(process.resolve("io"), "rchar: 0\nwchar: 8292\n");
        assertTrue(work.hasAdvanced());
    }
}
