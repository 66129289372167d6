package io.matriarch.ha;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Tags;
import io.matriarch.ha.Decision.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Who may be promoted without losing a commit that was acknowledged.
 *
 * <p>The sync key says that of its leader and its voters no more than {@code quorum} lack such a commit. The holder of a
 * new lock has {@code quorum + 1} voters cut themselves from everyone before it; then none of them can acknowledge
 * anything for the old primary, and one of them has every commit. The one with most of the log is promoted. The leader of
 * the key itself has everything and needs no votes.
 */
final class Election {

    /** After so many tries the lock is kept only for votes that may still come. */
    private static final int MOST_TRIES = 4;
    private static final Duration VOTES = Duration.ofMillis(300);
    private static final Duration NO_RACE = Duration.ofSeconds(1);
    private static final Duration PREPARING = Duration.ofMillis(30);

    private Election() {
    }

    /** The sync key when it rules who may be promoted. It does so for as long as it names somebody, whatever the mode. */
    static Optional<SyncState> key(Facts f) {
        Optional<SyncState> key = f.view().flatMap(ClusterView::sync);
        return namesNobody(f) ? key.map(unread -> everybody(f, unread))
                : key.filter(k -> k.isReadable() && (f.settings().sync().isOn() || !k.standbys().isEmpty()));
    }

    /** Whether the key says nothing where commits are synchronous, as after a slip of an operator; a primary mends it at once. */
    static boolean namesNobody(Facts f) {
        return f.settings().sync().isOn() && f.postgres().role() != PostgresRole.PRIMARY
                && f.view().flatMap(ClusterView::sync).filter(key -> !key.isReadable()).isPresent();
    }

    /** Returns the leader of a key without a standby. It may have acknowledged commits that no other member has. */
    static Optional<MemberName> loneLeader(Optional<SyncState> key) {
        return key.filter(known -> known.standbys().isEmpty()).flatMap(SyncState::leader);
    }

    /**
     * Nobody knows who confirmed the last commits: any member may have, so each of them has to vote. A member key without an
     * address is nobody's: a live member mends its own at once.
     */
    private static SyncState everybody(Facts f, SyncState key) {
        Set<MemberName> replicas = new TreeSet<>();
        f.view().orElseThrow().members().values().stream().filter(member -> member.record().role() == PostgresRole.REPLICA)
                .filter(member -> member.record().apiUrl().isPresent())
                .forEach(member -> replicas.add(member.name()));
        replicas.add(f.me());
        return new SyncState(Optional.empty(), replicas.size() - 1, replicas, key.modified());
    }

    /** The revision of the sync key that an acquisition has to compare; empty when it does not rest on the key. */
    static Optional<Revision> compared(Facts f) {
        Optional<SyncState> sync = f.view().flatMap(ClusterView::sync);
        return f.settings().sync().isOn() || sync.isPresent()
                ? Optional.of(sync.map(SyncState::modified).orElse(Revision.ABSENT)) : Optional.empty();
    }

    static boolean isNamed(SyncState key, MemberName name) {
        return key.leader().equals(Optional.of(name)) || key.standbys().contains(name);
    }

    /** Returns the members whose votes count. */
    static Set<MemberName> electorate(Facts f, SyncState key) {
        Set<MemberName> voters = new TreeSet<>(key.standbys());
        UnfinishedPromotion.refusedLeader(f, key).ifPresent(voters::add);
        return voters;
    }

    /**
     * Whether the holder of a new lock has yet to ask for this member's vote, or to do without. To follow it before would
     * keep it waiting, and there is nothing to follow yet.
     */
    static boolean mayAskForVote(Facts f, MemberName holder) {
        boolean asked = f.leader().filter(lock -> lock.epoch().compareTo(f.postgres().cutEpoch()) <= 0).isPresent();
        boolean elected = f.member(holder).filter(Upstreams::publishesPrimary).isPresent();
        return f.standbyCluster().isEmpty() && !asked && !elected && key(f).filter(key -> !key.leader().equals(Optional.of(holder))
                && electorate(f, key).contains(f.me())).isPresent();
    }

    /** Whether this member leads by the sync key, or there is no key that says otherwise. */
    static boolean isLeader(Facts f) {
        return key(f).filter(key -> !key.leader().equals(Optional.of(f.me()))).isEmpty();
    }

