package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Rule;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Things that happen to clusters, told one at a time. Invariants are checked after every event here too. */
@Tag(Part.SIMULATION)
class StoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @Test
    void aSwitchoverLosesNothingAndIsShort() {
        try (Story story = new Story(1)) {
            Host candidate = story.replicas().get(0);
            story.nemesis().operator().switchover(Optional.of(candidate.name()));
            story.isPrimary(candidate);
            story.whole(20);
            assertEquals(0, story.world().lostCommits());
            assertTrue(story.gap() < 2.5, "the gap is short");
        }
    }

    @Test
    void aLostNodeIsReplacedAndComesBackAsAReplica() {
        try (Story story = new Story(2)) {
            Host lost = story.primary();
            story.world().crash(lost);
            story.until("another primary", 8, () -> !story.world().locks().isHeldBy(lost.name())
                    && story.world().locks().current().isPresent() && story.primary().server().get().acceptsWrites());
            story.world().boot(lost);
            story.whole(30);
            assertNotEquals(lost, story.primary());
        }
    }

    @Test
    void aKilledAgentAdoptsItsRunningPrimary() {
        try (Story story = new Story(3)) {
            Host host = story.primary();
            long started = host.server().orElseThrow().life().startedAt();
            story.world().killAgent(host);
            story.pass(0.2);
            story.world().startAgent(host);
            story.pass(10);
            story.whole(10);
            assertSame(host, story.primary());
            assertEquals(started, host.server().orElseThrow().life().startedAt(), "PostgreSQL was not restarted");
            assertTrue(story.gap() < 0.5, "commits went on");
        }
    }

    @Test
    void anIsolatedPrimaryIsSuspendedBeforeAnotherIsMade() {
        try (Story story = new Story(4)) {
            Host isolated = story.primary();
            story.nemesis().isolate(isolated, 40 * Options.SECOND);
            story.until("the suspension", 3, isolated.server().orElseThrow().life()::isSuspended);
            assertTrue(story.world().locks().isHeldBy(isolated.name()), story::journal);
            story.until("another primary", 10, () -> story.world().locks().current()
                    .filter(grant -> !grant.holder().equals(isolated.name())).isPresent());
            story.until("the end of the isolated primary", 13, () -> !isolated.server().orElseThrow().mayWrite());
            story.pass(28);
            story.whole(30);
        }
    }

    @Test
    void withoutAMajorityNobodyWritesAndThenTheClusterHeals() {
        try (Story story = new Story(5)) {
            Host primary = story.primary();
            story.replicas().forEach(story.world()::killAgent);
            long lost = story.world().now();
            story.until("the suspension", 3, primary.server().orElseThrow().life()::isSuspended);
            // The limit of 15 s counts from the last renewal, not from the suspension.
            double passed = (double) (story.world().now() - lost) / Duration.ofSeconds(1).toNanos();
            story.until("the end of the primary", 16 - passed, () -> !primary.server().orElseThrow().mayWrite());
            story.until("a former primary that can be read", 5, () -> primary.server().orElseThrow().isConnectable());
            story.pass(20);
            assertFalse(story.world().databases().stream().anyMatch(h -> h.server().get().acceptsWrites()));
            primary.server().orElseThrow().crash(true);
            story.until("the same one after a crash", 10, () -> primary.server().orElseThrow().isConnectable());
            assertFalse(primary.server().orElseThrow().acceptsWrites());
            story.world().databases().forEach(story.world()::startAgent);
            story.whole(30);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @Test
    void aCandidateThatDiesWithTheLockInItsHandsIsReplaced() {
        try (Story story = new Story(6)) {
            Host candidate = story.replicas().get(1);
            story.nemesis().operator().switchover(Optional.of(candidate.name()));
            story.until("the hand-over", 10, () -> story.world().locks().isHeldBy(candidate.name()));
            story.world().crash(candidate);
            story.until("another holder", 15, () -> story.world().locks().current()
                    .filter(grant -> !grant.holder().equals(candidate.name())).isPresent());
            story.isPrimary(story.primary());
            story.world().boot(candidate);
            story.whole(60);
        }
    }

    @Test
    void aPowerCutOfAllLosesNothing() {
        try (Story story = new Story(7)) {
            story.world().databases().forEach(story.world()::crash);
            story.pass(5);
            story.world().databases().forEach(story.world()::boot);
            story.whole(60);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @Test
    void aCrashedPostmasterIsStartedInPlace() {
        try (Story story = new Story(8)) {
            Host primary = story.primary();
            primary.server().orElseThrow().crash(true);
            story.isPrimary(primary);
            story.whole(20);
            assertSame(primary, story.primary(), story::journal);
            assertEquals(1, story.world().locks().grants());
        }
    }

    @Test
    void aChangeOfTheRaftLeaderGoesUnnoticed() {
        try (Story story = new Story(9)) {
            for (int i = 0; i < 10; i++) {
                story.world().raft().changeLeader();
                story.pass(20);
            }
            assertEquals(1, story.world().locks().grants());
            assertTrue(story.gap() < 0.3, "commits went on");
        }
    }

    @Test
    void theGuardEndsThePrimaryOfAFrozenAgentBeforeAnotherIsMade() {
        try (Story story = new Story(10)) {
            Host frozen = story.primary();
            story.world().freezeAgent(frozen, 10 * Options.SECOND);
            story.until("the end of the old primary", 3, () -> !frozen.server().orElseThrow().mayWrite());
            assertTrue(story.world().locks().isHeldBy(frozen.name()), story::journal);
            story.until("another holder", 8, () -> story.world().locks().current()
                    .filter(grant -> !grant.holder().equals(frozen.name())).isPresent());
            story.whole(60);
            assertEquals(1, story.world().tally().of("servers ended by the guard"));
        }
    }

    @Test
    void afterAFreezeOfTheWholeMachineTheOldPrimaryCommitsForFiftyMillisecondsAtMost() {
        try (Story story = new Story(12)) {
            Host frozen = story.primary();
            story.nemesis().freezeMachine(frozen, 10 * Options.SECOND);
            story.until("another holder", 8, () -> story.world().locks().current()
                    .filter(grant -> !grant.holder().equals(frozen.name())).isPresent());
            story.isPrimary(story.primary());
            story.until("the end of the old primary", 10.1, () -> !frozen.server().orElseThrow().mayWrite());
            story.whole(60);
        }
    }

    @Test
    void aPrimaryWhoseGuardIsKilledComesBackInPlaceUnderANewOne() {
        try (Story story = new Story(13)) {
            Host primary = story.primary();
            primary.server().flatMap(PgServer::guard).orElseThrow().kill(true);
            story.pass(0.1);
            story.isPrimary(primary);
            story.whole(20);
            assertEquals(1, story.world().locks().grants());
            assertTrue(primary.server().flatMap(PgServer::guard).orElseThrow().isArmed());
        }
    }

    @Test
    void aWitnessAndOneOfTwoServersAreEnough() {
        try (Story story = new Story(11, Options.quiet().of(2, 1))) {
            Host lost = story.primary();
            story.world().crash(lost);
            story.isPrimary(story.replicas().get(0));
            assertTrue(story.world().journal().rules().containsKey(Rule.PROMOTE));
            story.world().boot(lost);
            story.whole(60);
        }
    }

    /** Commits have waited for either replica; the one that is left has not got yet what the other has confirmed. */
    @Test
    void aReplicaThatLagsIsNotTrustedAloneBecauseTheOtherDied() {
        Options withWitnesses = Options.quiet().of(3, 2).with(new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1));
        try (Story story = new Story(15, withWitnesses)) {
            Host primary = story.primary();
            Host slow = story.replicas().get(0);
            Host fast = story.replicas().get(1);
            story.world().operations().streaming().lag(slow.server().orElseThrow(), 8 * Options.SECOND);
            story.pass(15);
            story.world().crash(fast);
            story.pass(5);
            story.world().crash(primary);
            story.pass(10);
            story.world().operations().streaming().usualLag(slow.server().orElseThrow());
            story.world().boot(fast);
            story.world().boot(primary);
            story.whole(60);
        }
    }

    /** The voter whose agent is frozen confirms commits of the former primary, whose agent cannot stop it, until the guard does. */
    @Test
    void aForcedFailoverFromAFrozenAgentLosesNothing() {
        Options five = Options.quiet().of(5, 0).with(new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1));
        try (Story story = new Story(14, five)) {
            Host former = story.primary();
            Host candidate = story.replicas().get(0);
            story.nemesis().operator().failover(candidate.name());
            story.world().freezeAgent(former, 6 * Options.SECOND);
            story.world().freezeAgent(story.replicas().get(1), 6 * Options.SECOND);
            story.isPrimary(candidate);
            story.whole(60);
            assertEquals(0, story.world().lostCommits());
            assertTrue(story.world().journal().rules().containsKey(Rule.CATCH_UP_WITH_VOTER));
        }
    }

    @Test
    void aPrimaryWhoseMachineStandsStillForAMomentAgainAndAgainStays() {
        try (Story story = new Story(16)) {
            Host primary = story.primary();
            for (int i = 0; i < 10; i++) {
                story.nemesis().freezeMachine(primary, 1_500 * Options.MILLI);
                story.pass(4);
            }
            story.whole(20);
            assertSame(primary, story.primary(), story::journal);
            assertEquals(1, story.world().locks().grants());
        }
    }

    @Test
    void aMemberThatMayNotLeadAnyMoreIsPassedOver() {
        try (Story story = new Story(17)) {
            Host lost = story.primary();
            Host barred = story.replicas().get(0);
            Host other = story.replicas().get(1);
            story.nemesis().disturbances().retag(barred, Map.of("nofailover", true));
            story.pass(5);
            story.world().crash(lost);
            story.isPrimary(other);
            story.world().boot(lost);
            story.whole(60);
        }
    }

    /** The sync key still counts on its vote. */
    @Test
    void aVoterThatMayNotLeadAnyMoreStillVotes() {
        try (Story story = new Story(17, Options.quiet().with(new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1)))) {
            Host lost = story.primary();
            Host barred = story.replicas().get(0);
            Host other = story.replicas().get(1);
            story.world().crash(lost);
            story.nemesis().disturbances().retag(barred, Map.of("nofailover", true));
            story.isPrimary(other);
            story.world().boot(lost);
            story.whole(60);
        }
    }

    /** It may be the only one that has the last commits, and cannot lead. */
    @ParameterizedTest
    @EnumSource(names = {"PRIORITY", "QUORUM"})
    void commitsDoNotRestOnAMemberWithoutTheWatchdogThatItRequires(SyncSettings.Mode mode) {
        try (Story story = new Story(21, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
            Host lost = story.primary();
            Host unfit = story.host(story.world().keyHistory().view().sync().orElseThrow().standbys().iterator().next());
            Host other = story.replicas().stream().filter(host -> host != unfit).findFirst().orElseThrow();
            unfit.server().flatMap(PgServer::guard).orElseThrow().loseWatchdog();
            story.world().operations().streaming().lag(other.server().orElseThrow(), 2 * Options.SECOND);
            story.pass(15);
            story.world().crash(lost);
            story.isPrimary(other);
            story.world().operations().streaming().usualLag(other.server().orElseThrow());
            story.world().boot(lost);
            story.whole(60);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @Test
    void aMemberThatHasMoreIsWaitedForWhereAllAnswerSlowly() {
        try (Story story = new Story(19)) {
            Host lost = story.primary();
            Host ahead = story.replicas().get(0);
            Host behind = story.replicas().get(1);
            story.replicas().forEach(host -> host.answers().slow(700 * Options.MILLI, 60 * Options.SECOND));
            story.world().operations().streaming().lag(behind.server().orElseThrow(), 8 * Options.SECOND);
            story.pass(20);
            story.world().crash(lost);
            story.isPrimary(ahead);
            story.world().operations().streaming().usualLag(behind.server().orElseThrow());
            story.world().boot(lost);
            story.whole(60);
        }
    }

    @Test
    void aMemberThatHasReportedMoreIsWaitedForWhenItsAgentStalls() {
        try (Story story = new Story(19, Options.quiet().of(3, 2))) {
            Host ahead = story.replicas().get(0);
            Host behind = story.replicas().get(1);
            story.world().operations().streaming().lag(behind.server().orElseThrow(), 60 * Options.SECOND);
            story.pass(5);
            story.world().crash(story.primary());
            story.until("a free lock", 10, () -> story.world().locks().current().isEmpty());
            story.world().freezeAgent(ahead, 3 * Options.SECOND);
            story.isPrimary(ahead);
        }
    }

    /** The member is cut off while another program streams under its name, and is the first to be there when the primary is lost. */
    @Test
    void nobodyConfirmsCommitsInThePlaceOfAMember() {
        Options synchronous = Options.quiet().with(new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1));
        try (Story story = new Story(20, synchronous)) {
            Host lost = story.primary();
            Host named = story.host(story.world().keyHistory().view().sync().orElseThrow().standbys().iterator().next());
            story.nemesis().disturbances().standIn(named, story.world().now() + 60 * Options.SECOND);
            story.pass(10);
            story.nemesis().isolate(named, 20 * Options.SECOND);
            story.pass(15);
            story.world().crash(lost);
            story.pass(20);
            story.world().boot(lost);
            story.whole(60);
            assertEquals(0, story.world().lostCommits());
        }
    }

    /** What the tag says is meant for replicas. */
    @Test
    void aLeaderThatMayNotLeadAgainKeepsItsSlots() {
        Members members = new Members(List.of(), List.of(), List.of("backup"), 0, Set.of(), Options.SECOND);
        try (Story story = new Story(18, Options.quiet().with(members))) {
            Host primary = story.primary();
            story.pass(20);
            story.nemesis().disturbances().retag(primary, Map.of("nofailover", true));
            story.pass(40);
            assertSame(primary, story.primary(), story::journal);
            assertTrue(primary.server().orElseThrow().slots().containsKey("backup"), story::journal);
            assertTrue(story.world().tally().of("reads of permanent slots") > 10);
        }
    }

    @Test
    void inFailsafeModeThePrimaryLeadsOnWithoutTheStore() {
        try (Story story = new Story(15, Options.quiet().failsafe(true))) {
            Host primary = story.primary();
            long started = primary.server().orElseThrow().life().startedAt();
            story.world().raft().loss(1);
            story.pass(60);
            story.world().raft().loss(0);
            story.whole(60);
            assertTrue(story.gap() < 0.5, "commits went on");
            assertSame(primary, story.primary());
            assertEquals(started, primary.server().orElseThrow().life().startedAt(), "PostgreSQL was not restarted");
        }
    }
}
