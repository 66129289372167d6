package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Members a (leads), b, c (replicatefrom b), d (nofailover); permanent slots s2 and l1; the slot of one that is gone is retained. */
class SlotsTest {

    private static final MemberName D = new MemberName("d");
    private static final LogicalSlot LOGICAL = new LogicalSlot("postgres", "pgoutput");
    private static final Map<String, Object> PERMANENT = permanent();

    private static Map<String, Object> permanent() {
        Map<String, Object> slots = new HashMap<>(Map.of("l1", Map.of("type", "logical", "database", "postgres", "plugin", "pgoutput")));
        slots.put("s2", null);
        return slots;
    }

    /** The view as member {@code me} sees it, with a status key that says how far the slots are. */
    private static Facts facts(MemberName me, Map<String, Object> dynamic) {
        return facts(me, dynamic, me.equals(D), false, me.equals(C) ? Optional.of(B) : Optional.empty());
    }

    private static Facts facts(MemberName me, Map<String, Object> dynamic, boolean nofailover, boolean nostream, Optional<MemberName> from) {
        Situation s = me.equals(A) ? Situation.leading() : Situation.following();
        s.member(A, PostgresRole.PRIMARY, Map.of()).member(B, PostgresRole.REPLICA, Map.of()).member(D, PostgresRole.REPLICA, Map.of("nofailover", true));
        s.member(C, PostgresRole.REPLICA, Map.of("replicatefrom", "b"));
        Member c = s.members.get(C);
        s.members.put(C, new Member(C, c.modified(), at(c.record(), 300)));
        s.settings = s.settings.with(settings -> {
            settings.me = me;
            settings.nofailover = nofailover;
            settings.nostream = nostream;
            settings.replicatefrom = from;
            settings.standby = StandbyCluster.of(dynamic);
            settings.slots = SlotSettings.of(dynamic);
        });
        s.config = dynamic;
        Observation seen = s.seen();
        ClusterView old = seen.cluster().orElseThrow();
        Map<String, Lsn> positions = Map.of("a", new Lsn(1000), "b", new Lsn(900), "c", new Lsn(250), "s2", new Lsn(700), "l1", new Lsn(650));
        ClusterView view = new ClusterView(old.revision(), old.initialize(), Optional.of(new LeaderLock(A,
                me.equals(A) ? Situation.LEASE : new LeaseId(88), new Revision(5))), s.members, new DynamicConfig(dynamic, new Revision(3)),
                old.failover(), old.history(), new ClusterStatus(new Lsn(5000), positions, List.of("gone")), old.sync(), old.failsafe());
        return new Facts(new Observation(seen.now(), seen.wall(), Optional.of(view), seen.lock(), seen.postgres(), Map.of(),
                Optional.empty(), seen.intent(), seen.settings(), seen.memory()), seen.memory());
    }

    private static Member.MemberRecord at(Member.MemberRecord r, long position) {
        return new Member.MemberRecord(r.connUrl(), r.apiUrl(), r.state(), r.role(), r.version(), Optional.of(new Lsn(position)),
                r.receiveLsn(), r.replayLsn(), r.replicationState(), r.timeline(), r.pause(), r.tags(), r.extra());
    }

    private static String wanted(MemberName me, Map<String, Object> dynamic) {
        return wanted(facts(me, dynamic));
    }

    private static String wanted(Facts f) {
        return WantedSlots.of(f, f.view().orElseThrow()).entrySet().stream().map(e -> e.getKey() + (e.getValue().active() ? " act"
                : e.getValue().logical().isPresent() ? "" : e.getValue().target().map(t -> " " + t.value()).orElse("")))
                .collect(Collectors.joining(", "));
    }

