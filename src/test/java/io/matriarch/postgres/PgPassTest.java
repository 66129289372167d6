package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.Credentials;
import io.matriarch.config.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The password file of libpq. */
class PgPassTest {

    @TempDir
    Path directory;

    @Test
    void passwordsAreEscaped() {
        Credentials a = new Credentials("u:1", Optional.of(new Secret("p\\w:d")), Map.of());
        Credentials b = new Credentials("u2", Optional.empty(), Map.of());
        assertEquals("::1".replace(":", "\\:") + ":5432:*:u\\:1:p\\\\w\\:d\n", PgPass.content("::1", 5432, List.of(a, b, a)));
        assertEquals("", PgPass.content("h", 1, List.of(b)));
    }

    @Test
    void thePasswordFileOfAFirstCopyComesBeforeItsDirectory() throws IOException {
        Path file = directory.resolve("below/main.pgpass");
        new PgPass(file).write("h", 1, List.of(new Credentials("u", Optional.of(new Secret("p")), Map.of())));
        assertEquals("h:1:*:u:p\n", Files.readString(file));
    }

    @Test
    void anUnwritableFileIsReportedWithTheKeyThatMovesIt() throws IOException {
        Path file = Files.createFile(directory.resolve("no-directory")).resolve("main.pgpass");
        String message = assertThrows(IOException.class, () -> new PgPass(file).write("h", 1, List.of())).getMessage();
        assertTrue(message.startsWith("cannot write the password file " + file), message);
        assertTrue(message.endsWith("set postgresql.pgpass and restart the agent"), message);
    }

    @Test
    void theSourceKeepsItsPasswordWhileAnotherServerIsAsked() throws IOException {
        PgPass passwords = new PgPass(directory.resolve("two.pgpass"));
        for (String host : List.of("source", "origin", "source", "origin")) {
            passwords.write(host, 1, List.of(new Credentials("u", Optional.of(new Secret("p")), Map.of())));
        }
        assertEquals("origin:1:*:u:p\nsource:1:*:u:p\n", Files.readString(passwords.file()));
    }
}
