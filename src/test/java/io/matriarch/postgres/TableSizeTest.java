package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableSizeTest {
    private final AtomicLong nanos = new AtomicLong();
    private final TableSize.Recent recent = new TableSize.Recent(Duration.ZERO, nanos::get);

    @TempDir
    Path temp;

    private DataDirectory data(int tables) throws IOException {
        Path database = Files.createDirectories(temp.resolve("main/base/5"));
        Path version = Files.writeString(temp.resolve("main/PG_VERSION"), "15\n");
        for (int table = 0; table < tables; table++) {
            Files.createLink(database.resolve(Integer.toString(table)), version);
        }
        return new DataDirectory(version.getParent());
    }

    @Test
    void manyFilesAreVisitedAgainOnlyLaterOrInOtherData() throws IOException {
        DataDirectory data = data(10_000);
        TableSize first = recent.of(data);
        nanos.set(Duration.ofSeconds(9).toNanos());
        assertSame(first, recent.of(data));
        nanos.set(Duration.ofSeconds(10).toNanos());
        assertNotSame(first, recent.of(data));
        Files.move(data.path(), temp.resolve("main.aside-1"));
        assertEquals(3, recent.of(data(1)).files());
    }

    @Test
    void fewFilesAreMeasuredEachTimeWithTheTablespacesOfTheirVersion() throws IOException {
        DataDirectory data = data(1);
        assertEquals(0, recent.of(data).tablespaces());
        Path own = Files.createDirectories(temp.resolve("space/PG_15_202209061"));
        Files.writeString(own.resolve("1"), "table");
        Files.writeString(Files.createDirectory(own.resolveSibling("PG_14_202107181")).resolve("1"), "other");
        Files.createSymbolicLink(Files.createDirectory(temp.resolve("main/pg_tblspc")).resolve("7"), own.getParent());
        assertEquals(Files.size(own) + "table".length(), recent.of(data).tablespaces());
    }
}
