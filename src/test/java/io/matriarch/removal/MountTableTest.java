package io.matriarch.removal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which mount points keep a directory from being removed. */
class MountTableTest {
    private static final MountTable TABLE = new MountTable("/\n/srv/main/pg\\040wal\n/srv/main2\n");

    @Test
    void aVolumeIsFoundAtAndBelowADirectoryButNotInANeighborWithALongerName() {
        assertEquals(List.of("/srv/main/pg wal"), TABLE.within(Path.of("/srv/main")));
        assertEquals(List.of("/srv/main2"), TABLE.within(Path.of("/srv/main2")));
        assertEquals(TABLE.points(), TABLE.within(Path.of("/")));
    }

    @Test
    void onlyTheDirectoryItselfIsAMountPoint() {
        assertTrue(TABLE.isMountPoint(Path.of("/srv/main/pg wal")));
        assertFalse(TABLE.isMountPoint(Path.of("/srv/main")));
    }

    @Test
    void theTableOfTheKernelHasTheRootAndProc() throws IOException {
        assertTrue(MountTable.read().points().containsAll(List.of("/", "/proc")));
    }
}
