package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {

    @Test
    void theRestOfALongStatementIsNotQuoted(@TempDir Path directory) throws IOException {
        ServerLog log = new ServerLog(new DataDirectory(directory.resolve("data")));
        String statement = "STATEMENT:  " + "user data ".repeat(1000) + "\n";
        Files.writeString(log.file(), statement + "LOG:  one\nFATAL:  two\n");
        assertEquals("LOG:  one; FATAL:  two", log.tail(0));
        assertEquals("LOG:  one; FATAL:  two", log.tail(statement.length()));
    }
}
