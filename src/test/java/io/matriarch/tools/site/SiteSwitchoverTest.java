package io.matriarch.tools.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.Timeline;
import io.matriarch.site.Sighting;
import io.matriarch.site.SiteOrders;
import io.matriarch.site.SiteStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The command between two sites, killed before and after each of its requests. */
class SiteSwitchoverTest {
    private static final Map<String, Object> SLOTS = Map.of("standby_site", Map.of("cluster_type", "primary"));
    private static final Map<String, Object> FOLLOWED = Map.of("host", "a,a2", "primary_slot_name", "standby_site");

    private final AtomicLong nanos = new AtomicLong();
    private final List<String> said = new ArrayList<>();
    private final Waiting waiting = new Waiting(said::add, Duration.ZERO, nanos::get,
            () -> nanos.addAndGet(Duration.ofMillis(500).toNanos()));
    private FakeSite first;
    private FakeSite second;
    private int untilKill;
    private long written;

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @BeforeEach
    void createSites() {
        first = new FakeSite("a", Map.of("slots", SLOTS));
        second = new FakeSite("b", Map.of("slots", SLOTS, SiteChange.SOURCE, FOLLOWED));
        first.other = second;
        second.other = first;
        first.atRequest = this::pass;
        second.atRequest = this::pass;
        untilKill = -1;
        written = 0;
    }

    private void pass() {
        for (FakeSite site : List.of(second, first)) {
            site.step();
            assertFalse(first.writable && second.writable, "two writable sites");
            if (site.writable) {
                assertTrue(site.position >= written, "a commit is lost");
                written = site.position;
            }
        }
        if (--untilKill == 0) {
            throw new Killed();
        }
    }

    private SwitchoverChecks checks() {
        return new SwitchoverChecks(first.status(), second.status());
    }

    private String begin() {
        return new SiteOrdering(first, "ops", waiting).begin(
                new SiteChange.Demotion(checks().source(), Duration.ZERO, List.of("http://b:8008"), FOLLOWED));
    }

    private SiteSwitchover command(String id) {
        return new SiteSwitchover(first, second, id, "ops", waiting);
    }

    private Optional<SiteChange> record() {
        return SiteChange.in(first.view());
    }

    /** Returns false if the command has ended before the kill. */
    private boolean killAt(int moment) {
        createSites();
        untilKill = moment;
        try {
            command(begin()).finish();
            return false;
        } catch (Killed e) {
            return true;
        }
    }

    @Test
    void aKilledCommandIsFinishedByTheNext() {
        Set<SiteChange.Step> steps = new HashSet<>();
        for (int moment = 1; killAt(moment); moment++) {
            record().map(SiteChange::step).ifPresent(steps::add);
            command(record().map(SiteChange::id).orElseGet(this::begin)).finish();
            assertTrue(second.writable && first.timeline == second.timeline, "killed at " + moment);
            assertEquals(Optional.of(FOLLOWED), second.status().otherSite());
            assertEquals(record().orElseThrow().end(), SiteChange.openingIn(second.view()).orElseThrow().required());
        }
        assertEquals(Set.of(SiteChange.Step.STOPPED, SiteChange.Step.DECIDED, SiteChange.Step.FINISHED), steps);
    }

    @Test
    void aKilledCommandCanBeAbortedOnlyBeforeItsDecision() {
        for (int moment = 1; killAt(moment); moment++) {
            Optional<SiteChange> change = record();
            if (change.filter(open -> open.step() == SiteChange.Step.STOPPED).isPresent()) {
                command(change.get().id()).abort();
                assertTrue(first.writable);
            } else if (change.isPresent()) {
                assertThrows(CtlError.class, () -> command(change.get().id()).abort());
                assertFalse(first.writable);
            }
        }
    }

    @Test
    void aSiteThatMissedTheEndGetsItFromTheStoppedPrimary() {
        second.receives = section -> first.writable || !section.containsKey("primary_slot_name");
        command(begin()).finish();
        assertTrue(second.writable);
        assertEquals(Optional.of(FOLLOWED), second.status().otherSite());
    }