    @TestFactory
    Stream<DynamicTest> whatEachMemberIsToHave() {
        Map<String, Object> kept = Map.of("ttl", 30, "slots", PERMANENT);
        Map<String, Object> notKept = Map.of("ttl", 30, "slots", PERMANENT, "member_slots_ttl", 0);
        Map<String, String> table = new TreeMap<>();
        table.put("a", "b act, c 300, d act, gone, l1, s2 act | b act, d act, gone, l1, s2 act");
        table.put("b", "a 1000, c act, d, gone, l1, s2 700 | c act, gone, l1, s2 700");
        table.put("c", "a 1000, b 900, d, gone, l1, s2 700 | gone, l1, s2 700");
        table.put("d", " | ");
        return table.entrySet().stream().map(row -> DynamicTest.dynamicTest(row.getKey(), () -> assertEquals(row.getValue(),
                wanted(new MemberName(row.getKey()), kept) + " | " + wanted(new MemberName(row.getKey()), notKept))));
    }

    /** Tags say what a replica is for: the one that leads all the same has the slots of a leader, and its consumers lose nothing. */
    @TestFactory
    Stream<DynamicTest> noTagOfTheLeaderTakesSlotsFromIt() {
        Map<String, Facts> leaders = new TreeMap<>();
        for (String key : List.of("{}", "member_slots_ttl", "standby_cluster")) {
            Map<String, Object> dynamic = new HashMap<>(Map.of("ttl", 30, "slots", PERMANENT));
            dynamic.putAll(key.equals("member_slots_ttl") ? Map.of(key, 0) : key.equals("standby_cluster") ? Map.of(key, Map.of("host", "h")) : Map.of());
            leaders.put("nofailover " + key, facts(A, dynamic, true, false, Optional.empty()));
            leaders.put("nostream " + key, facts(A, dynamic, false, true, Optional.empty()));
            leaders.put("replicatefrom " + key, facts(A, dynamic, false, false, Optional.of(B)));
            leaders.put("all " + key, facts(A, dynamic, true, true, Optional.of(C)));
        }
        return leaders.entrySet().stream().map(row -> DynamicTest.dynamicTest(row.getKey(), () -> {
            Facts untagged = facts(A, row.getValue().view().orElseThrow().config().document());
            assertEquals(wanted(untagged), wanted(row.getValue()));
            assertEquals(steps(untagged, all()), steps(row.getValue(), all()));
        }));
    }

    @TestFactory
    Stream<DynamicTest> noTagOfTheLeaderTakesSlotsFromItsReplicas() {
        Map<String, Object> dynamic = Map.of("ttl", 30, "slots", PERMANENT);
        return Stream.of(Map.<String, Object>of("nofailover", true), Map.<String, Object>of("nostream", true), Map.<String, Object>of("replicatefrom", "c"))
                .flatMap(tags -> Stream.of(B, C).map(me -> DynamicTest.dynamicTest(me + " under " + tags, () -> {
                    Facts f = facts(me, dynamic);
                    TreeMap<MemberName, Member> members = new TreeMap<>(f.view().orElseThrow().members());
                    members.computeIfPresent(A, (name, a) -> new Member(A, a.modified(), tagged(a.record(), tags)));
                    assertEquals(wanted(f), wanted(seeing(f, members)));
                })));
    }

    @Test
    void aStandbyClusterHasNoLogicalSlots() {
        assertEquals("b act, c 300, d act, gone, s2 act", wanted(A, Map.of("slots", PERMANENT, "standby_cluster", Map.of("host", "h"))));
    }

    @Test
    void aLogicalSlotIsNotNamedLikeAMember() {
        assertEquals("b act, c 300, d act, gone", wanted(A, Map.of("slots", Map.of("b", Map.of("database", "x", "plugin", "y")))));
    }

    @Test
    void aSlotForTheOtherKindOfClusterIsNotMade() {
        Map<String, Object> slots = Map.of("p", Map.of("type", "physical", "cluster_type", "primary"), "s",
                Map.of("type", "physical", "cluster_type", "standby"));
        assertEquals("b act, c 300, d act, gone, p act", wanted(A, Map.of("slots", slots)));
        assertEquals("b act, c 300, d act, gone, s act", wanted(A, Map.of("slots", slots, "standby_cluster", Map.of("host", "h"))));
    }

