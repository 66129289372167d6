package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.harness.Releases;
import io.matriarch.postgres.ArchiveBacklog.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files that a released version kept beside its data directory and on its WAL volume are read.
 * {@code released/record-side-files} and {@code released/record} recorded them.
 */
@ParameterizedClass
@MethodSource("io.matriarch.harness.Releases#withIdentities")
class ReleasedSideFilesTest {

    private static final String RECORDED_AT = "/tmp/matriarch-released-backlog";
    private static final int BYTES = 1024;
    private static final List<String> SEGMENTS =
            IntStream.rangeClosed(1, 4).mapToObj(number -> String.format("%08X%016X", 1, number)).toList();

    private final String release;
    @TempDir
    private Path root;

    ReleasedSideFilesTest(String release) {
        this.release = release;
    }

    @ParameterizedTest
    @ValueSource(strings = {"beside", "inside"})
    void theBacklogOnAWalVolumeHasEverySegmentAndKeepsItsPins(String layout) throws Exception {
        DataDirectory data = unpack(layout);
        ArchiveBacklog backlog = new ArchiveBacklog(data, "7001", BYTES, BYTES);
        assertEquals(SEGMENTS, backlog.names(State.WAITING));
        for (String name : SEGMENTS) {
            Path original = data.path().resolve("pg_wal").resolve(name);
            assertEquals(-1, Files.mismatch(original, backlog.file(name, State.WAITING)), name);
        }
        PinnedSegments pins = new PinnedSegments(data);
        pins.removeUnused();
        assertEquals(SEGMENTS.subList(1, 3), pins.names());
        for (String name : pins.names()) {
            assertTrue(pins.isLinked(name) && pins.isShared(name), name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"beside", "inside"})
    void theBacklogIsFoundAfterACloneHasPutTheWalElsewhere(String layout) throws Exception {
        DataDirectory data = unpack(layout);
        Files.delete(data.path().resolve("pg_wal"));
        Files.createDirectory(data.path().resolve("pg_wal"));
        assertEquals(SEGMENTS, new ArchiveBacklog(data, "7001", BYTES, BYTES).names(State.WAITING));
    }

    @Test
    void theCachedConfigurationCountsAsTheMembersOwn() throws Exception {
        Releases.unpack(release + ".tar.xz", root);
        DataDirectory data = new DataDirectory(root.resolve("data"));
        Map<String, Object> own = new OwnConfig(data, "main", new HostPort("127.0.0.1", 7464), Map.of()).read();
        assertEquals(Map.of("site_b", Map.of("type", "physical")), own.get("slots"));
    }

    private DataDirectory unpack(String layout) throws IOException, InterruptedException {
        Releases.unpack(release + "-backlog.tar.xz", root);
        Path note = root.resolve(layout).resolve("data.unarchived/7001/directories");
        Files.writeString(note, Files.readString(note).replace(RECORDED_AT, root.toRealPath().toString()));
        return new DataDirectory(root.resolve(layout).resolve("data"));
    }
}
