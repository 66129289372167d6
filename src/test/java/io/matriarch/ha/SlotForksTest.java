package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lineage;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RecordJson;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member a is promoted at position 4000, after b was the primary of timeline 1. */
class SlotForksTest {

    private static final Lsn FORK = new Lsn(4000);
    private final Situation s = Situation.leading();

    @BeforeEach
    void promote() {
        s.postgres = s.postgres.with(facts -> {
            facts.timeline = new Timeline(2);
            facts.lineage = new Lineage(facts.timeline, List.of(new TimelineHistory.Entry(1, FORK, "",
                    Optional.empty(), Optional.empty())), true, Timeline.UNKNOWN);
        });
        after(former(Situation.B, Situation.SYSTEM));
    }

    private static LogicalSlots.Primary former(MemberName member, String system, MemberName... safe) {
        return new LogicalSlots.Primary(member, system, new Timeline(1), Optional.empty(),
                Map.of("feed", List.of(safe)));
    }

    private void after(LogicalSlots.Primary former) {
        store(new LogicalSlots(Map.of("feed", LogicalSlots.Slot.NEW), Optional.of(former)));
    }

    private void store(LogicalSlots slots) {
        s.logicalSlots = new Versioned<>(RecordJson.parse(Versioned.text(slots), LogicalSlots.class), new Revision(8));
    }

    private LogicalSlots stored() {
        return s.logicalSlots.value().orElseThrow();
    }

    private String see(long confirmed, SlotReader reader) {
        s.postgres = s.postgres.withSlots(List.of(new SlotState("feed", Optional.of(new LogicalSlot("shop", "p")),
                false, false, new Lsn(confirmed), false, false).withReader(reader)));
        SlotLedger.update(new Facts(s.seen(), s.memory)).ifPresent(write -> store(write.key()));
        assertEquals(Optional.empty(), SlotLedger.update(new Facts(s.seen(), s.memory)), "one write is enough");
        return stored().slots().get("feed").forked().map(fork -> fork.isCritical() ? "critical" : "warning").orElse("");
    }

    private String idle() {
        return see(9, SlotReader.UNKNOWN);
    }

    private String resume(long start) {
        return see(9, SlotReader.of("START_REPLICATION SLOT \"feed\" LOGICAL " + new Lsn(start) + " (a '1')", ""));
    }

    @Test
    void aResumptionBeyondTheForkIsCriticalEvenAfterTheWarningWasAcknowledged() {
        assertEquals("warning", idle());
        assertEquals(FORK, stored().slots().get("feed").forked().orElseThrow().position());
        store(stored().acknowledging("feed"));
        assertEquals("", idle());
        assertEquals("critical", resume(4001));
        assertEquals("critical", idle());
        store(stored().acknowledging("feed"));
        assertEquals("", resume(4001));
    }

    @Test
    void onlyTheFirstConnectionCounts() {
        assertEquals("warning", resume(4000));
        assertEquals("warning", resume(4500));
        after(former(Situation.B, Situation.SYSTEM));
        see(4400, SlotReader.UNKNOWN);
        assertEquals("warning", resume(4500));
    }

    @Test
    void aPrimaryWithAllWalOfTheFormerOneWarnsOfNothing() {
        after(former(Situation.A, Situation.SYSTEM));
        assertEquals("", idle());
        after(former(Situation.B, Situation.SYSTEM).stoppedAt(new Lsn(3880)));
        assertEquals("", idle());
        after(former(Situation.B, Situation.SYSTEM).stoppedAt(FORK));
        assertEquals("warning", idle());
    }

    @Test
    void aProtectedSlotIsOnlyWatched() {
        after(former(Situation.B, Situation.SYSTEM, Situation.C));
        assertEquals("warning", idle());
        after(former(Situation.B, Situation.SYSTEM, Situation.A));
        assertEquals("", idle());
        assertEquals("critical", resume(4001));
    }