    @Test
    void namesThatNeedTheSameSlotAreNamed() {
        Situation s = Situation.leading().member(new MemberName("b.1"), PostgresRole.REPLICA, Map.of())
                .member(new MemberName("b-1"), PostgresRole.REPLICA, Map.of());
        s.settings = s.settings.with(settings ->
                settings.slots = SlotSettings.of(Map.of("slots", Map.of("c", Map.of("database", "x", "plugin", "y")))));
        assertEquals(List.of("Permanent logical replication slot 'c' has the name of the slot of member c and is not created",
                "Following cluster members share a replication slot name: b-1, b.1 map to b_1"),
                s.decision().notes().stream().map(Decision.Note::text).toList());
    }

    private record Case(List<SlotState> there, String steps) {
    }

    @TestFactory
    Stream<DynamicTest> whatIsDoneOnAReplica() {
        Map<String, Case> cases = new TreeMap<>();
        cases.put("what is missing", new Case(List.of(), "create a, create c, create d, create gone, create s2"));
        cases.put("what is unknown", new Case(with(slot("x", 1)), "drop unknown x"));
        cases.put("what is unknown and in use", new Case(with(new SlotState("x", Optional.empty(), true, false, Lsn.ZERO, false, false)), ""));
        cases.put("what is to be ignored", new Case(with(slot("mine", 1)), ""));
        cases.put("what is ignored by its plugin", new Case(with(logical("w", 1, "wal2json", false)), ""));
        cases.put("what PostgreSQL keeps by itself", new Case(with(logical("f", 1, "pgoutput", false), failover("g", 1)), "drop unknown f, drop unknown g"));
        cases.put("what lags", new Case(replacing(slot("a", 400)), "advance a 1000"));
        cases.put("what is ahead", new Case(replacing(slot("a", 1400)), ""));
        cases.put("what has nothing reserved", new Case(replacing(slot("a", 0)), "drop a"));
        cases.put("what holds old rows back", new Case(replacing(new SlotState("d", Optional.empty(), false, true, new Lsn(7), false, false)), "drop d"));
        cases.put("what has lost its WAL", new Case(replacing(new SlotState("a", Optional.empty(), false, false, new Lsn(1), true, false)), "drop a, advance a 1000"));
        cases.put("what is of another kind", new Case(replacing(logical("s2", 700, "pgoutput", false)), "drop s2"));
        cases.put("a logical slot that may be of no use after a failover", new Case(replacing(logical("l1", 650, "pgoutput", false).unproven()),
                "prove l1 by b on a"));
        cases.put("a logical slot that lags", new Case(replacing(logical("l1", 600, "pgoutput", false)), "advance l1 650"));
        return cases.entrySet().stream().map(e -> DynamicTest.dynamicTest(e.getKey(), () -> assertEquals(e.getValue().steps,
                steps(e.getValue().there))));
    }

    @Test
    void aCopyGivesWayOnlyWhenThePrimaryHasAFailoverSlot() {
        assertEquals(List.of(), stepsOfSlot(Situation.following(), "l1", true, 170_000), "not converted yet");
        assertEquals(List.of(), stepsOfSlot(Situation.following(), "l2", false, 170_000));
        assertEquals(List.of(), stepsOfSlot(Situation.following(), "l2", true, 160_000));
        assertEquals(List.of(), stepsOfSlot(Situation.leading(), "l2", true, 170_000), "it has unread changes");
        assertEquals(List.of(new SlotStep.Drop("l2", false, SlotStep.Reason.SUPERSEDED)),
                stepsOfSlot(Situation.following(), "l2", true, 170_000));
    }

