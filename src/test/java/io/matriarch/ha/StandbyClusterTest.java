package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.replicaFollowing;
import static io.matriarch.ha.Situation.stopped;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.ha.HaMemory.Purpose;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class StandbyClusterTest {

    private static final Map<String, Object> SECTION = Map.of("host", "far", "port", 5440, "primary_slot_name", "Site-B");
    private static final Upstream REMOTE = new Upstream(new MemberName("remote member"), "far", 5440, Optional.empty(), 0, true,
            Optional.of("site_b"));

    private record Case(Situation seen, Rule rule, String reason, Class<?> effect) {
    }

    @TestFactory
    Stream<DynamicTest> theHolderOfTheLock() {
        Map<String, Case> cases = new TreeMap<>();
        cases.put("follows the remote server", new Case(leading(), Rule.LEADING_STANDBY,
                "no action. I am (a), the standby leader with the lock", null));
        cases.put("has just got the lock", new Case(leading().postgres(replica("host-b:5432")).raced(), Rule.FOLLOW,
                "promoted self to a standby leader by acquiring session lock", Effect.Begin.class));
        cases.put("follows somebody else", new Case(leading().postgres(replica("host-b:5432")), Rule.FOLLOW,
                "promoted self to a standby leader because i had the session lock", Effect.Begin.class));
        cases.put("is a primary", new Case(standby(Situation.leading()), Rule.DEMOTE_CLUSTER,
                "cannot be a real primary in standby cluster", Effect.Begin.class));
        cases.put("was a primary and has stopped", new Case(leading().postgres(stopped(PostgresRole.PRIMARY, "shut down", false)),
                Rule.START_STANDBY_LEADER, "starting as a standby leader because i had the session lock", Effect.Begin.class));
        cases.put("is being stopped", new Case(standby(Situation.leading()).running(new Operation.Stop(Operation.StopMode.FAST, true,
                Duration.ofSeconds(60))), Rule.TASK_RUNS, "updated leader lock during demoting to a standby cluster", null));
        cases.put("switchover", new Case(leading().failover(A, B).asked(Purpose.SWITCHOVER).answer(B, replicaAt(5000)),
                Rule.HAND_OVER_STANDBY, "switchover: demoting myself", Effect.HandOverLeaderLock.class));
        cases.put("paused", new Case(paused(), Rule.LEADING_STANDBY,
                "no action. I am (a), the standby leader with the lock", null));
        cases.put("a key of synchronous replication is left over", new Case(synced(), Rule.LEADING_STANDBY,
                "no action. I am (a), the standby leader with the lock", Effect.DeleteSync.class));
        cases.put("the section is gone", new Case(Situation.leading().postgres(replica("far:5440")), Rule.PROMOTE,
                "promoted self to leader because I had the session lock", Effect.Begin.class));
        return cases.entrySet().stream().map(e -> DynamicTest.dynamicTest(e.getKey(), () -> check(e.getValue())));
    }

    @TestFactory
    Stream<DynamicTest> theOthers() {
        Map<String, Case> cases = new TreeMap<>();
        cases.put("follow the standby leader", new Case(following(), Rule.FOLLOWING,
                "no action. I am (a), a secondary, and following a standby leader (b)", null));
        cases.put("start when nobody leads", new Case(standby(Situation.unlocked()).postgres(stopped(PostgresRole.REPLICA,
                "shut down in recovery", false)), Rule.START_REPLICA, "starting as a secondary", Effect.Begin.class));
        cases.put("race as ever", new Case(standby(Situation.racing()), Rule.ACQUIRE, "trying to acquire the leader lock",
                Effect.AcquireLeaderLock.class));
        cases.put("a primary without the lock", new Case(standby(Situation.leading().lockedBy(B)), Rule.FENCE_NO_LOCK,
                "demoting self because I do not have the lock and I was a leader", Effect.Fence.class));
        Situation founding = Situation.nothingYet();
        founding.settings = founding.settings.with(s -> s.initialConfig = Map.of("standby_cluster", SECTION));
        cases.put("nobody has founded it", new Case(founding, Rule.BOOTSTRAP_STANDBY_LEADER, "trying to bootstrap a new standby leader",
                Effect.ClaimInitialize.class));
        return cases.entrySet().stream().map(e -> DynamicTest.dynamicTest(e.getKey(), () -> check(e.getValue())));
    }

    private static void check(Case c) {
        Decision decision = c.seen.decision();
        assertEquals(c.rule + ": " + c.reason, decision.rule() + ": " + decision.reason());
        List<? extends Class<?>> kinds = decision.effects().stream().map(Object::getClass).toList();
        assertTrue(c.effect == null ? !kinds.contains(Effect.Begin.class) && !kinds.contains(Effect.Fence.class)
                : kinds.contains(c.effect), () -> kinds.toString());
    }

    @Test
    void theRemoteServerIsTheSource() {
        Decision decision = leading().postgres(replica("host-b:5432")).decision();
        assertTrue(decision.effects().contains(new Effect.Begin(new Operation.Follow(Optional.of(REMOTE)))), decision::toString);
    }

    @Test
    void aFollowerThatDoesNotStreamWaitsForAStandbyLeaderAndThenInsists() {
        Situation s = following().postgres(replicaFollowing(Optional.of("host-b:5432"), false));
        assertEquals(Rule.NUDGE, s.decision().rule(), "b publishes that it is the standby leader");
        s.member(B, PostgresRole.REPLICA, Map.of());
        assertEquals(Rule.FOLLOWING, s.decision().rule());
    }

    @Test
    void aMemberWithoutDataNeedsNoLeaderWhereAMethodCanDoWithout() {
        Situation s = Situation.nothingYet();
        s.initialize = Optional.of(Situation.SYSTEM);
        assertEquals("WAIT_FOR_FOUNDER: waiting for leader to bootstrap", s.decision().rule() + ": " + s.decision().reason());
        s.settings = s.settings.with(settings -> settings.leaderless = true);
        Decision decision = s.decision();
        assertEquals("CLONE_WITHOUT_LEADER: trying to bootstrap (without leader)", decision.rule() + ": " + decision.reason());
        assertEquals(List.of(new Effect.Begin(new Operation.CloneWithoutLeader())), decision.effects());
        HaSettings plain = s.settings;
        s.synchronous(new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1), Situation.B, 0, Situation.A);
        assertEquals(Rule.WAIT_FOR_FOUNDER, s.decision().rule(), "it counts as one that has every commit");
        s.sync = Optional.empty();
        s.settings = plain;
        s.initialize = Optional.of("");
        assertEquals(Rule.WAIT_FOR_FOUNDER, s.decision().rule(), "somebody is founding it right now");

        s.initialize = Optional.empty();
        s.settings = s.settings.with(settings -> {
            settings.mayBootstrap = false;
            settings.initialConfig = Map.of("standby_cluster", SECTION);
        });
        assertEquals(Rule.WAIT_FOR_FOUNDER, s.decision().rule(), "somebody may found it yet");
        s.memory = s.memory.with(m -> m.unlockedSince = Optional.of(Situation.NOW.plus(Duration.ofSeconds(-30))));
        assertEquals(Rule.CLONE_WITHOUT_LEADER, s.decision().rule(), "the store has lost it");
    }

    @Test
    void synchronousReplicationIsOff() {
        Map<String, Object> dynamic = new HashMap<>(Map.of("synchronous_mode", "quorum"));
        assertTrue(SettingsMerge.sync(dynamic).isOn());
        dynamic.put("standby_cluster", SECTION);
        assertFalse(SettingsMerge.sync(dynamic).isOn());
    }

    @Test
    void aSectionNeedsAHostAPortOrARestoreCommand() {
        assertEquals(Optional.empty(), StandbyCluster.of(Map.of("standby_cluster", Map.of("primary_slot_name", "x"))));
        assertEquals(Optional.empty(), StandbyCluster.of(Map.of("standby_cluster", Map.of("host", ""))));
        assertEquals(Optional.empty(), StandbyCluster.of(Map.of()));
        StandbyCluster archive = StandbyCluster.of(Map.of("standby_cluster", Map.of("restore_command", "cp %f %p"))).orElseThrow();
        assertEquals(Optional.empty(), archive.upstream());
        assertEquals(Map.of("restore_command", "cp %f %p"), archive.recovery());
        StandbyCluster two = StandbyCluster.of(Map.of("standby_cluster", Map.of("host", "x, y"))).orElseThrow();
        assertEquals("x,y:5432", two.upstream().map(Upstreams::address).orElseThrow());
        assertEquals(REMOTE, StandbyCluster.of(Map.of("standby_cluster", SECTION)).orElseThrow().upstream().orElseThrow());
    }

    /** The leader of a standby cluster keeps appointments as a primary does, and goes on with its own duties before. */
    @Test
    void appointmentsOfAStandbyLeader() {
        Decision calm = leading().decision();
        Decision awaiting = leading().scheduled("2026-11-20T07:00:00+00:00").decision();
        assertEquals(Rule.LEADING_STANDBY, awaiting.rule());
        assertEquals(calm.effects(), awaiting.effects());
        assertEquals("Awaiting switchover at 2026-11-20T07:00:00+00:00 (in 3600 seconds)", awaiting.notes().get(0).text());
        Situation restart = leading();
        restart.intent = restart.intent.withScheduledRestart(Optional.of(new ScheduledRestart(Situation.WALL, "now",
                new RestartConditions(Optional.of("standby_leader"), java.util.OptionalInt.empty(), false), Optional.empty(),
                Optional.empty(), Map.of())));
        assertEquals(Rule.SCHEDULED_RESTART, restart.decision().rule());
    }

    static Situation standby(Situation s) {
        s.config = Map.of("ttl", 30, "standby_cluster", SECTION);
        s.memory = s.memory.with(m -> m.upkeep.config = s.config);
        s.settings = s.settings.with(settings -> settings.standby = StandbyCluster.of(s.config));
        return s;
    }

    private static Situation leading() {
        return standby(Situation.leading()).postgres(replica("far:5440"));
    }

    private static Situation following() {
        Situation s = standby(Situation.following());
        return s.member(B, PostgresRole.STANDBY_LEADER, Map.of());
    }

    private static Situation paused() {
        Situation s = leading();
        s.config = Map.of("ttl", 30, "standby_cluster", SECTION, "pause", true);
        s.memory = s.memory.with(m -> {
            m.paused = true;
            m.upkeep.config = s.config;
        });
        return s;
    }

    private static Situation synced() {
        Situation s = leading();
        s.sync = Optional.of(new SyncState(Optional.of(A), 0, Set.of(B), new Revision(7)));
        return s;
    }

    private static PostgresStatus replica(String following) {
        return replicaFollowing(Optional.of(following), true);
    }
}
