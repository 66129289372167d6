package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.ToolSettings;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A member returns although files that it left outside of its data directory are still there. */
class LostDataDirectoryIT extends TwoMembers {

    private TestMember member(String name, String... options) throws IOException {
        return TestMember.with(name, directory, c -> new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(),
                c.pgpass(), c.authentication(), c.parameters(), c.pgHba(),
                new ToolSettings(Optional.empty(), Map.of(), "postgres", List.of(options), List.of(), 30, false, Set.of())), c -> c);
    }

    private void primaryWithATablespace() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        TestMember.giveToPostgres(Files.createDirectory(a.home.resolve("space")));
        a.sql("CREATE TABLESPACE space LOCATION '" + a.home.resolve("space") + "'");
        a.sql("CREATE TABLE t TABLESPACE space AS SELECT 1");
    }

    private static void loseDataDirectory(TestMember member) throws IOException {
        assertTrue(member.postgres.fence(START));
        TestMember.removeTree(member.config.dataDir());
    }

    @Test
    void itIsClonedAndItsOldWalAndTablespaceAreKept() throws Exception {
        primaryWithATablespace();
        Path home = directory.resolve("c");
        try (TestMember c = member("c", "--waldir=" + home.resolve("wal"), "--tablespace-mapping=" + a.home.resolve("space") + "=" + home.resolve("space"))) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            loseDataDirectory(c);
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            assertEquals("1", c.ask("SELECT count(*) FROM t"));
            assertTrue(Files.isDirectory(home.resolve("wal.aside-1/archive_status")) && Files.isDirectory(home.resolve("space.aside-1")));

            loseDataDirectory(c);
            Files.delete(home.resolve(".wal.owner")); // as an earlier version leaves it
            c.mustRun(new Operation.Reinitialize(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            assertTrue(Files.isDirectory(home.resolve("wal.aside-2/archive_status")));
            assertTrue(Files.exists(home.resolve("wal.aside-1")), "nothing proves that its data directory is gone");
        }
    }

    @Test
    void theDirectoriesOfOtherServersAreNotTouched() throws Exception {
        primaryWithATablespace();
        String refused = b.run(new Operation.CloneFrom(a.asUpstream(), true), () -> true).message();
        assertTrue(refused.contains(a.home.resolve("space") + " is not empty"), refused);
        assertEquals("1", a.ask("SELECT count(*) FROM t"));
        a.sql("DROP TABLE t");
        a.sql("DROP TABLESPACE space");

        String waldir = "--waldir=" + directory.resolve("c/wal");
        try (TestMember c = member("c", waldir); TestMember d = member("d", waldir)) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            assertTrue(c.postgres.fence(START));
            refused = d.run(new Operation.CloneFrom(a.asUpstream(), true), () -> true).message();
            assertTrue(refused.contains("belongs to member c of cluster test"), refused);

            c.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
            Files.delete(c.home.resolve(".wal.owner"));
            refused = d.run(new Operation.CloneFrom(a.asUpstream(), true), () -> true).message();
            assertTrue(refused.contains("is in use by process"), refused);
            try (Stream<Path> files = Files.list(c.home)) {
                assertEquals(List.of(), files.filter(file -> file.toString().contains("aside")).toList());
            }
        }
    }

    /** PostgreSQL itself refuses to start if the process runs as its user. */
    @Test
    void aSocketLockFileWhoseProcessIdWasReusedIsRemoved() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        assertTrue(a.postgres.fence(START));
        Files.delete(a.config.dataDir().resolve("postmaster.pid"));
        List<String> sleep = new ArrayList<>(TestMember.prefix().words());
        sleep.addAll(List.of("/bin/sleep", "120"));
        Process other = new ProcessBuilder(sleep).start();
        try {
            Path lock = a.home.resolve(".s.PGSQL." + a.config.listenPort() + ".lock");
            List<String> lines = new ArrayList<>(Files.readAllLines(lock));
            lines.set(0, Long.toString(other.pid()));
            Files.write(lock, lines);
            a.mustRun(new Operation.StartPrimary(START));
            assertEquals("1", a.ask("SELECT 1"));
        } finally {
            other.destroyForcibly().waitFor();
        }
    }
}