    @Test
    void aFailoverSlotIsCreatedFromVersion17On() {
        Situation copying = Situation.leading();
        copying.config = Map.of("postgresql", Map.of("parameters", Map.of("sync_replication_slots", "on")));
        assertEquals(List.of(new SlotStep.CreateLogical("l3", LOGICAL, false)),
                stepsOfSlot(copying, "l3", true, 160_000));
        assertEquals(List.of(new SlotStep.CreateLogical("l3", LOGICAL, false)),
                stepsOfSlot(copying, "l3", false, 170_000));
        assertEquals(List.of(new SlotStep.CreateLogical("l3", LOGICAL, false)),
                stepsOfSlot(Situation.leading(), "l3", true, 170_000), "PostgreSQL would not copy it");
        assertEquals(List.of(new SlotStep.CreateLogical("l3", LOGICAL, true)),
                stepsOfSlot(copying, "l3", true, 170_000));
    }

    /** The member has the ordinary logical slots l1 and l2. The primary has recorded l2 as a failover slot. */
    private static List<SlotStep> stepsOfSlot(Situation s, String name, boolean failover, int version) {
        s.settings = s.settings.with(settings -> settings.slots = SlotSettings.of(Map.of("slots",
                Map.of(name, Map.of("database", "postgres", "plugin", "pgoutput", "failover", failover)))));
        s.postgres = s.postgres.with(facts -> {
            facts.serverVersion = version;
            facts.slotStates = Stream.of("l1", "l2").map(slot ->
                    new SlotState(slot, Optional.of(LOGICAL), false, false, new Lsn(650), false, false)).toList();
        });
        LogicalSlots.Primary primary =
                new LogicalSlots.Primary(B, "1", new Timeline(1), Optional.empty(), Map.of("l2", List.of()));
        s.logicalSlots =
                new Versioned<>(Optional.of(new LogicalSlots(Map.of(), Optional.of(primary))), new Revision(8));
        Facts f = new Facts(s.seen(), s.memory);
        return SlotDuty.steps(f, WantedSlots.of(f, f.view().orElseThrow())).stream()
                .filter(step -> step.name().equals(name)).toList();
    }

    @Test
    void noSlotIsDroppedOverAnUnreadableDatabaseName() {
        Facts f = facts(B, Map.of("slots", Map.of("listed", Map.of("database", "shop", "plugin", "pgoutput")),
                "ignore_slots", List.of(Map.of("database", "shop"))));
        for (String name : List.of("listed", "ignored")) {
            for (String database : List.of("other", "sh\uFFFDp", "sh\u001fop")) {
                SlotState slot = new SlotState(name, Optional.of(new LogicalSlot(database, "pgoutput")), false, false,
                        Lsn.ZERO, false, false);
                assertEquals(database.equals("other"), steps(f, List.of(slot)).contains(name), name + database);
            }
        }
    }

    @Test
    void anUnreadableDatabaseNameProtectsNoSlotThatNoEntryCanMean() {
        SlotState slot = inDatabase("l1", "sh\uFFFDp");
        Map<String, Object> removed = Map.of("ignore_slots", List.of(Map.of("name", "other"),
                Map.of("database", "shop", "plugin", "wal2json")));
        Map<String, Object> site = Map.of("slots", PERMANENT, "standby_cluster", Map.of("host", "elsewhere"));
        for (MemberName member : List.of(A, B)) {
            for (Map<String, Object> dynamic : List.of(removed, site)) {
                Facts f = having(facts(member, dynamic), List.of(slot));
                SlotStep first = SlotDuty.steps(f, WantedSlots.of(f, f.view().orElseThrow())).get(0);
                assertEquals("drop unknown l1", text(first), member + " " + dynamic);
                assertEquals(List.of(), ((SlotStep.Drop) first).configuredDatabases());
            }
        }
    }

