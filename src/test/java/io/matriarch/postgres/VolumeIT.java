package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.VolumeState;
import io.matriarch.harness.LoopVolume;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary on a small file system of its own, which is filled or frozen. */
@Needs(Program.POSTGRES)
class VolumeIT {

    private LoopVolume volume;
    private TestMember primary;

    @BeforeEach
    void start(@TempDir Path temp) throws IOException {
        TestMember.giveToPostgres(temp);
        volume = LoopVolume.mount(temp.resolve("a"), 256);
        primary = TestMember.again("a", temp);
        primary.mustRun(new Operation.Bootstrap(Optional.empty()));
        await(VolumeState.WRITABLE);
    }

    @AfterEach
    void stop() throws IOException {
        if (volume != null) {
            try (LoopVolume mounted = volume) {
                mounted.thaw();
                primary.close();
            }
        }
    }

    private PostgresStatus await(VolumeState state) {
        return primary.awaitStatus("the volume is " + state, status -> status.vitals().volume() == state);
    }

    @Test
    void aFullVolumeIsObservedUntilThereIsSpaceAgain() throws IOException {
        volume.fillUpTo(512 << 10);
        assertTrue(await(VolumeState.FULL).isRunningPrimary());
        volume.free();
        await(VolumeState.WRITABLE);
    }

    @Test
    void aFrozenVolumeIsObservedUntilItThawsAndLeavesNoFile() throws IOException {
        volume.freeze();
        assertTrue(await(VolumeState.HANGING).alive());
        try (Stream<Path> files = Files.list(primary.config.dataDir())) {
            assertEquals(List.of(), files.filter(file -> file.getFileName().toString().contains("probe")).toList());
        }
        volume.thaw();
        await(VolumeState.WRITABLE);
    }
}
