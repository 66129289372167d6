package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.ha.Decision.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a primary does for synchronous replication: one safe step at a time between the sync key, which says who may be
 * promoted, and {@code synchronous_standby_names}, which says whom commits wait for. A step is decided only from what is
 * seen to be in effect, so that whatever becomes of it, the key never promises more than the commits keep.
 */
final class SyncReplication {

    /** How long the processes of a server may take to a reload. */
    static final Duration SETTLE = Duration.ofSeconds(1);
    /** How long replicas may take to come back to a primary that has just begun to write. */
    static final Duration RECONNECT = Duration.ofSeconds(3);

    private SyncReplication() {
    }

    /** What is due. Without effects there is something to wait for. */
    record Move(List<Effect> effects, HaMemory memory, List<Note> notes, Duration next) {

        static Move waiting(Facts f) {
            return new Move(List.of(), f.memory(), List.of(), Facts.SOON);
        }
    }

    /** The next step of a running primary that holds the lock; empty when all is as it should be. */
    static Optional<Move> next(Facts f) {
        if (f.view().isEmpty() || f.seen().lock().lock().isEmpty()) {
            return Optional.empty();
        }
        if (f.memory().sync().naming().misled() && hasKey(f) && !f.view().get().sync().get().standbys().isEmpty()) {
            return Optional.of(forsake(f));
        }
        if (f.memory().sync().unsure() && f.settings().sync().isOn()) {
            return Optional.of(confirm(f));
        }
        return f.settings().sync().isOn() ? on(f).or(() -> StalledStandbys.nextCheck(f).map(left -> new Move(List.of(), f.memory(), List.of(), left)))
                : off(f);
    }

    /**
     * A write whose outcome is not known may come into effect late, and then promise more than the commits keep meanwhile.
     * Writing the key as it is gives it another revision: what was under way before finds it changed and has no effect.
     */
    private static Move confirm(Facts f) {
        Optional<SyncState> key = f.view().orElseThrow().sync();
        SyncState same = key.orElse(new SyncState(Optional.of(f.me()), 0, Set.of(), Revision.ABSENT));
        return new Move(List.of(new Effect.WriteSync(same, key.map(SyncState::modified).orElse(Revision.ABSENT))),
                f.memory().with(m -> m.sync.unsure = false), List.of(), Facts.SOON);
    }

    /** What somebody else has confirmed under the name of a member may be lacked by each of them: only this one may lead before they have it. */
    private static Move forsake(Facts f) {
        return write(f.note(m -> {
            m.sync.protects = true;
            m.sync.unsure = false;
        }), new SyncStep.Key(f.me(), 0, Set.of()));
    }

    private static Optional<Move> off(Facts f) {
        Optional<SyncState> key = f.view().orElseThrow().sync();
        if (key.isPresent()) {
            return Optional.of(new Move(List.of(arm(f), new Effect.DeleteSync(key.get().modified())), unprotected(f),
                    List.of(Note.info("Disabled synchronous replication")), Facts.SOON));
        }
        return f.postgres().standbyNames().managed() ? Optional.of(new Move(List.of(new Effect.ReleaseStandbyNames()),
                f.memory(), List.of(), Facts.CALM)) : Optional.empty();
    }