    @Test
    void theCopyInARenamedDatabaseAdvancesUnderTheNewName() {
        for (String database : List.of("store", "sh\u001fop", "sh\uFFFDp")) {
            SlotState copy = inDatabase("l1", database);
            Facts f = having(facts(B, Map.of("slots", PERMANENT)), List.of(copy));
            List<SlotStep> expected = database.equals("sh\uFFFDp") ? List.of()
                    : List.of(new SlotStep.Advance("l1", new Lsn(650), copy.logical()));
            assertEquals(expected, SlotDuty.steps(f, WantedSlots.of(f, f.view().orElseThrow())).stream()
                    .filter(SlotStep.Advance.class::isInstance).toList(), database);
        }
    }

    private static SlotState inDatabase(String name, String database) {
        return new SlotState(name, Optional.of(new LogicalSlot(database, "pgoutput")), false, false, new Lsn(600),
                false, false);
    }

    @Test
    void aDropNamesTheDatabaseThatMayHaveBeenRenamed() {
        Facts f = facts(B, Map.of("slots", Map.of("listed", Map.of("database", "shop", "plugin", "pgoutput")),
                "ignore_slots", List.of(Map.of("name", "ignored", "database", "shop"))));
        for (String name : List.of("listed", "ignored", "unknown")) {
            Facts renamed = having(f, List.of(new SlotState(name, Optional.of(new LogicalSlot("store", "pgoutput")),
                    false, false, Lsn.ZERO, false, false)));
            SlotStep first = SlotDuty.steps(renamed, WantedSlots.of(renamed, renamed.view().orElseThrow())).get(0);
            assertEquals(name.equals("unknown") ? List.of() : List.of("shop"),
                    ((SlotStep.Drop) first).configuredDatabases());
        }
    }

    @Test
    void anEntryWithoutANameKeepsARenamedSlotOnlyOnThePrimary() {
        SlotSettings settings = SlotSettings.of(Map.of("ignore_slots", List.of(Map.of("database", "shop"))));
        SlotState slot = new SlotState("feed", Optional.of(LOGICAL), false, false, Lsn.ZERO, false, false);
        assertEquals(List.of("shop"), settings.otherDatabases(slot, true));
        assertEquals(List.of(), settings.otherDatabases(slot, false));
    }

    private static String steps(List<SlotState> there) {
        Map<String, Object> dynamic = Map.of("slots", PERMANENT, "ignore_slots", List.of(Map.of("name", "mine", "type", "physical"), Map.of("plugin", "wal2json")));
        return steps(facts(B, dynamic), there);
    }

    private static String steps(Facts f, List<SlotState> there) {
        Facts changed = having(f, there);
        return SlotDuty.steps(changed, WantedSlots.of(changed, changed.view().orElseThrow())).stream().map(SlotsTest::text)
                .collect(Collectors.joining(", "));
    }

    private static Member.MemberRecord tagged(Member.MemberRecord r, Map<String, Object> tags) {
        return new Member.MemberRecord(r.connUrl(), r.apiUrl(), r.state(), r.role(), r.version(), r.xlogLocation(),
                r.receiveLsn(), r.replayLsn(), r.replicationState(), r.timeline(), r.pause(), tags, r.extra());
    }

    private static Facts seeing(Facts f, TreeMap<MemberName, Member> members) {
        Observation seen = f.seen();
        ClusterView old = f.view().orElseThrow();
        ClusterView view = new ClusterView(old.revision(), old.initialize(), old.leader(), members, old.config(), old.failover(),
                old.history(), old.status(), old.sync(), old.failsafe());
        return new Facts(new Observation(seen.now(), seen.wall(), Optional.of(view), seen.lock(), seen.postgres(), Map.of(),
                Optional.empty(), seen.intent(), seen.settings(), seen.memory()), f.memory());
    }

    private static Facts having(Facts f, List<SlotState> there) {
        Observation seen = f.seen();
        return new Facts(new Observation(seen.now(), seen.wall(), seen.cluster(), seen.lock(), seen.postgres().withSlots(there),
                Map.of(), Optional.empty(), seen.intent(), seen.settings(), seen.memory()), f.memory());
    }

