package io.matriarch.postgres.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.postgres.DataDirectory;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Handles fabricated relation files and logs in a small heap. The full size is
 * {@code -Dfiles=1000000 -Ddatabases=200 -Dheap=256m}.
 */
class ManyFilesIT {
    private static final int FILES = Integer.getInteger("files", 60_000);
    private static final int DATABASES = Integer.getInteger("databases", 2);
    private static final int CATALOG_FILES = 300;

    @TempDir
    Path temp;

    /** Prints the cause of a failure, or else does the part of the primary and that of the follower. */
    public static void main(String[] arguments) throws IOException {
        Path output = Path.of(arguments[0], "upgrade.out");
        if (Files.exists(output)) {
            System.out.print(PgUpgradeOutput.cause(output, output.resolveSibling("new")));
            return;
        }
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
        runInSmallHeap();
        for (int number = 0; number < FILES; number++) {
            assertTrue(Files.isSameFile(table("old", number), table("linked", number)));
        }
        assertEquals(List.of("PG_VERSION", "base", "pg_tblspc"), DataDirectory.entries(temp.resolve("linked"), ".*")
                .stream().map(entry -> entry.getFileName().toString()).toList());
    }

    @Test
    void theCauseOfAFailureIsFoundInALogThatIsLargerThanTheHeap() throws IOException, InterruptedException {
        Files.writeString(temp.resolve("upgrade.out"), "Restoring database schemas in the new cluster\n");
        try (Writer log = Files.newBufferedWriter(temp.resolve("pg_upgrade_dump_5.log"))) {
            for (int number = 0; number < 10 * FILES; number++) {
                log.write("pg_restore: creating TABLE \"public.t" + number + "\"\n");
            }
            log.write("pg_restore: error: could not execute query: ERROR:  out of shared memory\n");
        }
        assertEquals("Restoring database schemas in the new cluster [out of shared memory]", runInSmallHeap());
    }

    private String runInSmallHeap() throws IOException, InterruptedException {
        Process small = new ProcessBuilder(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx" + System.getProperty("heap", "16m"), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), ManyFilesIT.class.getName(), temp.toString()))
                .redirectErrorStream(true).start();
        String output = new String(small.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, small.waitFor(), output);
        return output;
    }
}