    /**
     * Whether a voter may have the lock of a primary whose last commits it need not have: then it is elected. One that an
     * operator forces would be promoted without the votes, so it has to have every commit itself.
     */
    static boolean mayElect(Facts f, MemberName voter) {
        boolean forced = f.view().flatMap(ClusterView::failover).filter(r -> !r.isSwitchover()).isPresent();
        return isLeader(f) && key(f).filter(key -> key.standbys().contains(voter) && (key.quorum() == 0 || !forced)).isPresent();
    }

    /** Whether an operator asked for a failover to this member, come what may. */
    static boolean isForced(Facts f) {
        return isForced(f, f.me());
    }

    private static boolean isForced(Facts f, MemberName name) {
        return f.view().flatMap(ClusterView::failover)
                .filter(r -> !r.isSwitchover() && r.candidate().equals(Optional.of(name))).isPresent();
    }

    /** Whether a member is one that the sync key lets try at all. */
    static boolean mayTry(Facts f, MemberName name) {
        Optional<MemberName> lone = loneLeader(f.memory().sync().known());
        if (namesNobody(f) && lone.isPresent()) {
            return lone.get().equals(name) || isForced(f, name);
        }
        Optional<SyncState> key = key(f);
        boolean bySwitchover = f.view().flatMap(ClusterView::failover).flatMap(r -> r.leader()).isPresent();
        boolean replacesRefused = key.flatMap(k -> UnfinishedPromotion.refusedLeader(f, k)).isPresent()
                && f.member(name).filter(member -> !Tags.nosync(member.record().tags())).isPresent();
        boolean outsidersToo = (f.settings().sync().mode() == SyncSettings.Mode.QUORUM || replacesRefused) && !bySwitchover;
        return key.isEmpty() || isNamed(key.get(), name) || outsidersToo || isForced(f, name);
    }

    /** Whether another member, for which this one would step back, can have the votes it needs from those that answer. */
    static boolean canWin(Facts f, MemberName name, Map<MemberName, PeerReport> answers) {
        Optional<SyncState> key = key(f);
        boolean needsNone = key.isEmpty() || key.get().leader().equals(Optional.of(name)) || isForced(f, name);
        return needsNone || mayTry(f, name) && answers.keySet().stream().filter(electorate(f, key.get())::contains).count() > key.get().quorum();
    }

    /** What a promoted member writes into the sync key first. */
    static SyncStep.Key promoted(Facts f, SyncState key) {
        if (key.leader().equals(Optional.of(f.me()))) {
            return new SyncStep.Key(f.me(), key.quorum(), key.standbys());
        }
        Set<MemberName> others = votersOf(f, f.me(), key);
        return switch (f.settings().sync().mode()) {
            case QUORUM -> isLeftAlone(f, key, others) ? new SyncStep.Key(f.me(), 0, Set.of()) : ledBy(f, f.me(), key);
            case PRIORITY -> new SyncStep.Key(f.me(), 0, f.settings().sync().strict() && key.quorum() == 0 ? others : Set.of());
            case OFF -> new SyncStep.Key(f.me(), 0, Set.of());
        };
    }

    /**
     * Checks whether only the lost primary could confirm the first commits. They would wait for it in vain, and then
     * for the checkpoint after the promotion, during which PostgreSQL does not release them.
     */
    private static boolean isLeftAlone(Facts f, SyncState key, Set<MemberName> voters) {
        boolean onlyFormerPrimary = key.leader().isPresent() && voters.equals(Set.of(key.leader().get()));
        if (f.settings().sync().strict() || !f.holds() || f.view().isEmpty() || !onlyFormerPrimary) {
            return false;
        }
        SyncEligibility eligibility = SyncEligibility.of(f);
        return SyncReplication.isLostPrimary(f, key.leader().get()) && f.view().get().members().values().stream()
                .filter(member -> !member.name().equals(f.me()) && eligibility.allows(member))
                .allMatch(member -> Liveness.isUnreachable(f, member.name()));
    }

    /** The key with another leader, who has every commit: the former one, which has them too, becomes a voter. */
    private static SyncStep.Key ledBy(Facts f, MemberName leader, SyncState key) {
        Set<MemberName> others = votersOf(f, leader, key);
        return new SyncStep.Key(leader, others.isEmpty() ? 0 : Math.min(key.quorum(), others.size() - 1), others);
    }

