package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LoopVolume;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator has mounted a volume on or in the private directory of an operation. Needs root, but no server. */
class MountedScratchIT {

    @ParameterizedTest
    @ValueSource(strings = {"main.restore", "main.restore/wal", "main.restore/wal/volume"})
    void theFilesOfTheVolumeStay(String place, @TempDir Path temp) throws IOException {
        LoopVolume.assumeAvailable();
        DataDirectory live = new DataDirectory(FakeData.write(temp.toRealPath().resolve("main"), 1, 1, "rows"));
        Path point = Files.createDirectories(temp.resolve(place));
        Shell.must(List.of("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", point.toString()));
        try {
            Path file = Files.createFile(point.resolve("needed"));

            IOException refusal = assertThrows(IOException.class,
                    () -> LinkedPlaces.removeScratch(live, live.sibling("restore")));

            assertTrue(Files.exists(file));
            assertTrue(refusal.getMessage().contains("a volume is mounted"), refusal::getMessage);
        } finally {
            Shell.must(List.of("umount", point.toString()));
        }
    }
}
