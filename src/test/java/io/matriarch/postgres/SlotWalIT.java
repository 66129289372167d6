package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.ToolSettings;
import io.matriarch.ha.LogicalSlot;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Upstream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new replica fetches the three segments that a logical slot needs from before its base backup. */
class SlotWalIT {

    private static final Map<String, Object> DYNAMIC = Map.of("postgresql",
            Map.of("parameters", Map.of("wal_level", "logical")));
    private static final Map<String, LogicalSlot> SLOTS = Map.of("l", new LogicalSlot("postgres", "test_decoding"));

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;
    private TestMember b;
    private List<String> segments;

    @BeforeEach
    void members() throws Exception {
        TestMember.giveToPostgres(directory);
        ToolSettings tools = new ToolSettings(Optional.empty(), Map.of("psql", directory.resolve("psql").toString()),
                "postgres", List.of(), List.of(), 30, true, Set.of());
        a = TestMember.of("a", directory);
        b = TestMember.with("b", directory, c -> new PostgresqlConfig(c.listenAddresses(), c.listenPort(),
                c.connectAddress(), c.dataDir(), c.pgpass(), c.authentication(), c.parameters(), c.pgHba(), tools),
                c -> c);
        assertTrue(a.postgres.applySettings(DYNAMIC) && b.postgres.applySettings(DYNAMIC));
        a.mustRun(new Operation.Bootstrap());
        a.ask("SELECT pg_create_physical_replication_slot('b', true)");
        a.ask("SELECT pg_create_logical_replication_slot('l', 'test_decoding')");
        String next = "SELECT pg_walfile_name(pg_switch_wal()) FROM txid_current()";
        segments = List.of(a.ask(next), a.ask(next), a.ask(next));
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
    }

    @AfterEach
    void end() {
        a.close();
        b.close();
    }

    @Test
    void aLostPrimaryEndsTheFetchAndTheNextOneResumes() throws Exception {
        Path calls = directory.resolve("calls");
        psql("""
                echo "$*" >>'%1$s'
                if [ "$(wc -l <'%1$s')" = 2 ]; then
                    "$real" "$4" -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                        WHERE usename = current_user AND pid <> pg_backend_pid()" >/dev/null
                    exec sleep 600
                fi""".formatted(calls));
        Outcome first = copy();
        assertFalse(first.success());
        assertTrue(first.message().contains("psql has sent nothing"), first.message());
        Path unneeded = Files.createFile(wal(b, "0".repeat(24) + ".for-slot"));
        Path incomplete = Files.createFile(wal(b, segments.get(2) + ".fetched"));

        assertCopies();
        assertEquals(List.of(1L, 2L, 1L), List.of(count(calls, 0), count(calls, 1), count(calls, 2)));
        assertFalse(Files.exists(unneeded) || Files.exists(incomplete) || Files.exists(wal(b, "0".repeat(24))));
    }

    @Test
    void withoutPsqlTheAgentReadsTheWalItself() throws Exception {
        assertCopies();
    }

    @Test
    void aSlowLoginIsTriedOnceAndDoesNotPreventTheCopy() throws Exception {
        Path calls = directory.resolve("calls");
        psql("echo >>'" + calls + "'; exec sleep 600");
        assertCopies();
        assertEquals(1, Files.readAllLines(calls).size());
    }

    @Test
    void aNewAgentKeepsThePasswordForTheSourceOfACascade() throws Exception {
        b.postgres.close();
        b.postgres = b.reopen();
        Upstream other = new Upstream(a.asUpstream().name(), "localhost", a.config.listenPort(), Optional.empty(), 0);
        Outcome outcome = b.run(new Operation.CopyLogicalSlots(SLOTS, other), () -> true);
        assertTrue(outcome.success(), outcome.message());
        b.awaitStreamingFrom(a);
    }

    private void psql(String prelude) throws Exception {
        Path real = PostgresBinaries.find(Optional.empty(), Map.of()).program("psql");
        Path psql = Files.writeString(directory.resolve("psql"),
                "#!/bin/sh\nreal='" + real + "'\n" + prelude + "\nexec \"$real\" \"$@\"\n");
        Files.setPosixFilePermissions(psql, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void assertCopies() throws IOException {
        Outcome outcome = copy();
        assertTrue(outcome.success(), outcome.message());
        for (String segment : segments) {
            assertEquals(-1, Files.mismatch(wal(a, segment), wal(b, segment)), segment);
        }
    }

    private Outcome copy() {
        return b.run(new Operation.CopyLogicalSlots(SLOTS, a.asUpstream()), () -> true);
    }

    private long count(Path calls, int segment) throws IOException {
        return Files.readAllLines(calls).stream().filter(line -> line.contains(segments.get(segment))).count();
    }

    private static Path wal(TestMember member, String name) {
        return member.config.dataDir().resolve("pg_wal").resolve(name);
    }
}
