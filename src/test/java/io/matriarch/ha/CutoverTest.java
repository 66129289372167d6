package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Operations;
import io.matriarch.cluster.Operations.Source;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Former;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.harness.SampleSiteChange;
import io.matriarch.harness.SampleUpgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Adds a kind of operation by the recipe in development.md. A test cannot extend an enum or a sealed type, so the toy
 * borrows rules, an effect, and the source of an operation that has no cutover.
 */
class CutoverTest {
    private Source source = Source.SITE;
    private Toy stored = new Toy("toy", "ORDERED", false, Optional.empty());

    record Toy(String kind, String step, boolean forbidsPromotions, Optional<Former> former) {
    }

    private final class ToyCutover implements CutoverKind {
        @Override
        public Labels labels() {
            return new Labels("toy", Rule.OPERATION_WAITS, Rule.OPERATION_RELEASES);
        }

        @Override
        public boolean forbidsPromotions() {
            return stored.forbidsPromotions();
        }

        @Override
        public boolean isDue(Facts f) {
            return true;
        }

        @Override
        public Optional<Former> former() {
            return stored.former();
        }

        @Override
        public Effect record(Facts f, Former former) {
            stored = new Toy("toy", "SWAPPING", true, Optional.of(former));
            return new Effect.UnblockReplay();
        }

        @Override
        public Decision whileHalted(Facts f) {
            return f.decide(Rule.OPERATION_WAITS, Cutover.nobodyWrites(f, this) ? "commits" : "waits", Facts.SOON);
        }
    }

    private Facts facts(Situation member) {
        Operations.Entry key = Situation.stored(stored).entries().get(0);
        member.operations = new Operations(
                List.of(new Operations.Entry(source, key.stored(), key.header(), true, Optional.empty())));
        return Recollection.of(member.seen());
    }

    private Decision tick(Situation member) {
        Decision decision = Cutover.decide(facts(member), new ToyCutover()).orElseThrow();
        member.memory = decision.memory();
        return decision;
    }

    @Test
    void aNewKindStopsThePrimaryAndCommits() {
        Situation primary = Situation.leading();
        tick(primary);
        assertTrue(stored.forbidsPromotions());
        assertInstanceOf(Operation.Stop.class, ((Effect.Begin) tick(primary).effects().get(0)).operation());
        primary.postgres(Situation.stopped(PostgresRole.PRIMARY, "shut down", false));
        assertInstanceOf(Effect.ReleaseLeaderLock.class, tick(primary).effects().get(0));
        assertEquals("toy: the primary has stopped", tick(primary.noHold().nobodyLeads()).reason());
        assertEquals("commits", tick(primary).reason());
    }

    @Test
    void aNewKindOutwaitsAPrimaryThatDoesNotReportItsStop() {
        stored = new Toy("toy", "SWAPPING", true, Optional.of(new Former(Situation.B, new Timeline(1), false)));
        Situation replica = Situation.unlocked();
        assertEquals("waits", tick(replica).reason());
        replica.now = replica.now.plus(facts(replica).longestLife().minusMillis(1));
        assertEquals("waits", tick(replica).reason());
        replica.now = replica.now.plus(Duration.ofMillis(1));
        assertEquals("commits", tick(replica).reason());
    }

    @Test
    void aNewKindEndsAPrimaryThatHasLostTheLock() {
        assertFalse(Cutover.endsPrimary(facts(Situation.agentBack().nobodyLeads())));
        tick(Situation.leading());
        assertEquals(Rule.FENCE_NO_LOCK, Decider.decide(facts(Situation.agentBack().nobodyLeads()).seen()).rule());
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND", "ROLL_LOCK", "ROLL_PROGRESS", "MIGRATION", "UNKNOWN"})
    void aKeyThatTheAgentsDoNotCarryOutProvesNoHalt(Source other) {
        tick(Situation.leading());
        source = other;
        assertFalse(Cutover.isHaltedFor(facts(Situation.unlocked()), Duration.ZERO));
    }

    @Test
    void theHeadersOfTheRealKindsAgreeWithTheirRules() {
        for (UpgradeOperation.Step step : UpgradeOperation.Step.values()) {
            UpgradeOperation upgrade = SampleUpgrade.begun().with(next -> next.step = step);
            assertEquals(upgrade.forbidsPromotions(), Situation.stored(upgrade).hasCutover());
        }
        for (RestoreOperation.Step step : RestoreOperation.Step.values()) {
            RestoreOperation restore =
                    SampleSiteChange.restoreInDrill("42", new Timeline(2)).with(next -> next.step = step);
            assertEquals(new RestoreCutover(restore).forbidsPromotions(), Situation.stored(restore).hasCutover());
        }
        for (SiteChange.Step step : SiteChange.Step.values()) {
            assertFalse(SampleSiteChange.stored(SampleSiteChange.stopped().at(step)).hasCutover());
        }
    }
}