    /** The members of the key that the first commits of a new leader may wait for. */
    private static Set<MemberName> votersOf(Facts f, MemberName leader, SyncState key) {
        Set<MemberName> others = new TreeSet<>(key.standbys());
        others.removeIf(voter -> MissedTimeline.beforePromotion(f, voter));
        key.leader().ifPresent(others::add);
        others.remove(leader);
        boolean filtered = others.removeIf(voter -> !SitePreference.mayConfirm(f, leader, voter));
        boolean oneHasEveryCommit = others.size() > key.quorum() || key.leader().filter(others::contains).isPresent();
        return filtered && !oneHasEveryCommit ? Set.of() : others;
    }

    /** What commits have to wait for once this member begins to write under the sync key as it is. */
    static StandbyRule names(Facts f, Optional<SyncState> key) {
        SyncSettings settings = f.settings().sync();
        boolean quorum = settings.mode() == SyncSettings.Mode.QUORUM;
        Optional<SyncStep.Key> wanted = key.filter(k -> k.isReadable() || !k.standbys().isEmpty())
                .map(k -> promoted(f, k));
        if (wanted.isEmpty() || wanted.get().voters().isEmpty()) {
            StandbyRule placeholder = quorum ? StandbyRule.any(1, Set.of(StandbyRule.PLACEHOLDER))
                    : StandbyRule.all(Set.of(StandbyRule.PLACEHOLDER));
            return settings.strict() ? placeholder : StandbyRule.NONE;
        }
        Set<MemberName> voters = ApplicationNames.waitable(wanted.get().voters());
        return !quorum && wanted.get().quorum() == 0 ? StandbyRule.all(voters)
                : StandbyRule.any(wanted.get().voters().size() - wanted.get().quorum(), voters);
    }

    /** What has to be done before the promotion; empty when this member may be promoted now. */
    static Optional<Decision> beforePromotion(Facts f, LeaderLock lock) {
        boolean mayRule = f.settings().sync().isOn() || f.memory().sync().known().isPresent();
        if (f.view().isEmpty()) {
            return mayRule ? Optional.of(f.decide(Rule.LOCK_PENDING, "waiting for the sync key", Facts.SOON)) : Optional.empty();
        }
        if (mayRule && f.view().get().revision().compareTo(lock.epoch()) < 0) {
            return Optional.of(f.decide(Rule.LOCK_PENDING, "waiting for a view of the time of the leader lock", PREPARING));
        }
        Optional<SyncState> key = key(f);
        Optional<Decision> vote = isLeader(f) ? Optional.empty() : vote(f, key.orElseThrow(), lock);
        // the key alone is written in one go with the promotion, right before it
        return vote.isPresent() ? vote : prepare(f, key).filter(d -> !d.effects().equals(keyOfPromotion(f)));
    }

    /** Has the key say that this member leads; nothing to be done when it does already. */
    static List<Effect> keyOfPromotion(Facts f) {
        List<Effect> effects = new ArrayList<>();
        key(f).filter(k -> !promoted(f, k).isIn(key(f))).ifPresent(k -> {
            // The former primary may have published WAL that nobody acknowledged. The leader of the key must not appear to have lost it.
            if (f.postgres().position().compareTo(f.view().orElseThrow().status().optime()) < 0) {
                effects.add(new Effect.WriteStatus(f.statusAt(f.postgres().position())));
            }
            effects.add(new Effect.WriteSync(promoted(f, k).state(), k.modified()));
        });
        return effects;
    }