    private static Optional<Move> on(Facts f) {
        StandbyNames names = f.postgres().standbyNames();
        if (!names.managed()) {
            return Optional.of(set(f, names.text(), List.of()));
        }
        if (!names.isSettled()) {
            return Optional.of(set(f, names.configured(), List.of()));
        }
        SyncMemory sync = f.memory().sync();
        Duration age = sync.since().map(since -> f.now().since(since)).orElse(Duration.ZERO);
        StandbyRule rule = StandbyRule.parse(names.text());
        boolean isOfNobody = ApplicationNames.areOfNobody(rule);
        if (!names.text().isEmpty() && age.compareTo(SETTLE) < 0 && !isOfNobody) {
            return Optional.of(Move.waiting(f));
        }
        List<MemberName> candidates = SyncCandidates.of(f);
        boolean nobodyIsBack = isOfNobody ? candidates.isEmpty() && !f.settings().sync().strict()
                : candidates.stream().noneMatch(rule.members()::contains);
        boolean comingBack = !rule.members().isEmpty() && nobodyIsBack && (age.compareTo(RECONNECT) < 0 || UpgradeRules.awaitsFollower(f))
                && (candidates.isEmpty() || !rule.members().stream().allMatch(name -> isLostPrimary(f, name)));
        if (comingBack || rule.members().stream().anyMatch(name -> StalledStandbys.isReconnecting(f, name))) {
            return Optional.of(Move.waiting(f));
        }
        if (f.settings().sync().strict() && candidates.isEmpty() && hasKey(f)) {
            return strict(f, names);
        }
        Facts relaxed = f.note(m -> m.sync.warned = false);
        if (!hasKey(f)) {
            SyncStep.Key kept = kept(f, ApplicationNames.ofMembers(rule));
            // until then an unreadable key, which makes everybody a voter, is better than one without standbys
            boolean soon = kept.voters().isEmpty() && candidates.stream().anyMatch(rule.members()::contains)
                    && f.view().orElseThrow().sync().filter(key -> !key.isReadable()).isPresent();
            return Optional.of(soon ? Move.waiting(f) : write(relaxed, kept));
        }
        Optional<SyncStep> step = f.settings().sync().mode() == SyncSettings.Mode.QUORUM
                ? quorum(relaxed, rule, candidates) : priority(relaxed, rule, candidates);
        return step.map(s -> move(relaxed, s, names)).or(() -> relaxed.memory().equals(f.memory()) ? Optional.empty()
                : Optional.of(new Move(List.of(), relaxed.memory(), List.of(), Facts.CALM)));
    }

    /** A predecessor that has stepped down says so in its member key. One that has not will not stream at once. */
    static boolean isLostPrimary(Facts f, MemberName name) {
        return f.member(name).filter(member -> member.record().role() == PostgresRole.PRIMARY).isPresent();
    }

    /**
     * What a key that is not there may promise: what commits wait for already. One of the standbys at least has each commit once
     * one of them has those from before, and when all have them, as many as commits wait for.
     */
    private static SyncStep.Key kept(Facts f, StandbyRule rule) {
        Set<MemberName> ready = f.memory().sync().ready();
        Set<MemberName> voters = rule.members().stream().anyMatch(ready::contains) ? rule.members() : Set.of();
        int having = ready.containsAll(voters) ? rule.number() : 1;
        return new SyncStep.Key(f.me(), Math.max(0, voters.size() - having), voters);
    }

    private static boolean hasKey(Facts f) {
        return f.view().orElseThrow().sync().flatMap(SyncState::leader).filter(f.me()::equals).isPresent();
    }

    /** Nobody is there: commits wait, and the key stays as it is, except for standbys that are now at the wrong site. */
    private static Optional<Move> strict(Facts f, StandbyNames names) {
        SyncState key = f.view().orElseThrow().sync().orElseThrow();
        Set<MemberName> allowed = new TreeSet<>(key.standbys());
        if (allowed.removeIf(name -> f.member(name).isPresent() && !SitePreference.mayConfirm(f, f.me(), name))) {
            boolean oneHasEveryCommit = allowed.size() > key.quorum();
            return Optional.of(write(f, oneHasEveryCommit ? new SyncStep.Key(f.me(), key.quorum(), allowed) : new SyncStep.Key(f.me(), 0, Set.of())));
        }
        String wanted = Election.names(f, f.view().orElseThrow().sync()).text();
        List<Note> notes = f.memory().sync().warned() ? List.of() : List.of(Note.warning(
                "No active replication connections from Patroni members and synchronous_mode_strict is requested. "
                + (names.text().isEmpty() ? "" : "Continue using old value of synchronous_standby_names=\"" + names.text()
                + "\". ") + "Commits will be delayed."));
        Facts warned = f.note(m -> m.sync.warned = true);
        return Optional.of(wanted.equals(names.text()) ? new Move(List.of(), warned.memory(), notes, Facts.CALM)
                : set(warned, wanted, notes));
    }

    private static Optional<SyncStep> priority(Facts f, StandbyRule rule, List<MemberName> candidates) {
        Set<MemberName> picked = new TreeSet<>(candidates.subList(0,
                Math.min(f.settings().sync().nodeCount(), candidates.size())));
        Set<MemberName> confirmed = new TreeSet<>(f.memory().sync().ready());
        confirmed.retainAll(picked);
        confirmed.removeIf(name -> !SyncCandidates.connected(f).get(name).syncState().equals("sync"));
        return PrioritySteps.next(f.me(), f.view().orElseThrow().sync().orElseThrow(), rule, picked, confirmed);
    }