    @Test
    void aVoterIsSafeIfEveryElectionHearsAnAwaitedOne() {
        see(9, SlotReader.of("", "\"b\", other"));
        assertEquals(List.of(Situation.B), stored().primary().orElseThrow().safeSuccessors().get("feed"));
        s.synchronous(new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1),
                Situation.A, 1, Situation.B, Situation.C);
        see(9, SlotReader.of("", "b"));
        assertEquals(List.of(Situation.B, Situation.C), stored().primary().orElseThrow().safeSuccessors().get("feed"));
    }

    @Test
    void anUndoIsCriticalButAnUpgradeIsNot() {
        UpgradeOperation.Order order = new UpgradeOperation.Order(17, 18, Optional.empty(), List.of(), Situation.B,
                Optional.empty(), Optional.empty(), Duration.ZERO, List.of(), false, List.of());
        for (boolean undone : List.of(false, true)) {
            UpgradeOperation upgrade = UpgradeOperation.begin("u", "ops", Situation.WALL, order, Optional.empty())
                    .with(next -> {
                        next.step = UpgradeOperation.Step.FINISHED;
                        next.returnsTo = undone ? Optional.of(Situation.A) : Optional.empty();
                        next.floor = Optional.of(
                                new RestoreOperation.Floor("u", Situation.SYSTEM, new Timeline(1), Optional.of("43")));
                    });
            StoredKey key = new StoredKey("/service/main/operations/current", Versioned.text(upgrade),
                    new Revision(8), LeaseId.NONE);
            s.operations = ClusterDocuments.view(ClusterKeys.of("service", "main"), new Revision(9), List.of(key))
                    .operations();
            after(former(Situation.B, "43", Situation.A));
            assertEquals(undone ? "critical" : "", idle());
        }
    }

    private void promoteAgain() {
        s.postgres = s.postgres.with(facts -> {
            facts.timeline = new Timeline(3);
            facts.lineage = new Lineage(facts.timeline, List.of(facts.lineage.forks().get(0),
                    new TimelineHistory.Entry(2, new Lsn(4800), "", Optional.empty(), Optional.empty())), true,
                    Timeline.UNKNOWN);
        });
    }

    @Test
    void theConsumerMayHaveReadFromAPrimaryThatRecordedNothing() {
        promoteAgain();
        assertEquals("warning", resume(4500));
    }

    @Test
    void aConsumerThatMissedTwoFailoversIsComparedWithTheFirst() {
        idle();
        store(new LogicalSlots(stored().slots(), Optional.of(new LogicalSlots.Primary(Situation.C, Situation.SYSTEM,
                new Timeline(2), Optional.empty(), Map.of()))));
        promoteAgain();
        assertEquals(List.of(new Lsn(4800).toString()), SlotLedger.update(new Facts(s.seen(), s.memory)).orElseThrow()
                .events().stream().map(event -> event.facts().get("fork")).toList(), "each fork has its event");
        assertEquals("critical", resume(4500));
    }

    @Test
    void aForcedPromotionProtectsNoSlot() {
        after(former(Situation.B, Situation.SYSTEM, Situation.A));
        Facts f = new Facts(s.seen(), s.memory);
        SlotForks.attend(f, f.decide(Rule.FORCED_PROMOTION, "", Facts.SOON)).effects()
                .forEach(effect -> store(((Effect.WriteLogicalSlots) effect).key()));
        assertEquals("warning", idle());
    }

    @Test
    void aLateFirstLookProvesNothingAboutAConsumerThatHasReadOn() {
        SlotReader reader = new SlotReader(Optional.of(new Lsn(4500)), List.of());
        assertEquals("critical", see(4500, reader));
        after(former(Situation.B, Situation.SYSTEM));
        s.history = new TimelineHistory(true, s.postgres.lineage().forks());
        assertEquals("warning", see(4500, reader));
    }
}