    private static Optional<Decision> vote(Facts f, SyncState key, LeaderLock lock) {
        Map<MemberName, CutVote> cuts = new TreeMap<>(f.seen().cuts());
        cuts.values().removeIf(vote -> !vote.epoch().equals(lock.epoch()));
        int needed = key.quorum() + 1;
        Set<MemberName> voters = electorate(f, key);
        long votes = cuts.keySet().stream().filter(voters::contains).count();
        boolean enough = cuts.containsKey(f.me()) && votes >= needed;
        if (!enough) {
            SyncMemory.Round round = f.memory().sync().round().next(lock.epoch(), cuts.size(), f.now());
            boolean stalled = f.now().since(round.since().orElseThrow()).compareTo(f.settings().ttl()) >= 0;
            boolean goesOn = isForced(f) ? !isHeldFor(f, f.longestLife())
                    : !stalled && mayStillGet(f, needed, voters, cuts.keySet());
            if (round.tries() <= MOST_TRIES || goesOn) {
                return Optional.of(f.decide(Rule.COLLECT_CUTS, "collecting the votes of " + needed + " of " + voters, Facts.SOON,
                        f.memory().with(m -> m.sync.round = round),
                        new Effect.CollectCuts(lock.epoch(), voters, needed, VOTES)));
            }
            if (!isForced(f)) {
                return Optional.of(release(f, lock, Rule.RELEASE_WITHOUT_VOTES, "released the leader lock: only " + votes
                        + " of the " + needed + " votes that are needed came"));
            }
        }
        CutVote now = new CutVote(lock.epoch(), f.postgres().timeline(), f.postgres().position());
        cuts.merge(f.me(), now, BinaryOperator.maxBy(Comparator.naturalOrder())); // a forced candidate may have got more since
        Optional<MemberName> better = cuts.entrySet().stream().max(Map.Entry.comparingByValue())
                .filter(best -> best.getValue().compareTo(cuts.get(f.me())) > 0).map(Map.Entry::getKey);
        if (better.isPresent() && !isForced(f)) {
            return Optional.of(mayLead(f, better.get()) ? handOver(f, lock, better.get()) : catchUp(f, better.get()).orElseGet(() ->
                    release(f, lock, Rule.RELEASE_BEHIND_VOTER, "released the leader lock: " + better.get()
                            + " has more WAL and may not be promoted")));
        }
        Optional<Decision> first = better.flatMap(name -> catchUp(f, name));
        return first.isPresent() || enough && better.isEmpty() ? first : force(f, key, better);
    }

    /** Checks whether this member and enough voters have voted or are still at work on their cut. */
    private static boolean mayStillGet(Facts f, int needed, Set<MemberName> voters, Set<MemberName> voted) {
        Set<MemberName> possible = new TreeSet<>(f.seen().contacts().voting());
        possible.removeIf(name -> f.member(name).isEmpty()
                || PromotionTrouble.withholdsVote(f.view().orElseThrow(), name));
        possible.addAll(voted);
        if (!CutRules.failsForGood(f.seen())) {
            possible.add(f.me());
        }
        return possible.contains(f.me()) && voters.stream().filter(possible::contains).count() >= needed;
    }

    /**
     * How long the lock has been held without a primary. A forced candidate leaves the former leader the time in which its
     * guard ends it: voters that do not answer are not cut from it, and go on to confirm its commits.
     */
    private static boolean isHeldFor(Facts f, Duration time) {
        return f.memory().troubleSince().filter(since -> f.now().since(since).compareTo(time) >= 0).isPresent();
    }

    /** The voter that has more may not lead, or an operator wants another: this member gets from it what it lacks, if that goes in time. */
    private static Optional<Decision> catchUp(Facts f, MemberName better) {
        Optional<Upstream> source = Upstreams.of(f, better);
        if (source.isEmpty() || isHeldFor(f, f.longestLife().multipliedBy(2))) {
            return Optional.empty();
        }
        boolean follows = source.map(Upstreams::address).equals(f.postgres().following());
        Effect[] effects = follows || Following.hasNotConnected(f) ? new Effect[0] : new Effect[] {new Effect.Begin(new Operation.Follow(source))};
        return Optional.of(f.decide(Rule.CATCH_UP_WITH_VOTER, "fetching the missing WAL from " + better,
                PREPARING, effects));
    }

    /** The operator answers for what is lost, and is told. */
    private static Optional<Decision> force(Facts f, SyncState key, Optional<MemberName> better) {
        Set<MemberName> others = new TreeSet<>(key.standbys());
        key.leader().ifPresent(others::add);
        others.remove(f.me());
        return prepare(f, Optional.of(key)).map(d -> d.withRule(Rule.FORCED_PROMOTION).withNotes(
                List.of(Note.warning("manual failover: promoted without " + better.map(name -> "all that " + name + " has")
                        .orElse("the votes that would cover every commit") + "; commits that only " + others + " have are lost"))));
    }

    private static boolean mayLead(Facts f, MemberName name) {
        return f.member(name).filter(member -> member.record().mayLead()).isPresent();
    }

