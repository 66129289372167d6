package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.LongTaskStatus.Outcome.Kind;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clones that outlast the source's WAL are not repeated without end. */
class CloneAttemptsTest {

    private final Situation s = Situation.following();
    private final Upstream source = Upstreams.of(s.members.get(Situation.B)).orElseThrow();

    private Rule tick() {
        s.now = s.now.plus(Duration.ofSeconds(30));
        Decision decision = s.decision();
        s.memory = decision.memory();
        s.task = Optional.empty();
        return decision.rule();
    }

    private Rule end(Operation operation, boolean success, Kind kind) {
        s.task = Optional.of(new LongTaskStatus(operation, s.now, Optional.of(new Outcome(success, "", kind))));
        return tick();
    }

    private Rule afterThreeFailures(Kind kind) {
        s.postgres = Situation.nothingYet().postgres;
        for (int i = 0; i < 3; i++) {
            assertEquals(Rule.CLONE, tick());
            end(new Operation.CloneFrom(source, true), false, kind);
        }
        return tick();
    }

    private Rule afterACloneThatIsLeftBehind() {
        s.postgres = Situation.replicaFollowing(Optional.of("host-b:5432"), false);
        end(new Operation.Reinitialize(source, true), true, Kind.CLONED);
        end(new Operation.Follow(Optional.of(source)), true, Kind.WAL_REMOVED);
        return end(new Operation.Follow(Optional.of(source)), true, Kind.WAL_REMOVED);
    }

    @Test
    void failedClonesWaitForAnotherConfiguration() {
        assertEquals(Rule.CLONE, afterThreeFailures(Kind.ORDINARY));
        assertEquals(Rule.CLONES_SUSPENDED, afterThreeFailures(Kind.WAL_REMOVED));
        assertTrue(s.decision().problem().orElseThrow().contains("max_slot_wal_keep_size"));
        s.configRevision = new Revision(99);
        assertEquals(Rule.CLONES_SUSPENDED, afterThreeFailures(Kind.WAL_REMOVED));
        s.lockedBy(Situation.C).member(Situation.C, PostgresRole.PRIMARY, Map.of());
        assertEquals(Rule.CLONE, tick());
    }

    @Test
    void clonesThatNeverCatchUpAreSuspendedUntilOneDoes() {
        for (int round = 0; round < 2; round++) {
            assertEquals(Rule.REPLACE_LEFT_BEHIND, afterACloneThatIsLeftBehind());
            assertEquals(Rule.REPLACE_LEFT_BEHIND, afterACloneThatIsLeftBehind());
            assertEquals(Rule.CLONES_SUSPENDED, afterACloneThatIsLeftBehind());
            assertEquals(Rule.CLONES_SUSPENDED, tick());
            s.postgres = Situation.replicaFollowing(Optional.of("host-b:5432"), true)
                    .with(facts -> facts.replayed = new Lsn(6000));
            assertEquals(Rule.FOLLOWING, tick());
        }
    }

    @Test
    void clonesContinueWhileCommitsWaitForAStandby() {
        s.members.remove(Situation.C);
        s.settings = s.settings.with(settings ->
                settings.sync = new SyncSettings(SyncSettings.Mode.QUORUM, true, 1, -1));
        assertEquals(Rule.CLONE, afterThreeFailures(Kind.WAL_REMOVED));
    }

    @Test
    void aSuspendedReplicaFollowsAnotherSource() {
        for (int i = 0; i < 3; i++) {
            afterACloneThatIsLeftBehind();
        }
        s.settings = s.settings.with(settings -> settings.replicatefrom = Optional.of(Situation.C));
        assertEquals(Rule.FOLLOW, tick());
    }

    @Test
    void theFirstCloneOfAStandbyClusterDoesNotEndInRestartsOfTheAgent() {
        Optional<StandbyCluster> remote = StandbyCluster.of(Map.of("standby_cluster", Map.of("host", "far")));
        s.postgres = Situation.nothingYet().postgres;
        s.settings = Situation.nothingYet().settings.with(settings -> settings.standby = remote);
        s.members.clear();
        s.nobodyLeads().initialize = Optional.empty();
        tick();
        assertEquals(Rule.BOOTSTRAP_STANDBY_LEADER, tick());
        s.initialize = Optional.of("");
        assertEquals(Rule.BOOTSTRAP_STANDBY_LEADER, end(new Operation.Bootstrap(remote), false, Kind.WAL_REMOVED));
        assertEquals(Rule.BOOTSTRAP_STANDBY_LEADER, end(new Operation.Bootstrap(remote), false, Kind.WAL_REMOVED));
        assertEquals(Rule.CLONES_SUSPENDED, end(new Operation.Bootstrap(remote), false, Kind.WAL_REMOVED));
    }
}