    private static String text(SlotStep step) {
        return step instanceof SlotStep.Drop d ? "drop " + (d.unknown() ? "unknown " : "") + d.name()
                : step instanceof SlotStep.Prove p ? "prove " + p.name() + " by " + p.keptBy() + " on " + p.primary().name()
                : step instanceof SlotStep.Advance a ? "advance " + a.name() + " " + a.to().value() : "create " + step.name();
    }

    private static SlotState slot(String name, long position) {
        return new SlotState(name, Optional.empty(), false, false, new Lsn(position), false, false);
    }

    private static SlotState logical(String name, long position, String plugin, boolean failover) {
        return new SlotState(name, Optional.of(new LogicalSlot("postgres", plugin)), false, false, new Lsn(position), false, failover);
    }

    private static SlotState failover(String name, long position) {
        return logical(name, position, "pgoutput", true);
    }

    private static List<SlotState> all() {
        return List.of(slot("a", 1000), slot("c", 300), slot("d", 5), slot("gone", 6), slot("s2", 700), logical("l1", 650, LOGICAL.plugin(), false));
    }

    private static List<SlotState> with(SlotState... more) {
        List<SlotState> slots = new ArrayList<>(all());
        slots.addAll(List.of(more));
        return slots;
    }

    private static List<SlotState> replacing(SlotState other) {
        List<SlotState> slots = new ArrayList<>(all());
        slots.removeIf(s -> s.name().equals(other.name()));
        slots.add(other);
        return slots;
    }

    @Test
    void replicasHearOfLogicalSlotsButNotOfThoseThatPostgresqlKeepsThere() {
        Facts f = facts(A, Map.of("slots", PERMANENT));
        for (boolean failover : List.of(false, true)) {
            Facts leader = having(f, replacing(logical("l1", 650, LOGICAL.plugin(), failover)));
            ClusterStatus told = SlotDuty.status(leader, HaMemory.EMPTY, leader.view().orElseThrow(), new Lsn(5000));
            assertEquals(!failover, told.slots().containsKey("l1"), told.toString());
        }
    }

    @Test
    void aNewSlotIsPublishedAtOnceAndItsProgressOnlyEveryLoopWait() {
        Facts f = facts(A, Map.of("ttl", 30));
        List<Effect> effects = new ArrayList<>();
        PrimaryDuties.status(having(f, List.of(slot("b", 4000))), new Lsn(5000), f.memory(), effects);
        assertEquals(List.of(), effects);
        PrimaryDuties.status(having(f, List.of(slot("d", 4000))), new Lsn(5000), f.memory(), effects);
        assertEquals(1, effects.size());
        assertEquals(new Lsn(4000), ((Effect.WriteStatus) effects.get(0)).status().slots().get("d"));
    }

    @Test
    void theLeaderKeepsTheSlotOfAMemberThatIsAwayForAWhile() {
        Situation s = Situation.leading();
        HaMemory first = s.decision().memory();
        assertEquals(java.util.Set.of("a", "b", "c"), first.slots().lastSeen().keySet());
        Situation later = Situation.leading();
        later.members.remove(C);
        later.now = Situation.NOW.plus(Duration.ofSeconds(1790));
        later.holdingUntil(later.now.plus(Duration.ofSeconds(2)));
        later.memory = first;
        Decision away = later.decision();
        Effect.WriteStatus status = away.effects().stream().filter(e -> e instanceof Effect.WriteStatus)
                .map(e -> (Effect.WriteStatus) e).findFirst().orElseThrow();
        assertEquals(List.of("a", "b", "c"), status.status().retainSlots());
        later.memory = away.memory();
        later.storeAnswers = false;
        assertEquals(away.memory().slots(), later.decision().memory().slots(), "a moment without the store changes nothing");
        later.storeAnswers = true;
        later.now = Situation.NOW.plus(Duration.ofSeconds(1801));
        later.holdingUntil(later.now.plus(Duration.ofSeconds(2)));
        assertEquals(java.util.Set.of("a", "b"), later.decision().memory().slots().lastSeen().keySet());
    }

