package io.matriarch.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Temporary directories in memory, for tests whose servers would otherwise wait for the disk. */
public final class Memory {

    private static final Path SHARED = Path.of("/dev/shm");
    /** Enough for several clusters, and for the doctor to find no lack of space. */
    private static final long ROOM = 6L << 30;
    private static final Set<String> PACKAGES = Set.of("io.matriarch.process", "io.matriarch.beside");

    private Memory() {
    }

    /** Checks whether the directories of a test class belong in memory, and this machine has a place for them. */
    public static boolean suits(Class<?> test) throws IOException {
        boolean runsAgents = PACKAGES.contains(test.getPackageName()) && test.getSimpleName().endsWith("IT");
        return runsAgents && !test.isAnnotationPresent(OnDisk.class) && hasRoom() && runsPrograms();
    }

    /** The name is short, because the paths of sockets are limited. */
    public static Path createDirectory() throws IOException {
        return Files.createTempDirectory(SHARED, "it");
    }

    private static boolean hasRoom() throws IOException {
        return Files.isWritable(SHARED) && Files.getFileStore(SHARED).getUsableSpace() >= ROOM;
    }

    /** Tests write scripts, which a mount with {@code noexec} refuses to run. */
    private static boolean runsPrograms() throws IOException {
        Path probe = Files.createTempFile(SHARED, "matriarch-probe", "");
        try {
            Files.setPosixFilePermissions(probe, PosixFilePermissions.fromString("rwx------"));
            return Files.isExecutable(probe);
        } finally {
            Files.delete(probe);
        }
    }
}
