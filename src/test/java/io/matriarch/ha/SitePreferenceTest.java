package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Sites;
import io.matriarch.config.SyncPlacement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sites in the leader race, in a switchover, and in the choice of synchronous standbys and of a clone's source. */
class SitePreferenceTest {
    private static final MemberName D = new MemberName("d");

    /** Gives a, b, c and d their sites, one letter each; a hyphen stands for none. */
    private static Situation at(String sites, Situation situation) {
        List<MemberName> names = List.of(A, B, C, D);
        for (int i = 0; i < sites.length(); i++) {
            if (!situation.members.containsKey(names.get(i))) {
                situation.member(names.get(i), PostgresRole.REPLICA, Map.of());
            }
            if (sites.charAt(i) != '-') {
                situation.publishing(names.get(i), Map.of(Sites.FIELD, sites.substring(i, i + 1)));
            }
        }
        situation.settings = situation.settings.with(settings -> settings.site = Sites.of(situation.members.get(A)));
        situation.currentSite = Optional.of("x");
        return situation;
    }

    private static Rule race(String sites, long rivalAt, int rivalPriority) {
        PeerReport rival = report(PostgresRole.REPLICA, rivalAt, 1, Map.of("failover_priority", rivalPriority));
        return at(sites, Situation.racing()).answer(C, rival).decision().rule();
    }

    @Test
    void theLastPrimarysSiteWinsATieWhateverThePriority() {
        assertEquals(Rule.RACE_YIELDS, race("yxx", 5000, 1));
        assertEquals(Rule.RACE_YIELDS, race("-xx", 5000, 1));
        assertEquals(Rule.ACQUIRE, race("xxy", 5000, 9));
        assertEquals(Rule.RACE_NOT_HEALTHIEST, race("xxx", 5000, 9));
        assertEquals(Rule.RACE_NOT_HEALTHIEST, race("yxy", 5000, 9));
    }

    @Test
    void noSiteWinsAgainstMoreWal() {
        assertEquals(Rule.ACQUIRE, race("yxx", 4999, 1));
        assertEquals(Rule.RACE_NOT_HEALTHIEST, race("xxy", 5001, 1));
    }

    @Test
    void aPreferredMemberThatDoesNotTakeTheLockIsNotAwaitedForLong() {
        Situation race = at("yxx", Situation.racing());
        Tick since = Situation.NOW.plus(SitePreference.HEAD_START.negated());
        race.memory = race.memory.with(m -> {
            m.unlockedSince = Optional.of(since);
            m.upkeep.yieldedAt = Optional.of(since);
        });
        assertEquals(Rule.ACQUIRE, race.decision().rule());
    }

    private static Optional<MemberName> successor(Optional<String> site) {
        Situation primary = at("xyx", Situation.leading()).asked(HaMemory.Purpose.SWITCHOVER)
                .answer(B, replicaAt(5000)).answer(C, replicaAt(4990));
        primary.failover = Optional.of(new FailoverRequest(Optional.of(A), Optional.empty(), Optional.empty(),
                new Revision(9), DrainTime.USUAL, site));
        return primary.decision().memory().switchover().map(HaMemory.Move::candidate);
    }

    @Test
    void aSwitchoverStaysAtTheSiteUnlessItNamesAnother() {
        assertEquals(Optional.of(C), successor(Optional.empty()));
        assertEquals(Optional.of(B), successor(Optional.of("y")));
        assertEquals(Optional.empty(), successor(Optional.of("z")));
    }

    @Test
    void aNewPrimaryPublishesItsSiteAtOnce() {
        assertTrue(at("yxx", Situation.leading()).decision().effects().stream().anyMatch(effect ->
                effect instanceof Effect.WriteStatus write && write.status().currentSite().equals(Optional.of("y"))));
    }

    private static SyncSettings quorum(boolean strict, int count, SyncPlacement placement) {
        return new SyncSettings(SyncSettings.Mode.QUORUM, strict, count, -1, Optional.empty(), placement);
    }

    private static Facts facts(Situation situation) {
        return new Facts(situation.seen(), situation.memory);
    }

