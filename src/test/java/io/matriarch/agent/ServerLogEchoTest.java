package io.matriarch.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogEchoTest {

    private final List<Path> files = new ArrayList<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ServerLogEcho echo = new ServerLogEcho(() -> List.copyOf(files), output);
    private Path log;

    @BeforeEach
    void logOfAnEarlierContainer(@TempDir Path directory) throws IOException {
        log = Files.writeString(directory.resolve("main-postgres.log"), "earlier\n");
        files.add(log);
        echo.skipEarlierLines();
    }

    private String copiedAfter(Path file, String text) throws IOException {
        Files.writeString(file, text, CREATE, APPEND);
        output.reset();
        echo.copyNewLines();
        return output.toString(UTF_8);
    }

    @Test
    void itCopiesEachNewLineOnceAndWhole() throws IOException {
        assertEquals("größer\n", copiedAfter(log, "größer\nha"));
        assertEquals("", copiedAfter(log, "l"));
        assertEquals("half\n", copiedAfter(log, "f\n"));
        String many = "a line\n".repeat(30_000) + "x ".repeat(100_000) + "\n";
        assertEquals(many, copiedAfter(log, many));
    }

    @Test
    void itFindsWhatWasRotatedAwayBeforeItLooked() throws IOException {
        Files.writeString(log.resolveSibling("main-postgres.log.1"), "earlier\nmoved\n");
        Files.writeString(log, "");
        assertEquals("moved\nnew\n", copiedAfter(log, "new\n"));
    }

    @Test
    void itFollowsTheCollectorToItsNextFile() throws IOException {
        Path monday = log.resolveSibling("monday.log");
        files.add(monday);
        assertEquals("first\n", copiedAfter(monday, "first\n"));
        Files.writeString(monday, "last\n", APPEND);
        files.set(1, log.resolveSibling("tuesday.log"));
        assertEquals("last\nnext\n", copiedAfter(files.get(1), "next\n"));
    }

    @Test
    void itRepeatsOnlyTheEndOfAFileThatTheCollectorOpensAgain() throws IOException {
        files.add(log.resolveSibling("monday.log"));
        assertEquals(1 << 20, copiedAfter(files.get(1), "a line.\n".repeat(1 << 18)).length());
    }

    @Test
    void itMasksAPassword() throws IOException {
        String copied = copiedAfter(log, "parameter changed to \"host=a password=hunter2\"\n");
        assertTrue(copied.contains("host=a") && !copied.contains("hunter2"), copied);
    }

    @Test
    void aReaderThatHangsDoesNotKeepTheAgentFromEnding() {
        CompletableFuture<Void> writing = new CompletableFuture<>();
        CompletableFuture<Void> read = new CompletableFuture<>();
        CompletableFuture<Void> skipped = new CompletableFuture<>();
        ServerLogEcho blocked = new ServerLogEcho(() -> skipped.complete(null) ? List.of() : files, new OutputStream() {
            @Override
            public void write(int b) {
                writing.complete(null);
                read.join();
            }
        });
        blocked.start();
        writing.join();
        blocked.close();
        assertTrue(read.complete(null));
    }

    @Test
    void onlyAContainerGetsTheCopy() {
        assertFalse(ServerLogEcho.isInContainer(Map.of()));
        assertTrue(ServerLogEcho.isInContainer(Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1")));
    }
}
