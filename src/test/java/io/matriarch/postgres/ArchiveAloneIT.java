package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two sites that know nothing of each other but an archive of WAL. */
class ArchiveAloneIT extends TwoMembers {

    private Map<String, Object> primary() {
        return Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command",
                "test ! -f " + archive() + "/%f && install -m 644 %p " + archive() + "/%f")));
    }

    private Map<String, Object> standby() {
        return Map.of("postgresql", primary().get("postgresql"), "standby_cluster", Map.of("restore_command", "cp " + archive() + "/%f %p"));
    }

    private Path archive() {
        return directory.resolve("archive");
    }

    @Test
    void theyChangeRoles() throws Exception {
        TestMember.giveToPostgres(Files.createDirectory(archive()));
        assertTrue(a.postgres.applySettings(primary()) && b.postgres.applySettings(standby()));
        pair();
        b.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        b.mustRun(new Operation.StartReplica(Optional.empty(), START));
        assertTrue(a.postgres.changeSlots(List.of()));
        a.sql("INSERT INTO t VALUES (1)");

        assertTrue(a.postgres.applySettings(standby()));
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        PostgresStatus stopped = a.look();
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        b.awaitStatus("has all", s -> s.replayed().compareTo(stopped.control().orElseThrow().checkpoint()) > 0);

        assertTrue(b.postgres.applySettings(primary()));
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (2)");
        b.sql("SELECT pg_switch_wal()");
        TestMember.await("the former primary follows", () -> "1,2".equals(a.quietly("SELECT string_agg(i::text, ',' ORDER BY i) FROM t")));
    }
}
