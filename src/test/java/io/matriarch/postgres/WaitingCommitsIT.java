package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Commits that wait for a lost standby while no other session writes, as when all connections of a pool wait. */
class WaitingCommitsIT extends TwoMembers {

    private static final String WAITING = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    private static final String REPLAYED = "SELECT replay_lsn = pg_current_wal_lsn() FROM pg_stat_replication";

    @Test
    void theyEndWhenAStandbyThatHasThemBecomesSynchronous() throws Exception {
        Map<String, Object> quiet = Map.of("postgresql", Map.of("parameters", Map.of("autovacuum", "off",
                "wal_receiver_status_interval", "1h", "wal_receiver_timeout", "0", "wal_sender_timeout", "0")));
        assertTrue(a.postgres.applySettings(quiet) && b.postgres.applySettings(quiet));
        pair();
        assertTrue(a.postgres.setStandbyNames("lost"));
        a.awaitStatus("the lost standby", status -> status.standbyNames().text().equals("lost"));
        long writer = Long.parseLong(a.ask("SELECT pid FROM pg_stat_activity WHERE backend_type ~ '^background wr'"));
        TestMember.signal("STOP", writer); // it would write something within 15 s
        try {
            FutureTask<String> commit = new FutureTask<>(() -> a.ask("INSERT INTO t VALUES (1) RETURNING i"));
            new Thread(commit).start();
            TestMember.await("the commit waits", () -> "1".equals(a.quietly(WAITING)));
            ArchivingMembers.awaitRow(b, 1);
            TestMember.await("the last reply", () -> "t".equals(a.quietly(REPLAYED)));

            assertTrue(a.postgres.setStandbyNames('"' + b.name + '"'));
            a.awaitStatus("the commit ends", status -> commit.isDone());
            commit.get();
        } finally {
            TestMember.signal("CONT", writer);
        }
    }
}
