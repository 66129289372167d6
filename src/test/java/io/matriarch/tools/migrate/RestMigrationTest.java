package io.matriarch.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Releases;
import io.matriarch.tools.migrate.Orders.Agent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestMigrationTest {

    private final PatroniWorld world = new PatroniWorld(false);

    private static void assertMoved(PatroniWorld world) {
        Picture now = world.fresh().read();
        assertEquals(Collections.nCopies(3, Agent.OURS), List.copyOf(world.running.values()));
        assertEquals(Optional.of(new MemberName("a")), now.leader());
        assertEquals(PatroniWorld.HISTORY, now.key("history").orElseThrow().value().utf8());
        assertFalse(now.view().isPaused());
        assertTrue(world.isPaused(), "the old store stays paused");
    }

    private static void assertBack(PatroniWorld world) {
        assertEquals(Collections.nCopies(3, Agent.PATRONI), List.copyOf(world.running.values()));
        assertEquals(List.of(world.primary, world.primary, "c"),
                List.of(world.lock, world.syncLeader, world.standbyNames));
        assertEquals(true, world.config.get("synchronous_mode"));
        assertFalse(world.isPaused());
        assertEquals(Optional.empty(), world.fresh().read().holder());
    }

    /** Kills a command at each of its requests (the default run: at a sample), in a new world each time. */
    private static void killEverywhere(boolean raft, Consumer<PatroniWorld> before, Consumer<PatroniWorld> command,
                                       Consumer<PatroniWorld> after) {
        for (int life = 0; ; life += Effort.stride(7)) {
            PatroniWorld world = new PatroniWorld(raft);
            before.accept(world);
            world.life = life;
            try {
                command.accept(world);
                assertTrue(life > 50);
                return;
            } catch (MigrationWorld.Killed e) {
                assertDoesNotThrow(() -> after.accept(world), () -> String.join("\n", world.said));
            }
        }
    }

    private static void assertRefused(String words, Runnable command) {
        String message = assertThrows(MigrationException.class, command::run).getMessage();
        assertTrue(message.contains(words), message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledRunIsResumedOrRolledBack(boolean raft) {
        killEverywhere(raft, any -> { }, PatroniWorld::run, killed -> {
            killed.run();
            assertMoved(killed);
        });
        killEverywhere(raft, any -> { }, PatroniWorld::run, killed -> {
            killed.rollback();
            assertBack(killed);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledRollbackAfterAFailoverIsResumed(boolean raft) {
        killEverywhere(raft, moved -> {
            moved.run();
            moved.failOver();
            moved.put("config", "{\"synchronous_mode\":true,\"ttl\":44}", 0);
        }, PatroniWorld::rollback, killed -> {
            killed.rollback();
            assertBack(killed);
            assertEquals("44", killed.config.get("ttl").toString());
        });
    }

    @Test
    void theClusterStaysPausedUntilEveryHostHasConfirmed() {
        world.operatorMasks = false;
        assertRefused("proven unable to start on a", world::run);
        MemberName first = new MemberName("a");
        assertRefused("not masked permanently", () -> RestMigration.confirm(world.fresh(), first,
                unit -> new PatroniUnit.State("inactive", "", "masked-runtime")));
        RestMigration.confirm(world.fresh(), first, unit -> new PatroniUnit.State("inactive", "", "masked"));
        assertRefused("proven unable to start on b", world::run);
        assertTrue(world.fresh().read().view().isPaused());
    }

    private void assertSaid(String words) {
        assertTrue(world.said.stream().anyMatch(line -> line.contains(words)), () -> String.join("\n", world.said));
    }

    @Test
    void bothDirectionsAskForTolerantHealthChecksAndReportTheGap() {
        for (Runnable command : List.<Runnable>of(world::run, world::rollback)) {
            world.said.clear();
            world.afterStop = () -> assertSaid("'fall 40'");
            command.run();
            assertSaid("a: its health checks failed for at most ");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackKeepsTheRaftMajorityWhileAWaitingPeerStarts(boolean raft) {
        PatroniWorld slow = new PatroniWorld(raft);
        slow.run();
        slow.peerStartSeconds = 15;
        slow.rollback();
        assertBack(slow);
    }

    @Test
    void aLaggingStandbyIsNotAwaitedWhileTheHealthChecksFail() {
        world.standbysLag = true;
        world.run();
        assertEquals(0, world.gap);
    }

    @Test
    void aStandbyThatWasChosenAtTheLastMomentIsAwaitedBeforeTheGateOpens() {
        world.standbysLag = true;
        world.afterStop = () -> {
            world.syncStandbys = Set.of("b");
            world.standbyNames = "b";
        };
        world.run();
        assertEquals(20, world.gap);
        assertSaid("failed for at most 21 s");
    }

    @Test
    void aPrimaryThatIsLostBeforeTheGateOpensIsReplacedByPatroni() {
        world.afterStop = () -> world.lose("a");
        for (Runnable command : List.<Runnable>of(world::run, world::rollback)) {
            world.said.clear();
            assertRefused("timed out", command);
            assertSaid("patronictl resume");
            assertTrue(world.isPaused(), "the primary may only be cut off");
        }
        world.resumeWithoutThePrimary();
        world.rollback();
        assertEquals("c", world.lock);
        assertTrue(Note.required(world.fresh().read()).isRolledBack());
    }

    @Test
    void theLostPrimaryMayReturnBeforeTheRollback() {
        world.afterStop = () -> world.lose("a");
        assertRefused("timed out", world::run);
        world.resumeWithoutThePrimary();
        world.lock = "c";
        world.lost = "";
        world.rollback();
        assertEquals(Agent.PATRONI, world.running.get("a"));
    }

    @Test
    void nothingIsClaimedOfAMemberThatWasDown() {
        world.running.remove("c");
        world.config.put("synchronous_mode", false);
        world.masked.add("c");
        world.run();
        assertSaid("only [a, b] are registered");
        assertSaid("Patroni cannot start on [a, b]");
    }

    /** The world fails the stop of a Patroni whose loop has not seen the pause. */
    @ParameterizedTest
    @ValueSource(ints = {10, 50, 100})
    void aMonitorsRequestsAreNotTakenForACycle(int stuckSeconds) {
        world.isMonitored = true;
        world.stuckUntil = stuckSeconds;
        world.run();
        assertMoved(world);
    }

    @Test
    void aPatroniThatShowsThePauseOfItsLoopIsStoppedWithinSeconds() {
        world.version = "3.0.2";
        world.stuckUntil = 9;
        world.afterStop = () -> assertTrue(world.seconds < 15);
        world.run();
    }

    /** Each phase of the HA loop is tried; in one, the loop shows the pause within a second. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theFormerPrimaryReturnsPausedToPatronisRaft(int phase) {
        PatroniWorld old = new PatroniWorld(true);
        old.version = "3.0.2";
        old.seconds = phase;
        old.run();
        old.failOver();
        old.rollback();
        assertBack(old);
    }

    private static PatroniWorld joinedAfterTheMigration(boolean raft) {
        PatroniWorld joined = new PatroniWorld(raft);
        joined.config.put("synchronous_mode", false);
        joined.controllers.putAll(Map.of("x", true, "y", true)); // the model's Raft answers only with a majority
        joined.running.remove("c");
        joined.masked.add("c");
        joined.run();
        joined.running.put("c", Agent.OURS);
        joined.pass(1);
        return joined;
    }

    @Test
    void aReplicaThatMissedThePauseDoesNotReturnToPatronisRaft() {
        PatroniWorld joined = joinedAfterTheMigration(true);
        assertRefused("nothing was changed", joined::rollback);
        assertTrue(joined.said.stream().anyMatch(line -> line.contains("member c: was not migrated")));
        assertTrue(String.join(" ", joined.said).contains("Patroni's Raft on c"), joined.said::toString);
        assertFalse(joined.fresh().read().view().isPaused());

        joined.running.remove("c");
        joined.pass(10);
        joined.rollback();
        assertEquals(Map.of("a", Agent.PATRONI, "b", Agent.PATRONI), joined.running);
        assertFalse(joined.isPaused());
    }

    @Test
    void aNewReplicaIsNotRefusedIfEveryPeerOfPatronisRaftWasMigrated() {
        PatroniWorld grown = new PatroniWorld(true);
        grown.run();
        grown.put("members/d", "{\"state\":\"running\",\"role\":\"replica\"}", 0);
        for (int peers : List.of(3, 4)) {
            StaleStore store = new StaleStore(grown.fresh().read(), new MemberName("a"), peers, true, false);
            assertEquals(peers - 3, store.checks().stream().filter(one -> one.verdict() == Check.Verdict.BAD).count());
        }
    }

    @Test
    void aPrimaryThatMissedThePauseDoesNotReturnToPatronisRaft() {
        Picture now = joinedAfterTheMigration(true).fresh().read();
        List<Check> refusals = new StaleStore(now, new MemberName("c"), 5, false, false).checks().stream()
                .filter(one -> one.verdict() == Check.Verdict.BAD).toList();
        assertEquals(1, refusals.size());
        assertTrue(refusals.toString().contains("Switch over to a migrated member"), refusals::toString);
    }

    @Test
    void aReplicaThatMissedThePauseReturnsToAnyOtherStore() {
        PatroniWorld joined = joinedAfterTheMigration(false);
        joined.rollback();
        assertEquals(Collections.nCopies(3, Agent.PATRONI), List.copyOf(joined.running.values()));
    }

    @Test
    void aMonitorDoesNotKeepTheOutdatedSyncKey() {
        world.run();
        world.failOver();
        world.isMonitored = true;
        world.afterRequest = () -> {
            if (world.config.get("synchronous_mode").equals(false) && world.stuckUntil == 0) {
                world.stuckUntil = world.seconds + 10;
            }
        };
        world.rollback();
        assertBack(world);
    }

    @Test
    void aProofThatHoldsWhilePatroniRunsIsRefused() {
        world.masked.add("b");
        assertRefused("nothing was changed", world::run);
        assertFalse(world.isPaused());
    }

    @Test
    void theQuorumIsReadAfterPatroniHasStopped() {
        world.config.put("synchronous_mode", "quorum");
        world.syncStandbys = Set.of("b", "c");
        world.standbyNames = "ANY 2 (b,c)";
        world.afterStop = () -> world.standbyNames = "ANY 1 (b,\"C\")";
        world.run();
        assertEquals("{\"leader\":\"a\",\"quorum\":1,\"sync_standby\":\"b,c\"}",
                world.fresh().read().key("sync").orElseThrow().value().utf8());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "b", "*", "ANY 1 (b,c)"})
    void standbysThatDisagreeAreRefused(String names) {
        world.afterStop = () -> world.standbyNames = names;
        assertRefused("it is unknown which replicas have every commit", world::run);
        assertTrue(world.fresh().read().isGated());
    }

    @Test
    void aChangedSystemIdentifierIsRefused() {
        world.run();
        world.put("initialize", "7002", 0);
        assertRefused("system identifier is 7002", world::rollback);
        assertMoved(world);
    }

    @Test
    void managedBackupsNeedAnotherArchiveCommandBeforeARollback() {
        world.config.put("backup", Map.of("repository", "/mnt/backup"));
        world.run();
        assertRefused("WAL then fills the disk", world::rollback);
        assertMoved(world);
    }

    @Test
    void withAnotherArchiveCommandTheRollbackRuns() {
        world.config.put("backup", Map.of("repository", "/mnt/backup"));
        world.config.put("postgresql", Map.of("parameters", Map.of("archive_command", "/bin/true")));
        world.run();
        world.rollback();
        assertBack(world);
    }

    private static void migrateAndStop(PatroniWorld world, List<String> controllers) {
        controllers.forEach(host -> world.controllers.put(host, true));
        world.run();
        world.controllers.replaceAll((host, runs) -> false);
    }

    @Test
    void aRollbackNamesControllersThatAreOffAndDoesWithoutThem() {
        PatroniWorld raft = new PatroniWorld(true);
        migrateAndStop(raft, List.of("x", "y"));
        raft.rollback();
        assertBack(raft);
        String said = String.join("\n", raft.said);
        assertTrue(said.contains("patroni_raft_controller: nothing answers at x:2, y:2."), said);
    }

    @Test
    void aRollbackWithoutControllersCanBeRepeated() {
        killEverywhere(true, raft -> migrateAndStop(raft, List.of("x", "y")), PatroniWorld::rollback, killed -> {
            killed.rollback();
            assertBack(killed);
        });
    }

    @Test
    void controllersOnTheHostsOfMembersAreCounted() {
        PatroniWorld raft = new PatroniWorld(true);
        migrateAndStop(raft, List.of("a", "c"));
        raft.rollback();
        assertBack(raft);
        assertTrue(raft.said.toString().contains("The rollback does without patroni_raft_controller"));
    }

    @Test
    void aRollbackThatNeedsAControllerDoesNotBeginUntilItRuns() {
        PatroniWorld raft = new PatroniWorld(true);
        migrateAndStop(raft, List.of("x", "y", "z"));
        assertThrows(MigrationException.class, raft::rollback);
        String said = String.join("\n", raft.said);
        assertTrue(said.contains("no majority; start patroni_raft_controller"), said);
        assertMoved(raft);

        raft.controllers.replaceAll((host, runs) -> true);
        raft.said.clear();
        raft.rollback();
        assertBack(raft);
        assertFalse(raft.said.toString().contains("nothing answers"));
    }

    @Test
    void aStandbyClusterKeepsItsLeader() {
        world.config.put("standby_cluster", Map.of("host", "remote"));
        world.run();
        assertMoved(world);
        world.rollback();
        assertBack(world);
    }

    @Test
    void theProgressKeyKeepsItsFormat() throws IOException {
        String golden = Files.readString(Path.of("src/test/resources/golden/migration-rest.json")).strip();
        world.run();
        Note written = Note.required(world.fresh().read());
        world.put(Picture.NOTE, golden, 0);
        assertEquals(written, Note.required(world.fresh().read()));
    }

    @ParameterizedTest
    @MethodSource("io.matriarch.harness.Releases#withKeptWal")
    void theProgressKeyOfAReleaseLeadsBack(String release) throws IOException {
        world.run();
        world.put(Picture.NOTE, Files.readString(Releases.file(release + "/migration-key")).strip(), 0);
        world.rollback();
        assertBack(world);
    }

    @Test
    void aRunKeepsTheRaftMajorityWhileAnAgentsPeerStarts() {
        world.peerStartSeconds = 15;
        world.run();
        assertMoved(world);
    }

    @Test
    void patroniIsNotStoppedOnAPrimaryThatWasRebootedInThePause() {
        world.afterRequest = () -> world.isPrimaryStopped = world.isPaused();
        assertRefused("patronictl restart", world::run);
        assertEquals(Agent.PATRONI, world.running.get("a"));
    }

    @Test
    void bothCommandsSayHowToStartAStoppedPrimary() {
        world.afterStop = () -> world.isPrimaryStopped = true;
        assertRefused("matriarch restart", world::run);
        assertRefused("patronictl restart", world::rollback);
        world.isPrimaryStopped = false;
        world.rollback();
        assertBack(world);
    }

    @Test
    void aPrimaryThatIsLostDuringItsOrderGetsTheAdviceToo() {
        world.afterStop = () -> {
            world.lose("a");
            throw new MigrationException("ssh timed out");
        };
        assertRefused("ssh timed out", world::run);
        assertSaid("patronictl resume");
    }
}
