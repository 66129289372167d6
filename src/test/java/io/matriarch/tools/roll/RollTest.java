package io.matriarch.tools.roll;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import io.matriarch.contract.MemoryReplicatedStore;
import io.matriarch.raft.GroupStatus;
import io.matriarch.store.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The order of a roll's steps, its refusals, and how it goes on after every kind of stop. */
class RollTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final RollOrder RESTART = new RollOrder(RollOrder.Kind.RESTART, false, false, 0, TIMEOUT);
    private static final RollOrder ALL = new RollOrder(RollOrder.Kind.RESTART, true, false, 0, TIMEOUT);
    private static final RollOrder POSTGRES = new RollOrder(RollOrder.Kind.POSTGRES, false, true, 170_006, TIMEOUT);
    private static final RollOrder REBOOT = new RollOrder(RollOrder.Kind.REBOOT, false, false, 0, TIMEOUT);

    private final MemoryReplicatedStore keys = new MemoryReplicatedStore();
    private FakeCluster cluster = new FakeCluster("a", "b", "c");
    private long leases;

    private RollStore store() {
        return new RollStore(keys, FakeCluster.KEYS, ++leases);
    }

    /** Runs a roll, and returns the steps of all runs so far. */
    private String run(RollOrder order) {
        try (RollStore store = store()) {
            store.lock("a test");
            new Roll(order, store, cluster).run(plan -> assertFalse(plan.isRefused()));
        }
        return String.join(", ", cluster.steps);
    }

    private String plan(RollOrder order) {
        return String.join("\n", new Roll(order, store(), cluster).plan(cluster.look()).lines(""));
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private void assertStops(RollOrder order, String why) {
        assertHas(why, assertThrows(RollException.class, () -> run(order)).getMessage());
    }

    private void assertRefused(RollOrder order, String why, Consumer<FakeCluster> fault) {
        cluster = new FakeCluster("a", "b", "c");
        fault.accept(cluster);
        assertHas("Would be refused: " + why, plan(order));
        assertStops(order, why);
        assertEquals(List.of(), cluster.steps);
        assertEquals(Optional.empty(), store().progress());
    }

    @Test
    void restartsOnlyWhatIsPending() {
        assertEquals("", run(RESTART));
        cluster.pending("shared_buffers", "1GB", "2GB", "c");
        assertEquals("restart c", run(RESTART));
    }

    @Test
    void theSwitchoverIsTheRestartOfThePrimary() {
        cluster.pending("max_connections", "100", "200", "a", "b", "c");
        cluster.nodes.get("c").tags.put("failover_priority", 2);
        assertEquals("""
                Would be done: roll restart of b, c, a
                c leads afterwards. No writes for about 0.5 s. No commit is lost.
                  1. restart PostgreSQL on b
                  2. restart PostgreSQL on c
                  3. switch over from a to c; a restarts as a replica
                """, plan(RESTART));
        assertEquals("restart b, restart c, a to c", run(RESTART));
        assertEquals(Optional.empty(), store().progress());
    }

    @Test
    void aLoweredLimitReachesThePrimaryFirstAndAReplicaOnceItHasReplayedThat() {
        cluster.pending("max_connections", "100", "50", "a");
        cluster.nodes.get("c").status.put("xlog", Map.of("received_location", FakeCluster.END, "replayed_location", FakeCluster.END - 1));
        assertStops(RESTART, "c has not replayed the primary's restart yet");
        cluster.nodes.get("c").status.clear();
        assertEquals("restart a, restart b, restart c", run(RESTART));
    }

    @Test
    void oneLimitRaisedAndOneLoweredRestartsReplicasTwice() {
        cluster.pending("max_connections", "100", "50", "a");
        cluster.pending("max_wal_senders", "10", "20", "a", "b", "c");
        assertEquals("restart b, restart c, restart a, restart b, restart c", run(RESTART));
    }

    @Test
    void aStandbyClusterHasNoPrimaryToLowerALimitOn() {
        cluster.config.put("standby_cluster", Map.of("host", "elsewhere"));
        cluster.pending("max_connections", "100", "50", "a", "b", "c");
        assertHas("3. switch over from a to b\n  4. restart PostgreSQL on a", plan(RESTART));
        assertEquals("restart b, restart c, a to b, restart a", run(RESTART));
    }

    @Test
    void aMemberThatCannotLeadComesFirst() {
        cluster.nodes.get("c").tags.put("nofailover", true);
        assertHas("While b is down, no member could take over.", plan(POSTGRES));
        assertEquals("command c, restart c, command b, restart b, a to b, command a, restart a", run(POSTGRES));
        assertHas("nothing, because no member runs a version before 17.6", plan(POSTGRES));
    }

    @Test
    void theSuccessorIsTheSynchronousStandbyOfThatMoment() {
        cluster.config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        assertHas("to the synchronous standby at that time", plan(ALL));
        assertEquals("restart c, restart b, a to c", run(ALL));
    }

    @Test
    void twoMembersAndAWitness() {
        cluster.nodes.remove("b");
        cluster.command = cluster::bounce;
        cluster.exitCode = 255;
        assertHas("Witnesses", plan(REBOOT));
        assertHas("This machine is c", plan(REBOOT));
        assertEquals("command c, a to c, command a", run(REBOOT));
    }

    @Test
    void refusesAnUnhealthyCluster() {
        assertRefused(ALL, "the cluster is paused", c -> c.config.put("pause", true));
        RestoreOperation.Order restore = new RestoreOperation.Order(new RestoreOperation.Target(RestoreOperation.TargetKind.LATEST, ""), new Timeline(1), "F",
                new MemberName("b"), false, false, false);
        assertRefused(ALL, "a restore is under way",
                c -> c.keys.put("operation", Versioned.text(RestoreOperation.begin("r1", "ann", Instant.EPOCH, restore, Optional.empty()))));
        assertRefused(ALL, "the cluster has no leader", c -> c.leader = "gone");
        assertRefused(ALL, "PostgreSQL on c is not running (stopped)", c -> c.nodes.get("c").status.put("state", "stopped"));
        assertRefused(ALL, "c is not streaming", c -> c.nodes.get("c").status.put("timeline", 1));
        assertRefused(ALL, "c is 144", c -> c.nodes.get("c").status.put("xlog", Map.of("received_location", FakeCluster.END, "replayed_location", 0)));
        assertRefused(ALL, "a switchover is scheduled", c -> c.keys.put("failover", "{\"leader\":\"a\",\"scheduled_at\":\"2030-01-01T00:00:00+00:00\"}"));
        assertRefused(ALL, "a restart of b is scheduled", c -> c.nodes.get("b").status.put("scheduled_restart", Map.of()));
        assertRefused(ALL, "no member could take over from a", c -> List.of("b", "c").forEach(name -> c.nodes.get(name).tags.put("nofailover", true)));
        assertRefused(POSTGRES, "--pg-version: a runs 16.1", c -> c.nodes.values().forEach(node -> node.version = 160_001));
    }

    @Test
    void theLeaderSpeaksForAReplicaWithoutAReplicationState() {
        assertRefused(ALL, "c is not streaming", c -> c.nodes.get("c").status.put("replication_state", null));
        cluster.nodes.get("a").status.put("replication", List.of(Map.of("application_name", "c", "state", "streaming")));
        assertHas("Would be done", plan(ALL));
    }

    @Test
    void refusesWithoutAQuorumMargin() {
        assertRefused(ALL, "the Raft group lacks c:2380", c -> c.voters.put("c:2380", GroupStatus.Role.UNREACHABLE));
        assertRefused(REBOOT, "a reboot would leave the Raft group of 2", c -> c.voters.remove("c:2380"));
        assertRefused(REBOOT, "a reboot would leave the Raft group of 3", c -> c.voters.put("a:2381", c.voters.remove("c:2380")));
        assertRefused(REBOOT, "the Raft group lacks e:1",
                c -> c.voters.putAll(Map.of("d:1", GroupStatus.Role.LEADER, "e:1", GroupStatus.Role.UNREACHABLE)));
        assertEquals("restart b, restart c, a to b", run(ALL), "a restart of PostgreSQL takes no vote away");
    }

    @Test
    void refusesWhereCommitsLackAStandby() {
        assertRefused(ALL, "a has 1 of 2 synchronous standbys", c -> c.config.putAll(Map.of("synchronous_mode", true, "synchronous_node_count", 2)));
        assertRefused(ALL, "commits would hang while b is down: synchronous_standby_names",
                c -> c.nodes.get("a").status.put("replication", List.of(Map.of("application_name", "b", "sync_state", "sync"))));
        assertRefused(ALL, "commits would hang while b is down: synchronous_mode_strict", c -> {
            c.config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
            c.nodes.get("c").tags.put("nosync", true);
        });
        cluster.config.remove("synchronous_mode_strict");
        assertHas("While b is down, commits wait for no standby.", plan(ALL));
    }

    @Test
    void goesOnAfterCtrlCAtEveryStep() {
        cluster.afterStep = () -> cluster.stop = true;
        for (int taken = 1; taken < 7; taken++) {
            assertStops(POSTGRES, "stopped by Ctrl-C");
            assertEquals(taken, cluster.steps.size());
            assertStops(REBOOT, "the roll postgres of 1970-01-01T00:00:00Z is unfinished");
            cluster.stop = false;
        }
        assertEquals("command b, restart b, command c, restart c, a to b, command a, restart a", run(POSTGRES));
    }

    @Test
    void repeatsNoStepInWhichItsOwnMachineWentDown() {
        cluster.command = cluster::bounce;
        cluster.afterStep = () -> {
            throw new IllegalStateException("killed");
        };
        for (int i = 0; i < 4; i++) {
            assertThrows(IllegalStateException.class, () -> run(REBOOT));
        }
        assertEquals("command b, command c, a to b, command a", run(REBOOT));
    }

    @Test
    void stopsAtACommandThatFailsOrDoesNothing() {
        cluster.command = name -> { };
        cluster.exitCode = 3;
        assertStops(POSTGRES, "the --command for b exited with code 3");
        assertStops(REBOOT, "the --command for b exited with code 3");
        assertEquals(Optional.empty(), store().progress());
        cluster.exitCode = 0;
        assertStops(REBOOT, "after 60 s (--timeout) b has not gone down");
    }

    @Test
    void installsAgainWhereTheOldVersionCameBack() {
        Consumer<String> good = cluster.command;
        cluster.command = name -> { };
        assertStops(POSTGRES, "b is back with PostgreSQL 17.5, but --pg-version asks for 17.6");
        cluster.command = good;
        assertHas("command b, restart b, command b, restart b, command c", run(POSTGRES));
    }

    @Test
    void neverPassesAMemberThatStaysAway() {
        cluster.afterStep = () -> cluster.nodes.get("b").awayUntil = Long.MAX_VALUE;
        assertStops(ALL, "the agent of b is unreachable");
        assertStops(ALL, "the agent of b is unreachable");
        assertEquals(List.of("restart b"), cluster.steps);
        cluster.nodes.get("b").awayUntil = 0;
        cluster.nodes.get("b").status.putAll(Map.of("state", "stopped", "postmaster_start_time", ""));
        assertEquals("Would be refused: PostgreSQL on b is not running (stopped)", plan(ALL), "b does not count as done");
    }

    @Test
    void aFailoverStopsItAndMayReplaceTheSwitchover() {
        cluster.afterStep = () -> cluster.leader = cluster.steps.size() > 1 ? "b" : "a";
        assertStops(ALL, "b has taken over from a");
        assertEquals("restart b, restart c, restart a", run(ALL));
    }

    @Test
    void onlyTheHolderOfTheLockTakesSteps() {
        try (RollStore other = store()) {
            other.lock("elsewhere");
            assertRefused(ALL, "another roll is running (elsewhere)", c -> { });
        }
        cluster.afterStep = () -> keys.apply(new Command.LeaseRevoke(leases));
        assertStops(ALL, "has lost its lock");
        assertEquals(List.of("restart b"), cluster.steps);
    }

    /** Makes a member a delayed replica that has been restarted: it replays its own WAL, and receives none. */
    private static void delay(FakeCluster cluster, String name) {
        cluster.nodes.get(name).delayMillis = Duration.ofHours(4).toMillis();
        cluster.nodes.get(name).status.putAll(Map.of("replication_state", "in archive recovery", "timeline", 1,
                "xlog", Map.of("received_location", 1, "replayed_location", 1)));
    }

    @Test
    void aDelayedReplicaNeedNotStream() {
        cluster.config.put("synchronous_mode", "quorum");
        delay(cluster, "c");
        cluster.afterStep = () -> cluster.synchronous = cluster.leader.equals("a") ? "b" : "a";
        assertEquals("restart c, restart b, a to b", run(ALL));
        assertHas("c applies WAL with a delay of 4 h (recovery_min_apply_delay)", plan(ALL));
    }

    @Test
    void aDelayedReplicaIsTheLastChoiceAsSuccessor() {
        cluster.nodes.get("b").delayMillis = 1000;
        assertEquals("restart b, restart c, a to c", run(ALL));
    }

    @Test
    void aLoweredLimitIsLeftForLaterOnADelayedReplica() {
        delay(cluster, "c");
        cluster.pending("max_connections", "100", "50", "a");
        assertHas("c keeps the higher limits", plan(RESTART));
        assertEquals("restart a, restart b", run(RESTART));
        assertHas("c keeps the higher limits", String.join("\n", cluster.said));
    }

    @Test
    void theDelayIsNamedIfEverySuccessorHasOne() {
        assertRefused(ALL, "b is not streaming WAL from a; b applies WAL with a delay of 4 h", fake -> {
            delay(fake, "b");
            delay(fake, "c");
        });
    }
}
