package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.CustomMethod;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.config.ServerHooks;
import io.matriarch.ha.Operation;
import io.matriarch.tools.drill.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A clone keeps a {@code pg_wal} that was moved by a link, and no server starts without its tablespaces. */
class MemberLayoutIT extends TwoMembers {

    private Path moveWal(TestMember member) throws Exception {
        a.mustRun(new Operation.Bootstrap());
        member.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        assertTrue(member.postgres.fence(START));
        Path link = member.config.dataDir().resolve("pg_wal");
        return Files.createSymbolicLink(link, Files.move(link, member.home.resolve("wal")));
    }

    private void assertKeptByEachClone(TestMember member) throws Exception {
        Path link = moveWal(member);
        member.mustRun(new Operation.Reinitialize(a.asUpstream(), true));
        member.awaitStreamingFrom(a);
        assertEquals(member.home.resolve("wal"), link.toRealPath());

        assertTrue(member.postgres.fence(START));
        Shell.must(List.of("rm", "-r", member.config.dataDir().toString()));
        member.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        member.awaitStreamingFrom(a);
        assertEquals(member.home.resolve("wal"), link.toRealPath(), "after the loss of the data directory");
    }

    @Test
    void aBaseBackupKeepsTheLink() throws Exception {
        assertKeptByEachClone(b);
    }

    @Test
    void aCustomMethodKeepsTheLink() throws Exception {
        Path script = Files.writeString(directory.resolve("copy"), """
                for word; do case $word in --datadir=*) data=${word#*=};; --connstring=*) from=${word#*=};; esac; done
                pg_basebackup -c fast -D "$data" -d "$from" && chown -R --reference="${data%/*}" "$data"
                """);
        ReplicaMethods methods = new ReplicaMethods(List.of("copy"),
                Map.of("copy", new CustomMethod("copy", "/bin/sh " + script, Map.of())));
        try (TestMember c = TestMember.with("c", directory, own -> own.with(ServerHooks.NONE, methods), own -> own)) {
            assertKeptByEachClone(c);
        }
    }

    @Test
    void noServerStartsWithAnEmptyTablespace() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        Path space = Files.createDirectory(a.home.resolve("space"));
        TestMember.giveToPostgres(space);
        a.sql("CREATE TABLESPACE space LOCATION '" + space + "'");
        a.sql("CREATE TABLE t TABLESPACE space AS SELECT 1");
        a.sql("CHECKPOINT");
        assertTrue(a.postgres.fence(START));
        Path files = DataDirectory.entries(space).get(0);
        Path ofAnotherVersion = Files.move(files, space.resolve("PG_9_1"));
        for (Operation start : List.of(new Operation.StartPrimary(START),
                new Operation.StartReplica(Optional.empty(), START))) {
            String outcome = a.run(start, () -> true).message();
            assertTrue(outcome.contains("mkdir -p -m 700 " + files + " "), outcome);
        }
        Files.move(ofAnotherVersion, files);
        a.mustRun(new Operation.StartPrimary(START));
        assertEquals("1", a.ask("SELECT count(*) FROM t"));
    }
}