    @Test
    void withoutProgressThisSiteBecomesPrimaryAgain() {
        second.receives = section -> first.writable;
        String id = begin();
        String error = assertThrows(CtlError.class, () -> command(id).finish()).getMessage();
        assertTrue(error.contains("was aborted, because the other site made no progress for 30 s"), error);
        assertTrue(first.writable);
        assertEquals(Optional.of(FOLLOWED), second.source());
    }

    @Test
    void aSiteThatDoesNotAnswerIsAbandonedOnlyBeforeTheDecision() {
        String id = begin();
        second.reachable = false;
        assertThrows(CtlError.class, () -> command(id).finish());
        assertTrue(first.writable);

        createSites();
        String decided = begin();
        second.atRequest = () -> {
            pass();
            second.reachable = !SiteOrders.isDecided(first.view());
        };
        String advice = assertThrows(CtlError.class, () -> command(decided).finish()).getMessage();
        assertFalse(advice.contains("--abort"), advice);
        assertFalse(first.writable);
        String error = assertThrows(CtlError.class,
                () -> new SiteOrdering(first, "ops", waiting).promote(Optional.empty())).getMessage();
        assertTrue(error.contains(SiteOrders.DECIDED), error);
    }

    @Test
    void aSiteThatWasPromotedByHandIsNotAbortedAgainst() {
        String id = begin();
        pass();
        second.promoteByHand();
        BooleanSupplier hasWarned = () -> said.stream().anyMatch(line -> line.contains("someone else has promoted"));
        first.receives = section -> hasWarned.getAsBoolean();
        assertThrows(CtlError.class, () -> command(id).abort());
        command(id).finish();
        assertTrue(hasWarned.getAsBoolean(), said::toString);
    }

    @Test
    void aDemotionByItselfGivesThePositionForThePromotion() {
        SiteChange.End end = new SiteOrdering(first, "ops", waiting).demote(Map.of("host", "b"), Duration.ZERO);
        SiteOrdering promotion = new SiteOrdering(second, "ops", waiting);
        Lsn beyond = new Lsn(end.position().value() + 1);
        assertThrows(CtlError.class, () -> promotion.awaitReplay(beyond, Optional.empty()));
        assertThrows(CtlError.class, () -> promotion.awaitReplay(end.position(), Optional.of(new Timeline(2))));
        promotion.promote(Optional.of(promotion.awaitReplay(end.position(), Optional.empty())));
        assertTrue(second.writable);
    }

    @Test
    void aSiteThatCannotBePromotedIsAnObstacle() {
        second.recordLaterTimeline();
        assertTrue(checks().obstacle().orElseThrow().contains("b would not be promoted"));
    }

    @Test
    void anObstacleThatAppearsBeforeTheDecisionAborts() {
        String id = begin();
        second.recordLaterTimeline();
        String error = assertThrows(CtlError.class, () -> command(id).finish()).getMessage();
        assertTrue(error.contains("b would not be promoted") && first.writable, error);
    }

    @Test
    void aShortGapInTheStreamIsNoObstacle() {
        second.receives = section -> nanos.get() > Duration.ofSeconds(2).toNanos();
        assertEquals(Optional.empty(), SiteSwitchover.examine(first, second::status, waiting).obstacle());
        second.receives = section -> false;
        assertTrue(SiteSwitchover.examine(first, second::status, waiting).obstacle().isPresent());
    }

    @Test
    void theChecksNameWhatIsInTheWay() {
        assertEquals(Optional.empty(), checks().obstacle());
        assertEquals(Map.of("host", "b", "port", 5432, "primary_slot_name", "standby_site"), checks().source());
        assertTrue(checks().obstacleIn(List.of(Sighting.failed("b:5432", "no pg_hba.conf entry"))).orElseThrow()
                .contains("no pg_hba.conf entry"));
        assertTrue(checks().obstacleIn(List.of(new Sighting("b:5432", "", "43", false))).isPresent());
        assertTrue(new SwitchoverChecks(first.status(), first.status()).obstacle().orElseThrow().contains("this site"));
        SiteStatus standby = second.status();
        first.position += 65L << 20;
        assertTrue(new SwitchoverChecks(first.status(), standby).obstacle().orElseThrow().contains("WAL to replay"));
        second.receives = section -> false;
        assertTrue(checks().obstacle().orElseThrow().contains("does not follow timeline 1"));
    }
}
