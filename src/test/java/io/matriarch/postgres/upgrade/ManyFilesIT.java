package io.matriarch.postgres.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.postgres.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Packs and links fabricated relation files in a small heap. The full size is
 * {@code -Dfiles=1000000 -Ddatabases=200 -Dheap=256m}.
 */
class ManyFilesIT {
    private static final int FILES = Integer.getInteger("files", 60_000);
    private static final int DATABASES = Integer.getInteger("databases", 2);
    private static final int CATALOG_FILES = 300;

    @TempDir
    Path temp;

    /** The part of the primary, and that of the follower. */
    public static void main(String[] arguments) throws IOException {
        Path old = Path.of(arguments[0], "old");
        Path fresh = old.resolveSibling("new");
        CatalogPack.write("origin", old, fresh);
        CatalogPack.unpack("origin", fresh.resolve(CatalogPack.FILE), old, old.resolveSibling("linked"), bytes -> { });
    }

    private Path table(String data, int number) {
        int renumbered = data.equals("old") ? 0 : 7;
        return temp.resolve(data + "/base/" + number % DATABASES + "/" + (100_000 + number + renumbered));
    }

    @Test
    void theHeapNeedNotHoldTheNamesOfTheTables() throws IOException, InterruptedException {
        for (int database = 0; database < DATABASES; database++) {
            Files.createDirectories(table("old", database).getParent());
            Path catalogs = Files.createDirectories(table("new", database).getParent());
            for (int file = 0; file < CATALOG_FILES; file++) {
                Files.createFile(catalogs.resolve(Integer.toString(file)));
            }
        }
        Files.writeString(temp.resolve("old/PG_VERSION"), "13\n");
        Files.writeString(temp.resolve("new/PG_VERSION"), "14\n");
        for (int number = 0; number < FILES; number++) {
            Files.createLink(table("new", number), Files.createFile(table("old", number)));
        }
        Process both = new ProcessBuilder(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx" + System.getProperty("heap", "16m"), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), ManyFilesIT.class.getName(), temp.toString()))
                .redirectErrorStream(true).start();
        String output = new String(both.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, both.waitFor(), output);
        for (int number = 0; number < FILES; number++) {
            assertTrue(Files.isSameFile(table("old", number), table("linked", number)));
        }
        assertEquals(List.of("PG_VERSION", "base", "pg_tblspc"), DataDirectory.entries(temp.resolve("linked"), ".*")
                .stream().map(entry -> entry.getFileName().toString()).toList());
    }
}
