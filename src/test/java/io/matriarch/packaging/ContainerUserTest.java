package io.matriarch.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.deploy.hosts.HostShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher's part for the container image in a shell, with a directory in place of /tmp. */
class ContainerUserTest {

    @TempDir
    Path directory;

    @Test
    void aHighUidIsNamedPostgres() throws IOException {
        assertEquals("started", launch(12345, false, "agent"));
        assertTrue(Files.readString(directory.resolve("users/passwd")).startsWith("postgres:x:12345:"));
    }

    @Test
    void aLowUidIsLeftAlone() throws IOException {
        assertEquals("started", launch(26, true, "agent"));
        assertEquals("started", launch(26, false, "witness"));
        assertTrue(launch(26, false, "agent").matches("matriarch: UID 26 has no name.*\nstarted"));
        assertFalse(Files.exists(directory.resolve("users")));
    }

    @Test
    void onlyAnAgentWithoutANameMissesAWritableTmp() throws IOException {
        Files.createFile(directory.resolve("users"));
        assertEquals("started", launch(12345, true, "agent"));
        assertEquals("started", launch(12345, false, "list"));
        assertTrue(launch(12345, false, "agent").matches("matriarch: UID 12345 has no name.*/tmp.*\nstarted"));
    }

    private String launch(int uid, boolean isInPasswd, String command) throws IOException {
        String script = Files.readString(Path.of("packaging/container/container-user"));
        return HostShell.local("""
                (set -eu; set -- %s
                die() { echo "$*"; exit 0; }
                id() { if [ "$1" = -un ]; then %s || test -e /tmp/.extrausers/passwd; else echo %d; fi; }
                %s
                echo started) 2>&1
                """.formatted(command, isInPasswd, uid, script).replace("/tmp/.extrausers", directory + "/users"))
                .strip();
    }
}
