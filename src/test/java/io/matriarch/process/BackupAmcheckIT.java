package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The restore test finds damage that page checksums do not show, and its promoted copy leaves no trace. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class BackupAmcheckIT {

    private static final String KEY = "CREATE OR REPLACE FUNCTION key(n int) RETURNS int IMMUTABLE LANGUAGE sql AS ";
    private static final String INDEX = "\"Ke*y.\"\"ä$\"";
    private static final String DAMAGED_INDEX = "Damaged: postgres.public." + INDEX;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void damageIsCriticalUntilItIsRepaired() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "repository");
        Path traces = BackedUpCluster.directory(temp, "traces");
        Path program = BackedUpCluster.directory(temp, "bin").resolve("pg_amcheck");
        try (BackedUpCluster cluster = start(repository, program.getParent())) {
            cluster.sql("CREATE DATABASE \"a='b\" ALLOW_CONNECTIONS false", KEY + "'SELECT n'",
                    "CREATE TABLE orders AS SELECT generate_series(1, 1000) n",
                    "CREATE INDEX " + INDEX + " ON orders (key(n))", KEY + "'SELECT -n'",
                    "CREATE TABLE wide AS SELECT 1 a, 2 b",
                    "UPDATE pg_class SET relnatts = 1 WHERE relname = 'wide'",
                    "DELETE FROM pg_attribute WHERE attrelid = 'wide'::regclass AND attnum = 2",
                    "CREATE FUNCTION report() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN"
                            + " COPY (SELECT 1) TO '" + traces.resolve("trigger") + "'; END $$",
                    "CREATE EVENT TRIGGER report ON ddl_command_start WHEN tag IN ('CREATE EXTENSION')"
                            + " EXECUTE FUNCTION report()", "ALTER EVENT TRIGGER report ENABLE ALWAYS");
            String real = "exec " + Program.POSTGRES.path().resolveSibling("pg_amcheck") + " \"$@\"";
            script(program, program.resolveSibling("psql") + " \"$1\" \"$2\" \"$3\" -XAt -d postgres -c 'SHOW"
                    + " archive_mode' -c 'SHOW max_worker_processes' -c 'SHOW full_page_writes' >"
                    + traces.resolve("settings") + "\n" + real);
            assertFailsWith(cluster, DAMAGED_INDEX, "Damaged: postgres.public.wide: block 0");
            cluster.fail("damage in 2 of the tables and indexes", "doctor");
            assertEquals(List.of("off", "0", "off"), Files.readAllLines(traces.resolve("settings")));

            cluster.sql("REINDEX INDEX CONCURRENTLY " + INDEX, "DROP TABLE wide");
            Files.delete(program);
            assertFailsWith(cluster, DAMAGED_INDEX, "not run, because " + program + " is missing");
            script(program, "exit 2");
            assertFailsWith(cluster, DAMAGED_INDEX, ": 0 tables and indexes passed", "pg_amcheck exited with 2");
            script(program, "sleep 600");
            cluster.succeed("edit-config", "--force", "-s", "backup.amcheck=6s");
            assertFailsWith(cluster, DAMAGED_INDEX, ": 0 tables and indexes passed", "the next test continues");

            script(program, real);
            cluster.succeed("edit-config", "--force", "-s", "backup.amcheck=null");
            String output = cluster.succeed("backup", "test");
            assertFalse(output.contains("Not checked") || output.contains("continues"), output);
            assertFalse(Files.exists(traces.resolve("trigger")));
            assertEquals("0", cluster.sql("SELECT count(*) FROM pg_extension WHERE extname = 'amcheck'"));
            assertEquals(List.of(), cluster.leftovers());
            try (Stream<Path> files = Files.walk(repository.resolve("archive"))) {
                assertEquals(List.of(), files.filter(file -> file.toString().contains("/00000002")).toList());
            }
        }
    }

    private BackedUpCluster start(Path repository, Path bin) throws IOException {
        try (Stream<Path> programs = Files.list(Program.POSTGRES.path().getParent())) {
            for (Path program : programs.filter(file -> !file.endsWith("pg_amcheck")).toList()) {
                Files.createSymbolicLink(bin.resolve(program.getFileName()), program);
            }
        }
        return BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 1,
                "{repository: {path: " + repository + "}, test: 'off'}", "", List.of(),
                agent -> YamlSettings.edit(agent, settings -> settings.change("postgresql.bin_dir", bin)));
    }

    private static void script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void assertFailsWith(BackedUpCluster cluster, String... expected) throws Exception {
        BackedUpCluster.Run run = cluster.attempt("backup", "test");
        assertEquals(1, run.code(), run::output);
        assertTrue(Stream.of(expected).allMatch(run.output()::contains), run::output);
    }
}