    @ParameterizedTest
    @CsvSource({"ANY, xxy-, 1, bcd", "LOCAL_ONLY, xxy-, 1, b", "REMOTE_ONLY, xxy-, 1, c", "REMOTE_ONLY, xxx-, 1, ''",
        "REMOTE_ONLY, -xy-, 1, bcd", "PREFER_LOCAL, xyx-, 1, c", "PREFER_REMOTE, xxyy, 1, cd",
        "PREFER_REMOTE, xxy-, 2, cb", "PREFER_REMOTE, xxx-, 1, bcd"})
    void synchronousStandbysAreFilteredOrOrdered(SyncPlacement placement, String sites, int count, String expected) {
        Situation primary = at(sites, Situation.leading()).synchronous(quorum(false, count, placement), A, 0);
        Lsn all = new Lsn(5000);
        primary.postgres = primary.postgres.with(facts -> facts.replicas = Stream.of("b", "c", "d").map(name ->
                new PostgresStatus.Replica("r", name, Optional.empty(), "streaming", "async", 0, all, all, all))
                .toList());
        assertEquals(expected,
                SyncCandidates.of(facts(primary)).stream().map(MemberName::value).collect(Collectors.joining()));
    }

    @Test
    void theFirstCommitsOfANewPrimaryWaitOnlyForAnotherSite() {
        SyncSettings remote = quorum(true, 1, SyncPlacement.REMOTE_ONLY);
        Situation elected = at("yxy", Situation.leading()).synchronous(remote, B, 1, A, C);
        assertEquals(new SyncStep.Key(A, 0, Set.of(B)), Election.promoted(facts(elected), elected.sync.orElseThrow()));
        Situation unproven = at("yyx", Situation.leading()).synchronous(remote, B, 1, A, C);
        assertEquals(Set.of(), Election.promoted(facts(unproven), unproven.sync.orElseThrow()).voters(),
                "c may be the one that lacks a commit");
    }

    private static MemberName cloneSource(Situation empty) {
        return Upstreams.cloneSource(facts(empty), B, false).orElseThrow().name();
    }

    @Test
    void aNewReplicaClonesAtItsOwnSiteUntilThatHasFailedTwice() {
        Situation empty = at("yxy", Situation.following());
        assertEquals(B, cloneSource(empty), "c does not stream");
        Member.MemberRecord c = empty.members.get(C).record();
        empty.members.put(C, new Member(C, new Revision(4), new Member.MemberRecord(c.connUrl(), c.apiUrl(), c.state(),
                c.role(), c.version(), c.xlogLocation(), c.receiveLsn(), c.replayLsn(), Optional.of("streaming"),
                c.timeline(), false, c.tags(), c.extra())));
        assertEquals(C, cloneSource(empty));
        assertEquals(B, cloneSource(empty.failures(2, Situation.NOW)));
        Situation tagged = Situation.following().member(C, PostgresRole.REPLICA, Map.of("clonefrom", true));
        assertEquals(C, cloneSource(tagged));
        assertEquals(B, cloneSource(at("xxy", tagged)));
    }

    @ParameterizedTest(name = "sites {0}, quorum {1}")
    @CsvSource({"xxxy, 0, [d]", "xxxy, 1, []", "xyxy, 2, '[b, d]'"})
    void votersAtAnotherSiteStayInTheKeyOnlyIfOneOfThemHasEveryCommit(String sites, int lacking, String expected) {
        SyncSettings remote = quorum(true, 1, SyncPlacement.REMOTE_ONLY);
        Facts facts = Changes.facts(at(sites, Situation.racing()).synchronous(remote, B, lacking, A, C, D));
        assertEquals(expected, new TreeSet<>(Election.promoted(facts, Election.key(facts).orElseThrow()).voters())
                .toString());
    }

    @ParameterizedTest(name = "quorum {0}")
    @CsvSource({"0, [c]", "1, []"})
    void aStrictPrimaryKeepsTheVoterAtAnotherSiteOnlyIfThatHasEveryCommit(int lacking, String expected) {
        Situation situation = at("xxy", Situation.leading()).names("ANY 1 (b,c)").waited("ANY 1 (b,c)", 60, 1, Set.of())
                .synchronous(quorum(true, 1, SyncPlacement.REMOTE_ONLY), A, lacking, B, C);
        List<Effect> effects = SyncReplication.next(Changes.facts(situation)).orElseThrow().effects();
        assertEquals(expected, ((Effect.WriteSync) effects.get(effects.size() - 1)).sync().standbys().toString());
    }
}
