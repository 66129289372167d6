package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.PostgresStatus.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The consumers of failover slots wait for standbys that would suffice for a commit. */
class StandbySlotsTest {

    private static final String BOTH = "ANY 1 (b,c)";
    private static final long END = 100 << 20;

    private static SyncSettings quorum(boolean manages) {
        return SettingsMerge.sync(Map.of("synchronous_mode", "quorum", "manage_synchronized_standby_slots", manages));
    }

    private static Replica row(String name, long flushed) {
        return new Replica("r", name, Optional.empty(), "streaming", "quorum", 1, new Lsn(END), new Lsn(flushed),
                new Lsn(flushed));
    }

    private static Situation primary(List<String> listed, Replica... rows) {
        Situation s = Situation.leading().synchronous(quorum(true), A, 1, B, C).waited(BOTH, 60, 4000, Set.of(B, C));
        return s.postgres(s.postgres.with(facts -> {
            facts.serverVersion = 180_001;
            facts.slots = List.of("b", "c");
            facts.replicas = List.of(rows);
            facts.standbyNames = new StandbyNames(BOTH, BOTH, true, listed);
        }));
    }

    private static List<Effect> reloads(Situation s) {
        return s.decision().effects().stream()
                .filter(e -> e instanceof Effect.SetStandbyNames || e instanceof Effect.SetStandbySlots).toList();
    }

    private static List<Effect> list(String... slots) {
        return List.of(new Effect.SetStandbySlots(List.of(slots)));
    }

    private static List<Effect> names(String names, String... slots) {
        return List.of(new Effect.SetStandbyNames(names, Optional.of(List.of(slots))));
    }

    @Test
    void oneStandbyOfAQuorumIsListedAndStays() {
        assertEquals(list("b"), reloads(primary(List.of(), row("b", END), row("c", END))));
        assertEquals(List.of(), reloads(primary(List.of("c"), row("b", END), row("c", END - 100))));
    }

    @Test
    void aLostStandbyIsReplacedInTheSameReloadAsTheNames() {
        assertEquals(names("ANY 1 (c)", "c"), reloads(primary(List.of("b"), row("c", END))));
    }

    @Test
    void aStalledOrLaggingStandbyIsReplaced() {
        assertEquals(list("c"), reloads(primary(List.of("b"), row("b", END / 2), row("c", END))));
        Situation s = primary(List.of("b"), row("b", END - 1), row("c", END));
        Tick before = s.now.plus(Duration.ofSeconds(-2));
        s.memory = s.memory.with(m -> m.sync.waits = Map.of(B, new FlushWait(new Lsn(END - 1), before, before)));
        assertEquals(list("c"), reloads(s));
    }

    @Test
    void theListIsEmptiedOnlyAfterTheSyncKey() {
        assertEquals(List.of(), reloads(primary(List.of("b"))));
        assertEquals(names(""), reloads(primary(List.of("b")).synchronous(quorum(true), A, 0)));
    }

    @Test
    void aStandbyPreparesAListWithoutThePrimary() {
        Situation s = Situation.following().synchronous(quorum(true), B, 1, A, C);
        s.postgres(s.postgres.with(facts -> facts.serverVersion = 170_007));
        assertEquals(names(BOTH, "c"), reloads(s));
    }

    @Test
    void aMissingSlotIsListedOnlyIfPostgresAcceptsIt() {
        Situation s = primary(List.of(), row("b", END), row("c", END));
        assertEquals(list("b"), reloads(s.postgres(s.postgres.with(facts -> facts.slots = List.of()))));
        assertEquals(List.of(), reloads(s.postgres(s.postgres.with(facts -> facts.serverVersion = 170_006))));
    }

    @Test
    void aNewSlotDoesNotConfirmWalForItsStandby() {
        SlotState feed = new SlotState("feed", Optional.of(new LogicalSlot("shop", "pgoutput")), true, false,
                new Lsn(10), false, true);
        Situation s = primary(List.of("b"));
        assertEquals(List.of(new SlotStep.CreatePhysical("b", true)), stepsOfB(s));
        assertEquals(List.of(new SlotStep.CreatePhysical("b", false)), stepsOfB(s, feed));
        s.members.remove(B);
        SlotState idle = new SlotState("b", Optional.empty(), false, true, new Lsn(10), false, false);
        assertEquals(1, stepsOfB(s, idle).size());
        assertEquals(List.of(), stepsOfB(s, feed, idle), "the member would create it again, at a later position");
    }

    private static List<SlotStep> stepsOfB(Situation s, SlotState... slots) {
        s.postgres(s.postgres.with(facts -> facts.slotStates = List.of(slots)));
        Facts f = new Facts(s.seen(), s.memory);
        return SlotDuty.steps(f, WantedSlots.of(f, f.view().orElseThrow())).stream()
                .filter(step -> step.name().equals("b")).toList();
    }

    @Test
    void turningTheKeyOffRemovesTheList() {
        Situation s = primary(List.of("b"), row("b", END), row("c", END));
        assertEquals(list(), reloads(s.synchronous(quorum(false), A, 1, B, C)));
    }

    @Test
    void nothingIsListedWithoutTheKeyOrSlotsOrBeforeVersion17() {
        Situation off = primary(List.of(), row("c", END)).synchronous(quorum(false), A, 1, B, C);
        Situation old = primary(List.of(), row("c", END));
        old.postgres(old.postgres.with(facts -> facts.serverVersion = 160_009));
        Situation slotless = primary(List.of(), row("c", END));
        slotless.settings = slotless.settings.with(settings -> settings.useSlots = false);
        for (Situation s : List.of(off, old, slotless)) {
            assertEquals(List.of(new Effect.SetStandbyNames("ANY 1 (c)")), reloads(s));
        }
    }
}
