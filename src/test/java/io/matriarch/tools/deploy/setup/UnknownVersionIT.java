package io.matriarch.tools.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.FakeWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code setup} needs consent for a major version of PostgreSQL that the agent does not know. */
class UnknownVersionIT {
    private final FakeWorld world = new FakeWorld();

    @TempDir
    private Path directory;

    private int setup(String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("setup", "--force", "--dir", directory.resolve("made").toString(), "--node", "a=127.0.0.1"));
        arguments.addAll(List.of(options));
        return world.run("", arguments.toArray(String[]::new));
    }

    private void assertRefused(String... options) {
        assertEquals(1, setup(options), world::err);
        assertTrue(world.err().contains("WAL of 99") && world.err().contains("--allow-unknown-version"), world::err);
        assertTrue(Files.notExists(directory.resolve("made")));
    }

    @Test
    void theOptionTurnsTheRefusalIntoAWarning() {
        assertRefused("--bin-dir", "/usr/pgsql-99/bin");
        assertEquals(0, setup("--bin-dir", "/usr/pgsql-99/bin", "--allow-unknown-version"), world::err);
        assertTrue(world.out().contains("WAL of 99"), world::out);
    }

    @Test
    void binariesInAnUnversionedDirectoryAreAsked() throws IOException {
        for (String name : List.of("postgres", "pg_ctl", "initdb", "pg_basebackup", "pg_rewind", "pg_controldata")) {
            Path program = Files.writeString(directory.resolve(name), "#!/bin/sh\necho '(PostgreSQL) 99beta1'\n");
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        assertRefused("--bin-dir", directory.toString());
    }

    @Test
    void anAdoptionGoesByTheVersionOfTheData() throws IOException {
        Files.writeString(directory.resolve("PG_VERSION"), "99\n");
        assertRefused("--adopt", directory.toString(), "--plan");
    }
}
