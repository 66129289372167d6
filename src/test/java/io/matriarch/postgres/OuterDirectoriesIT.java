package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.BootstrapConfig;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.ToolSettings;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tablespaces and a WAL directory elsewhere on real PostgreSQL: what is copied a second time finds their places empty. */
class OuterDirectoriesIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;
    private TestMember b;

    @BeforeEach
    void primaryWithATablespace() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        a.mustRun(new Operation.Bootstrap());
        TestMember.giveToPostgres(Files.createDirectory(a.home.resolve("space")));
        a.sql("CREATE TABLESPACE space LOCATION '" + a.home.resolve("space") + "'");
        a.sql("CREATE TABLE t TABLESPACE space AS SELECT i, repeat('x', 1000) FROM generate_series(1, 2000) i");
    }

    @AfterEach
    void end() {
        a.close();
        if (b != null) {
            b.close();
        }
    }

    /** On one machine a replica cannot have its tablespaces where the primary has them. */
    private PostgresqlConfig elsewhere(PostgresqlConfig c, Path home, String... more) {
        List<String> options = Stream.concat(Stream.of("--tablespace-mapping=" + a.home.resolve("space") + "=" + home.resolve("space"),
                "--waldir=" + home.resolve("wal")), Stream.of(more)).toList();
        return new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(), c.authentication(),
                c.parameters(), c.pgHba(), new ToolSettings(Optional.empty(), Map.of(), "postgres", options, List.of(), 30, false, Set.of()));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void aReplicaIsClonedAnewAgainAndAgain() throws Exception {
        b = TestMember.with("b", directory, c -> elsewhere(c, directory.resolve("b")), c -> c);
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        for (int time = 1; time <= 2; time++) {
            b.mustRun(new Operation.Reinitialize(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            assertEquals("2000", b.ask("SELECT count(*) FROM t"));
            String aside = "aside-" + time;
            assertEquals(List.of("space", "space." + aside, "wal", "wal." + aside), names(b.home).stream()
                    .filter(name -> name.startsWith("space") || name.startsWith("wal")).toList(), "one old copy is kept whole, the newest");
            assertEquals(b.home.resolve("wal." + aside), Files.readSymbolicLink(b.home.resolve("data." + aside + "/pg_wal")));
            assertFalse(names(b.home.resolve("space." + aside)).isEmpty());
        }
        Files.createSymbolicLink(b.config.dataDir().resolve("pg_tblspc/1"), Path.of("/proc"));
        String refused = b.run(new Operation.Reinitialize(a.asUpstream(), true), () -> true).message();
        assertTrue(refused.startsWith("this member cannot be reinitialized: /proc, which "), refused);
        assertTrue(b.look().isRunningReplica(), "nothing was given up for it");
    }

    @Test
    void aSecondFoundingFindsNothingOfTheFirst() throws Exception {
        b = TestMember.with("b", directory, c -> c, c -> new BootstrapConfig(true, c.dcs(), c.method(),
                List.of("--auth=scram-sha-256", "--waldir=" + directory.resolve("b/wal")), c.pgHba(), Optional.of("/bin/false"), List.of()));
        for (int time = 1; time <= 3; time++) {
            LongTaskStatus.Outcome outcome = b.run(new Operation.Bootstrap(), () -> true);
            assertTrue(outcome.message().startsWith("post_bootstrap /bin/false failed"), outcome.message());
            assertEquals(b.home.resolve("wal.failed"), Files.readSymbolicLink(b.home.resolve("data.failed/pg_wal")));
        }
    }

    @Test
    void aCopyThatWasBrokenOffLeavesNothingElsewhere() throws Exception {
        b = TestMember.with("b", directory, c -> elsewhere(c, directory.resolve("b"), "--max-rate=32"), c -> c);
        Path space = b.home.resolve("space");
        assertTrue(b.postgres.begin(new Operation.CloneFrom(a.asUpstream(), true), TestMember.now(), () -> true));
        TestMember.await("the first files", () -> {
            try {
                return Files.exists(space) && !names(space).isEmpty();
            } catch (IOException e) {
                return false;
            }
        });
        b.postgres.cancel(Duration.ofSeconds(20));
        TestMember.await("the end", () -> b.postgres.task().filter(task -> !task.isRunning()).isPresent());
        assertEquals(List.of(), names(space));
        assertEquals(List.of(), names(b.home.resolve("wal")));
        assertEquals(List.of(), names(b.home).stream().filter(name -> name.startsWith("data")).toList());
    }
}