    /** a follows b, streams, and has no logical slot; the primary publishes one. */
    private static Decision copying(java.util.function.UnaryOperator<Situation> change) {
        Map<String, Object> dynamic = Map.of("ttl", 30, "slots", PERMANENT);
        Situation s = Situation.following();
        s.config = dynamic;
        s.settings = s.settings.with(settings -> settings.slots = SlotSettings.of(dynamic));
        s.memory = s.memory.with(m -> m.slots = SlotMemory.NONE.withAt(Situation.NOW));
        Observation seen = change.apply(s).seen();
        ClusterView old = seen.cluster().orElseThrow();
        ClusterView view = new ClusterView(old.revision(), old.initialize(), old.leader(), old.members(), old.config(), old.failover(),
                old.history(), new ClusterStatus(new Lsn(5000), Map.of("l1", new Lsn(650)), List.of()), old.sync(), old.failsafe());
        return Decider.decide(new Observation(seen.now(), seen.wall(), Optional.of(view), seen.lock(), seen.postgres(), Map.of(),
                seen.task(), seen.intent(), seen.settings(), seen.memory()));
    }

    @Test
    void aReplicaGetsTheLogicalSlotsOfThePrimaryOnce() {
        Decision decision = copying(s -> s);
        assertEquals(Rule.COPY_LOGICAL_SLOTS, decision.rule());
        assertEquals("Copying logical slots ['l1'] from the primary", decision.reason());
        Upstream primary = new Upstream(B, "host-b", 5432, Optional.of("postgres"), 1);
        assertEquals(List.of(new Effect.Begin(new Operation.CopyLogicalSlots(Map.of("l1", LOGICAL), primary))), decision.effects());
        assertEquals(Rule.FOLLOWING, copying(s -> {
            s.memory = decision.memory();
            return s;
        }).rule(), "not again for a while");
        assertEquals(Rule.FOLLOWING, copying(s -> s.postgres(s.postgres.withSlots(List.of(logical("l1", 1, "pgoutput", false))))).rule());
        assertEquals(Rule.PAUSED_WAITS, copying(s -> s.pausedCluster().nobodyLeads()).rule());
    }

    @Test
    void aCopyThatThePrimaryDidNotAnswerIsTriedAgainSoon() {
        Decision first = copying(s -> s);
        Operation copy = ((Effect.Begin) first.effects().get(0)).operation();
        Decision failed = copying(s -> {
            s.memory = first.memory();
            return s.ended(copy, false);
        });
        assertEquals(Rule.FOLLOWING, failed.rule());
        for (int seconds : List.of(9, 10)) {
            assertEquals(seconds == 9 ? Rule.FOLLOWING : Rule.COPY_LOGICAL_SLOTS, copying(s -> {
                s.memory = failed.memory();
                s.now = Situation.NOW.plus(Duration.ofSeconds(seconds));
                return s;
            }).rule());
        }
    }

    @Test
    void failedCopiesDelayNeitherAPromotionNorFollowing() {
        HaMemory memory = afterTwoFailures(((Effect.Begin) copying(s -> s).effects().get(0)).operation());
        Situation winner = Situation.following().lockedBy(A).holding();
        winner.memory = memory;
        assertEquals(Rule.PROMOTE, winner.raced().decision().rule());
        Situation loser = Situation.following().member(C, PostgresRole.PRIMARY, Map.of()).lockedBy(C);
        loser.memory = memory;
        assertEquals(Rule.FOLLOW, loser.decision().rule());
    }