    private static Decision handOver(Facts f, LeaderLock lock, MemberName better) {
        return f.decide(Rule.HAND_OVER_TO_VOTER, "leader key handed over to " + better + ", which has more WAL",
                Facts.SOON, f.memory().with(m -> {
                    m.drop(Optional.of(lock.lease()));
                    m.raced = false;
                }),
                new Effect.HandOverLeaderLock(better, f.view().orElseThrow().status()));
    }

    private static Decision release(Facts f, LeaderLock lock, Rule rule, String reason) {
        return f.decide(rule, reason, Facts.SOON, f.memory().with(m -> {
            m.drop(Optional.of(lock.lease()));
            m.raced = false;
            m.noRaceUntil = Optional.of(f.now().plus(NO_RACE));
        }), new Effect.ReleaseLeaderLock(Optional.empty()));
    }

    /** The names come into effect and the key is written before anything can be acknowledged. */
    private static Optional<Decision> prepare(Facts f, Optional<SyncState> key) {
        StandbyNames names = f.postgres().standbyNames();
        List<Effect> effects = new ArrayList<>();
        if (!f.settings().sync().isOn()) {
            keepNamesReady(f, effects);
        } else {
            String wanted = names(f, key).text();
            if (!names.managed() || !names.isSettled() || !names.text().equals(wanted)) {
                effects.add(new Effect.SetStandbyNames(wanted));
            }
        }
        effects.addAll(keyOfPromotion(f));
        return effects.isEmpty() ? Optional.empty() : Optional.of(new Decision(Rule.PREPARE_PROMOTION,
                "preparing synchronous replication before the promotion", effects, f.memory(), PREPARING));
    }

    /** Has a member that does not write know already what its commits would wait for, so that a promotion need not wait. */
    static void keepNamesReady(Facts f, List<Effect> effects) {
        if (f.view().isEmpty()) {
            return;
        }
        StandbyNames names = f.postgres().standbyNames();
        if (!f.settings().sync().isOn()) {
            if (names.managed()) {
                effects.add(new Effect.ReleaseStandbyNames());
            }
            return;
        }
        String wanted = names(f, key(f)).text();
        if (!names.managed() || !names.configured().equals(wanted)) {
            effects.add(new Effect.SetStandbyNames(wanted));
        }
    }

    /**
     * The lock for the successor of a primary that stopped cleanly, which has everything and needs no votes but its own.
     * In quorum mode it leads by the key from the same moment on, and its commits wait for what they waited for before.
     */
    static List<Effect> toSuccessor(Facts f, MemberName successor, ClusterStatus last) {
        Optional<SyncState> mine = key(f).filter(k -> k.leader().equals(Optional.of(f.me())));
        if (f.settings().sync().mode() == SyncSettings.Mode.QUORUM) {
            return List.of(new Effect.HandOverLeaderLock(successor, last, mine.map(k ->
                    new Effect.WriteSync(ledBy(f, successor, k).state(), k.modified()))));
        }
        SyncStep.Key key = new SyncStep.Key(f.me(), 0, Set.of(successor));
        List<Effect> effects = new ArrayList<>();
        mine.filter(k -> !key.isIn(Optional.of(k))).ifPresent(k -> effects.add(new Effect.WriteSync(key.state(), k.modified())));
        effects.add(new Effect.HandOverLeaderLock(successor, last));
        return effects;
    }

    /** Why a switchover to the wanted member would not be safe. */
    static Optional<Note> mismatch(Facts f, FailoverRequest request) {
        return key(f).filter(key -> request.isSwitchover() && request.candidate().isPresent()
                && !key.standbys().contains(request.candidate().get()))
                .map(key -> Note.warning("Switchover candidate=" + request.candidate().get()
                        + " does not match with sync_standbys=" + String.join(",", new TreeSet<>(key.standbys()).stream()
                        .map(MemberName::value).toList())));
    }

    /** What commits have to wait for when a stopped primary is started in place; empty when that is set already. */
    static Optional<Effect> beforeStart(Facts f) {
        Optional<SyncState> key = f.view().isPresent() ? f.view().get().sync() : f.memory().sync().known();
        if (!f.settings().sync().isOn() || key.isEmpty()
                || StandbyRule.parse(f.postgres().standbyNames().configured()).keeps(key.get(), f.me())) {
            return Optional.empty();
        }
        return Optional.of(new Effect.SetStandbyNames(names(f, key).text()));
    }
}
