package io.matriarch.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.MajorVersions;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import io.matriarch.users.Await;
import io.matriarch.users.Processes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failover slots and a real subscriber, in quorum mode. */
@Tag(Part.NEWEST)
@Needs({Program.IP, Program.NFT})
class ConsumersIT {

    private static final String CONVERTED = ChaosPlan.LOGICAL_SLOT;

    private ChaosCluster cluster;
    private Subscriber subscriber;

    @Test
    void consumersGetExactlyTheCommitsThatSurvive() throws Exception {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        Options options = new Options(List.of(), List.of(), 1, 1, Inspection.TIMEOUT, LongLease.LENGTH, List.of(),
                List.of("backup"), MajorVersions.binDir(MajorVersions.NEWEST), Path.of("target/chaos/consumers"));
        try (ChaosCluster started = new ChaosCluster(Mode.QUORUM, options)) {
            cluster = started;
            try {
                cluster.start();
                subscriber = cluster.subscriber().orElseThrow();
                assertEquals(List.of(), new Inspection(cluster, Inspection.TIMEOUT).all(System.nanoTime(), false));
                cluster.clients().stopConsumer();
                stallTheListedStandby();
                convertAPermanentSlot();
                switchOverWithABlockedConsumer();
                createAPermanentFailoverSlot();
                damageTheSubscriber();
            } catch (AssertionError | RuntimeException e) {
                cluster.keepEvidence(options.keep());
                throw e;
            }
        }
    }

    private void stallTheListedStandby() {
        Node listed = cluster.node(list());
        List<Long> receiver = listed.namespace().processes("walreceiver");
        Processes.signal("STOP", receiver);
        await("another standby is listed", () -> !list().equals(listed.name()) && !list().isEmpty());
        Processes.signal("CONT", receiver);
    }

    /** Follows slots.md. */
    private void convertAPermanentSlot() {
        succeed("edit-config", "--force", "-s", "slots." + CONVERTED + ".failover=true");
        String before = unread();
        Shell.must(List.of("env", "PGPASSWORD=" + ChaosPlan.SUPERUSER.password(),
                cluster.options().binDir().resolve("psql").toString(), "-X", "host=" + primary().host() + " port="
                        + ChaosPlan.POSTGRES_PORT + " user=postgres dbname=postgres replication=database",
                "-c", "ALTER_REPLICATION_SLOT " + CONVERTED + " (FAILOVER true)"));
        assertEquals(before, unread());
        await("PostgreSQL's copies replace the agents'", () -> {
            primary().sql().value("select pg_replication_slot_advance('" + CONVERTED + "', pg_current_wal_lsn())");
            return subscriber.missingCopy(CONVERTED).isEmpty();
        });
    }

    private String unread() {
        return primary().sql().value("select confirmed_flush_lsn from pg_replication_slots where slot_name = '"
                + CONVERTED + "'").orElseThrow();
    }

    /** The user's own list names a slot that nobody reads, so the consumer would wait forever. */
    private void switchOverWithABlockedConsumer() {
        Node old = primary();
        succeed("edit-config", "--force", "-p", "synchronized_standby_slots=" + ChaosPlan.PHYSICAL_SLOT);
        await("the user's list applies", () -> list().equals(ChaosPlan.PHYSICAL_SLOT));
        Clients.background(() -> old.sql().execute("select pg_logical_slot_get_changes('" + CONVERTED
                + "', null, null)").ifPresent(cluster.timeline()::note));
        await("both consumers are blocked", () -> cluster.isTrueOnPrimary(
                "select count(*) = 2 from pg_stat_activity where wait_event = 'WaitForStandbyConfirmation'"));
        Subscriber.execute(old.sql(), "insert into ledger values (-1)");
        String output = succeed("switchover", "--force", "--drain=20",
                "--candidate=" + cluster.others(old).get(0).name());
        assertFalse(output.contains("the drain reached its limit"), output);
        assertEquals(Optional.empty(), subscriber.sql().value("select id from ledger where id = -1"));
        succeed("edit-config", "--force", "-p", "synchronized_standby_slots=null");
        cluster.clients().pause();
        assertEquals(List.of(), new Inspection(cluster, Inspection.TIMEOUT).subscribedRows());
        assertTrue(list().matches("n\\d"), this::list);
        assertTrue(cluster.isTrueOnPrimary("select count(*) = 1 from pg_logical_slot_peek_changes('" + CONVERTED
                + "', null, null) where data like '%ledger: INSERT%:-1'"));
    }

    private void createAPermanentFailoverSlot() {
        succeed("edit-config", "--force", "-s", "slots.cdc={database: postgres, plugin: pgoutput, failover: true}");
        await("the slot is created",
                () -> cluster.isTrueOnPrimary("select failover from pg_replication_slots where slot_name = 'cdc'"));
    }

    private void damageTheSubscriber() {
        Subscriber.execute(subscriber.sql(), "update ledger set id = -2 where id = -1");
        assertEquals(List.of(Violation.Kind.SUBSCRIBER_DIFFERS),
                new Inspection(cluster, Duration.ZERO).subscribedRows().stream().map(Violation::kind).toList());
    }

    private Node primary() {
        return cluster.primary().orElseThrow();
    }

    private String list() {
        return primary().sql().value("show synchronized_standby_slots").orElseThrow();
    }

    private String succeed(String... words) {
        String result = cluster.command(primary(), words);
        assertTrue(result.startsWith("0 "), result);
        return result;
    }

    private void await(String what, BooleanSupplier condition) {
        assertTrue(Await.until(condition, Duration.ofMinutes(3)), what);
        cluster.timeline().note(what);
    }
}