    @Test
    void whatFailedBeforeARaceIsNoFailedPromotion() {
        Upstream primary = new Upstream(B, "host-b", 5432, Optional.of("postgres"), 1);
        for (Operation operation : List.of(new Operation.Reinitialize(primary, true),
                new Operation.Restart(Duration.ofSeconds(60)), new Operation.Follow(Optional.of(primary)))) {
            Situation race = Situation.racing();
            race.memory = race.memory.with(m -> m.backoff = afterTwoFailures(operation).backoff());
            assertEquals(Rule.ACQUIRE, race.decision().rule());
            Situation winner = Situation.following().lockedBy(A).holding();
            winner.memory = race.decision().memory();
            assertEquals(Rule.PROMOTE, winner.decision().rule(), operation.label());
            Situation handedOver = Situation.following().lockedBy(A);
            handedOver.memory = race.memory;
            assertEquals(Rule.ADOPT_LOCK, handedOver.decision().rule());
            winner.memory = handedOver.decision().memory();
            assertEquals(Rule.PROMOTE, winner.decision().rule(), operation.label());
        }
    }

    private static HaMemory afterTwoFailures(Operation operation) {
        HaMemory once = copying(s -> s.ended(operation, false)).memory();
        return copying(s -> {
            s.memory = once;
            return s.ended(operation, false);
        }).memory();
    }

    @Test
    void aDataDirectoryThatWasMadeAnewGetsItsSlotsAtOnce() {
        HaMemory copied = copying(s -> s).memory();
        Upstream primary = new Upstream(B, "host-b", 5432, Optional.of("postgres"), 1);
        for (Operation operation : List.of(new Operation.Reinitialize(primary, true), new Operation.CloneFrom(primary, true),
                new Operation.StartReplica(Optional.of(primary), Duration.ofSeconds(60)), new Operation.Follow(Optional.of(primary)))) {
            assertEquals(Rule.COPY_LOGICAL_SLOTS, copying(s -> {
                s.memory = copied;
                return s.ended(operation, true);
            }).rule(), operation.label());
        }
    }

    @Test
    void whatTheConfigKeyWants() {
        Map<String, Object> named = new HashMap<>();
        named.put("p", Map.of("type", "physical"));
        named.put("n", null);
        named.put("z", 0);
        named.put("e", Map.of());
        named.put("l", Map.of("database", "d", "plugin", "x"));
        named.put("Bad-Name", null);
        named.put("half", Map.of("type", "logical", "database", "d"));
        named.put("odd", "text");
        SlotSettings settings = SlotSettings.of(Map.of("slots", Map.of("other", Map.of()), "permanent_slots", named, "member_slots_ttl", "5min"));
        assertEquals(List.of("e", "l", "n", "p", "z"), List.copyOf(settings.permanent().keySet()));
        assertEquals(Optional.of(new LogicalSlot("d", "x")), settings.permanent().get("l"));
        assertEquals(Duration.ofMinutes(5), settings.memberTtl());
        assertEquals(Duration.ofSeconds(40), SlotSettings.of(Map.of("member_slots_ttl", 40)).memberTtl());
        assertEquals(Duration.ofMinutes(30), SlotSettings.of(Map.of("member_slots_ttl", "soon")).memberTtl());
    }

    @Test
    void inAPauseNothingUnknownIsDropped() {
        Situation s = Situation.leading().pausedCluster();
        s.postgres = s.postgres.withSlots(List.of(SlotState.physical("b"), SlotState.physical("c"), SlotState.physical("x")));
        assertTrue(s.decision().effects().stream().noneMatch(e -> e instanceof Effect.SyncSlots));
        Situation on = Situation.leading();
        on.postgres = s.postgres;
        assertTrue(on.decision().effects().contains(new Effect.SyncSlots(List.of(new SlotStep.Drop("x", true)))));
    }

    @Test
    void aRedefinedSlotIsKeptInAPause() {
        Facts paused = facts(B, Map.of("slots", PERMANENT, "pause", true)).note(memory -> memory.paused = true);
        assertEquals("", steps(paused, replacing(logical("l1", 650, "wal2json", false))));
    }
}