    private static Optional<SyncStep> quorum(Facts f, StandbyRule inEffect, List<MemberName> candidates) {
        StandbyRule rule = ApplicationNames.ofMembers(inEffect);
        SyncState sync = f.view().orElseThrow().sync().orElseThrow();
        int wanted = f.settings().sync().nodeCount();
        Set<MemberName> active = new TreeSet<>();
        for (MemberName name : candidates) {
            boolean mayLead = f.member(name).filter(member -> member.record().mayLead()).isPresent();
            if (mayLead || active.size() < wanted) {
                active.add(name);
            }
        }
        Set<MemberName> confirmed = new TreeSet<>(f.memory().sync().ready());
        confirmed.retainAll(active);
        List<SyncStep> steps = QuorumSteps.of(new SyncStep.Key(f.me(), sync.quorum(), sync.standbys()), rule,
                new QuorumSteps.Replicas(f.me(), confirmed.size(), active, wanted));
        if (steps.isEmpty() && !rule.equals(inEffect)) {
            return Optional.of(new SyncStep.Names(rule));
        }
        if (steps.isEmpty() && rule.members().isEmpty() && !rule.names().isEmpty()) {
            return Optional.of(new SyncStep.Names(StandbyRule.NONE));
        }
        if (steps.isEmpty() && !rule.any() && !rule.members().isEmpty()) {
            return Optional.of(new SyncStep.Names(StandbyRule.any(rule.number(), rule.names())));
        }
        // only a standby that commits wait for can become ready, so without one a key that is held back would never be written
        boolean mayBecomeReady = rule.members().stream().anyMatch(active::contains);
        SyncStep instead = mayBecomeReady ? new SyncStep.LookAgain() : new SyncStep.Key(f.me(), 0, Set.of());
        Optional<SyncStep> next = steps.stream().findFirst().map(step ->
                step instanceof SyncStep.Key key && !isKept(key, sync, f.memory().sync().ready()) ? instead : step);
        boolean waitsForLagging = next.isPresent() && next.get() instanceof SyncStep.LookAgain
                && LaggingStandbys.among(f, candidates).stream().anyMatch(rule.members()::contains);
        if (waitsForLagging && !rule.members().containsAll(active)) {
            return Optional.of(QuorumSteps.admitting(f.me(), sync, rule, active));
        }
        return next;
    }

    /**
     * Whether as many of the voters have every commit as a key would say: those that are known to, or those the present key
     * counts on. Of two voters one of which may lack something, the one that is left may be that one.
     */
    private static boolean isKept(SyncStep.Key next, SyncState now, Set<MemberName> ready) {
        long known = next.voters().stream().filter(ready::contains).count();
        long gone = now.standbys().stream().filter(name -> !next.voters().contains(name)).count();
        return next.voters().size() - next.quorum() <= Math.max(known, now.standbys().size() - now.quorum() - gone);
    }

    private static Move move(Facts f, SyncStep step, StandbyNames names) {
        if (step instanceof SyncStep.Names change) {
            String text = change.rule().text();
            List<Note> notes = new ArrayList<>(StalledStandbys.notes(f, change.rule()));
            notes.add(Note.info("Assigning synchronous_standby_names to " + (text.isEmpty() ? "None" : text)));
            return text.equals(names.text()) ? Move.waiting(f) : set(f, text, notes);
        }
        return step instanceof SyncStep.Key key ? write(f, key) : Move.waiting(f);
    }

    private static Move write(Facts f, SyncStep.Key key) {
        Optional<SyncState> old = f.view().orElseThrow().sync();
        Effect write = new Effect.WriteSync(key.state(), old.map(SyncState::modified).orElse(Revision.ABSENT));
        List<Note> notes = new ArrayList<>();
        if (old.flatMap(SyncState::leader).isEmpty()) {
            notes.add(Note.info("Enabled synchronous replication"));
        } else if (!old.get().leader().get().equals(f.me())) {
            notes.add(Note.warning("Inconsistent state of /sync key detected, leader = " + old.get().leader().get()
                    + " doesn't match " + f.me() + ", updating synchronous replication key"));
        } else if (f.settings().sync().mode() == SyncSettings.Mode.QUORUM) {
            notes.add(Note.info("Setting leader to " + key.leader() + ", quorum to " + key.quorum() + " of ("
                    + String.join(", ", key.voters().stream().map(MemberName::value).toList()) + ")"));
        } else if (old.get().standbys().containsAll(key.voters())) {
            notes.add(Note.info("Updating /sync key temporarily from " + list(old.get().standbys()) + " to "
                    + list(key.voters())));
        } else {
            notes.add(Note.info("Synchronous standby status assigned to " + list(key.voters())));
        }
        boolean endsProtection = key.voters().isEmpty() && f.memory().sync().protects();
        return endsProtection ? new Move(List.of(arm(f), write), unprotected(f), notes, Facts.SOON)
                : new Move(List.of(write), f.memory(), notes, Facts.SOON);
    }

