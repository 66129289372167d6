package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.Decision.Note;
import io.matriarch.ha.HaMemory.Purpose;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A switchover does not leave the consumer of a logical slot behind. */
class SlotCopiesTest {

    private static Decision move(MemberName from, boolean failoverSlot, Optional<Map<String, Boolean>> copies) {
        SlotState slot = new SlotState("cdc", Optional.of(new LogicalSlot("app", "pgoutput")), true, true, new Lsn(100), false, failoverSlot);
        return Situation.leading().postgres(Situation.primary().withSlots(List.of(slot))).failover(from, B).asked(Purpose.SWITCHOVER)
                .answer(B, Situation.replicaAt(5000).withSlotCopies(copies)).decision();
    }

    @Test
    void aSwitchoverToAMemberWithoutACopyIsRefused() {
        Decision decision = move(A, true, Optional.of(Map.of()));
        assertEquals(Rule.SWITCHOVER_CLEARED, decision.rule());
        assertTrue(decision.notes().get(0).text().contains("no copy of logical slot cdc"), decision.notes().toString());
    }

    @Test
    void aUsableCopyOrAnUnknownStateOrAnUnmanagedSlotIsNoObstacle() {
        for (Decision decision : List.of(move(A, true, Optional.of(Map.of("cdc", true))), move(A, true, Optional.empty()), move(A, false, Optional.of(Map.of())))) {
            assertEquals(Rule.SWITCHOVER_STOPS, decision.rule());
            assertEquals(List.of(), decision.notes());
        }
    }

    @Test
    void aManualFailoverAndAnUnprovenCopyProceedWithAWarning() {
        for (Decision decision : List.of(move(null, true, Optional.of(Map.of())), move(A, true, Optional.of(Map.of("cdc", false))))) {
            assertEquals(Rule.SWITCHOVER_STOPS, decision.rule());
            assertEquals(List.of(Note.warning(B + " has no copy of logical slot cdc that is known to be usable")), decision.notes());
        }
    }

    @Test
    void everyRefusalReachesTheJournalWithItsReason() {
        Chronicle chronicle = new Chronicle();
        Situation refusing = Situation.leading().failover(A, B).asked(Purpose.SWITCHOVER);
        Revision request = refusing.seen().cluster().orElseThrow().failover().orElseThrow().modified();
        for (int attempt = 0; attempt < 2; attempt++) {
            List<JournalEvent> told = chronicle.tell(refusing.seen(), refusing.decision(), Optional.empty(), Optional.empty()).stream().toList();
            assertEquals(List.of("Member b is not reachable", "switchover: no healthy members found, switchover is not possible"), DroppedRequest.reasons(told, request));
            assertEquals(List.of(), DroppedRequest.reasons(told, new Revision(request.value() + 1)));
        }
    }
}