    private static String list(Set<MemberName> names) {
        return "[" + String.join(", ", new TreeSet<>(names).stream().map(name -> "'" + name + "'").toList()) + "]";
    }

    private static Move set(Facts f, String text, List<Note> notes) {
        return new Move(List.of(new Effect.SetStandbyNames(text)), f.memory(), notes, Facts.SOON);
    }

    /** The guard takes an earlier deadline over only when it is armed anew. */
    private static Effect arm(Facts f) {
        LeaderLock lock = f.seen().lock().lock().orElseThrow();
        return new Effect.ArmGuard(lock.lease(), lock.epoch());
    }

    private static HaMemory unprotected(Facts f) {
        return f.memory().with(m -> m.sync.protects = false);
    }

    /** Takes in what an observation shows of synchronous replication. */
    static void remember(Facts f, SyncMemory.Draft sync) {
        boolean mustKeepKey = Election.namesNobody(f) && Election.loneLeader(sync.known).isPresent();
        if (f.view().isPresent() && !mustKeepKey) {
            sync.known = f.view().get().sync();
        }
        foreign(f, sync);
        PostgresStatus postgres = f.postgres();
        sync.waits = StalledStandbys.observe(f, sync.waits);
        sync.formerVoters = UnfinishedPromotion.formerVoters(f, sync.formerVoters);
        if (postgres.isRunningPrimary()) {
            names(f, sync);
            sync.written = LaggingStandbys.observe(f, sync.written);
            sync.protects = f.settings().sync().isOn() && sync.known.filter(key ->
                    key.leader().equals(Optional.of(f.me())) && !key.standbys().isEmpty()
                    && StandbyRule.parse(postgres.standbyNames().text()).keeps(key, f.me())
                    && StandbyRule.parse(postgres.standbyNames().configured()).keeps(key, f.me())).isPresent();
        } else if (!postgres.alive() || !postgres.mayWrite()) { // otherwise it is a primary that does not answer
            sync.names = "";
            sync.since = Optional.empty();
            sync.mark = Lsn.ZERO;
            sync.ready = Set.of();
            sync.written = RecentWal.NONE;
            sync.protects = false;
        }
    }

    private static void names(Facts f, SyncMemory.Draft sync) {
        StandbyNames names = f.postgres().standbyNames();
        Set<MemberName> members = StandbyRule.parse(names.text()).members();
        Set<MemberName> ready = new TreeSet<>(sync.ready);
        if (sync.since.isEmpty() || !sync.names.equals(names.text())) {
            StandbyRule before = StandbyRule.parse(sync.names);
            if (before.number() < before.members().size()) { // a commit waited for some of them: each may lack what another has confirmed
                ready.clear();
            }
            ready.retainAll(members);
            sync.names = names.text();
            sync.since = Optional.of(f.now());
            sync.mark = Lsn.ZERO;
        } else if (sync.mark.isKnown()) {
            SyncCandidates.connected(f).forEach((name, row) -> {
                boolean waitedFor = members.contains(name) && Set.of("sync", "quorum").contains(row.syncState());
                if (waitedFor && row.flushed().compareTo(sync.mark) >= 0) {
                    ready.add(name);
                }
            });
        } else if (f.now().since(sync.since.get()).compareTo(SETTLE) >= 0) {
            sync.mark = f.postgres().flushed();
        }
        sync.ready = ready;
    }

    /** The revisions of a new or recovered store pass the cut some time, while its lock keeps an earlier epoch. */
    private static void foreign(Facts f, SyncMemory.Draft sync) {
        boolean isForeign = f.view().map(view -> view.leader().map(LeaderLock::epoch).orElse(view.revision()))
                .filter(reached -> reached.compareTo(f.postgres().cutEpoch()) < 0).isPresent();
        if (f.view().isPresent() && isForeign != sync.foreign.isPresent()) {
            sync.foreign = isForeign ? Optional.of(f.now()) : Optional.empty();
        }
    }
}
