package io.matriarch.tools.migrate;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Majority;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.StatusField;
import io.matriarch.config.RaftConfig;
import io.matriarch.store.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Back from the embedded group to Patroni with any store, from any step of a {@link RestHandOver}, or later.
 *
 * <p>The old store is paused, and may name a former leader and an outdated configuration. It can be written only
 * through a running Patroni, so the replicas return first. Each step checks whether it has been done.
 */
final class RestRollback {

    private static final String RAFT_MAJORITY = ". Its Raft needs a majority, counting any " + RaftControllers.PROGRAM;

    private final Side fresh;
    private final PatroniHosts hosts;
    private final Optional<RaftConfig> raft;
    /** The size of that group, and 0 for any other store. */
    private final int raftPeers;
    private final Means means;
    private final Consumer<String> say;
    private final WayBack way;
    private final Optional<String> ownApiUrl;
    /** As found at the start of the command, so that all its steps agree. */
    private RaftControllers controllers = RaftControllers.NONE_OFF;

    /**
     * @param raft      Patroni's own Raft group; empty for any other store
     * @param ownApiUrl that of the member on whose host the command runs
     */
    RestRollback(Side fresh, PatroniHosts hosts, Optional<RaftConfig> raft, Means means, WayBack way,
            Optional<String> ownApiUrl) {
        this.fresh = fresh;
        this.hosts = hosts;
        this.raft = raft;
        this.raftPeers = raft.map(config -> RaftControllers.peers(config).size()).orElse(0);
        this.means = means;
        this.say = means.say();
        this.way = way;
        this.ownApiUrl = ownApiUrl;
    }

    /** Runs the rollback; it does not begin if one of {@code checks} is bad. */
    void run(Supplier<List<Check>> checks) {
        Picture before = fresh.read();
        Optional<Note> found = Note.of(before);
        if (found.isEmpty() || found.get().isRolledBack()) {
            say.accept("No migration is in progress and none has completed; nothing was done.");
            return;
        }
        List<Check> outlook = new ArrayList<>(new RollbackOutlook(way, before).checks());
        if (raft.isPresent() && found.get().opened()) {
            controllers = RaftControllers.find(raft.get(), members(), found.get().finished());
            controllers.check(returningPeers(found.get().progress(), present(before)) >= Majority.of(raftPeers))
                    .ifPresent(outlook::add);
        }
        if (found.get().direction() == Note.Direction.FORWARD) {
            if (found.get().opened()) {
                refuseWhatPatroniCannotRun(before.view(), found.get().progress().former());
                outlook.addAll(staleState(before));
            }
            outlook.addAll(checks.get());
            Migration.require(() -> outlook, "rollback", means);
            HealthGap.announceRollback(found.get(), means);
            begin();
        } else {
            outlook.stream().map(Check::line).forEach(say);
        }
        say.accept("Rolling back to Patroni.");
        RollbackOutlook.withWayOut(say, () -> {
            if (members().progress().back() != RestProgress.Return.VERIFIED) {
                giveBack();
                update(RestProgress::verified);
            }
            end();
        });
    }

    private static List<MemberName> present(Picture now) {
        Note note = Note.required(now);
        return note.finished() ? List.copyOf(now.view().members().keySet()) : note.progress().names();
    }

    /** Returns how many peers of Patroni's Raft run at the end of the rollback. */
    private int returningPeers(RestProgress progress, List<MemberName> present) {
        return raftPeers - absent(progress, present).size() - controllers.off();
    }

    private List<Check> staleState(Picture now) {
        Note note = Note.required(now);
        MemberName leader = now.leader().orElse(note.primary().orElseThrow());
        List<MemberName> all = present(now);
        boolean isLockedOut = ownApiUrl.isPresent() && ownApiUrl.equals(now.apiUrl(leader))
                && RollbackOutlook.admitsOnlyByMembership(way);
        return new StaleStore(now, leader, raftPeers, replicasSuffice(note.progress(), all, leader), isLockedOut)
                .checks();
    }

    /** The group can lack a majority while a peer is being replaced. */
    private Picture read() {
        return means.patience().get("a majority of the agents and waiting peers runs", fresh::read);
    }

    private RestMembers members() {
        return new RestMembers(Note.required(read()).progress(), hosts, means);
    }

    private void update(UnaryOperator<RestProgress> change) {
        NewStore.update(fresh, note -> note.withRest(change));
    }

    private void begin() {
        // A pause would stop a failover that is under way.
        means.patience().retry("the cluster has a leader, and every registered member answers",
                () -> fresh.settle(this::turn));
        RestProgress progress = members().progress();
        for (MemberName absent : absent(progress, progress.names())) {
            say.accept("WARNING: " + absent + " is not registered and is left out. If its host returns, disable"
                    + " the agent there and start Patroni.");
        }
    }

    private static void refuseWhatPatroniCannotRun(ClusterView view, RestProgress.Former former) {
        String now = view.initialize().orElse("unknown");
        if (!now.equals(former.systemId())) {
            throw new MigrationException("the system identifier is " + now + ", but Patroni's store has "
                    + former.systemId() + ", so Patroni would refuse the data. Nothing was changed");
        }
        if (EndOfArchiving.retainsWal(view.config())) {
            throw new MigrationException(EndOfArchiving.DANGER + ". Nothing was changed. "
                    + EndOfArchiving.cure("matriarch"));
        }
        if (DerivedSync.isQuorum(view.config()) && former.lacksQuorumMode()) {
            throw new MigrationException("Patroni 3 takes synchronous_mode: quorum for off. Nothing was changed."
                    + " First run: matriarch edit-config -s synchronous_mode=on");
        }
    }

    /** Pauses the cluster and records its leader and members, in one transaction. */
    private Optional<Change> turn(Picture seen) {
        Note note = Note.required(seen);
        if (note.direction() == Note.Direction.BACK) {
            return Optional.empty();
        }
        Note turned = note.turned();
        if (note.finished()) {
            turned = note.turnedAfterTheEnd(seen.view().isPaused()).withRest(rest -> rest.of(seen.view()));
            requireHealth(seen, new RestMembers(turned.progress(), hosts, means));
        }
        if (seen.leader().isPresent()) {
            turned = turned.ledBy(seen.leader().get());
        }
        Optional<Change> pause = note.opened() ? Pause.on(seen) : Optional.empty();
        return Optional.of(pause.orElse(seen.change()).given(Picture.LEADER).put(Picture.NOTE, turned.write()));
    }

    private static void requireHealth(Picture seen, RestMembers members) {
        for (MemberName member : members.progress().names()) {
            if (!members.status(member).text(StatusField.STATE).equals(Optional.of("running"))) {
                throw new StoreSilent("the agent or PostgreSQL of " + member + " does not answer");
            }
        }
        boolean hasLeader = seen.leader().flatMap(seen.view()::member)
                .filter(leader -> leader.record().role() != PostgresRole.REPLICA).isPresent();
        if (!hasLeader) {
            throw new StoreSilent("there is no leader");
        }
    }

    /** Returns the members that were migrated and take no part in the rollback. */
    private static List<MemberName> absent(RestProgress progress, List<MemberName> present) {
        return progress.former().members().stream().map(MemberName::new).filter(name -> !present.contains(name))
                .toList();
    }

    private void giveBack() {
        Picture seen = read();
        Note note = Note.required(seen);
        RestMembers members = members();
        MemberName leader = seen.leader().orElse(note.primary().orElseThrow());
        if (note.opened()) {
            NewStore.update(fresh, now -> now.ledBy(leader));
            returnReplicas(members, leader, seen);
        } else if (members.lossOf(leader).awaitHostOrSuccessor(() -> leaderAmongReplicas(members, leader))) {
            return;
        }
        Optional<HealthGap> gap = Optional.empty();
        if (!members.isKnownToRun(leader, Orders.Agent.PATRONI)) {
            Collection<MemberName> stale = staleStandbys(members, leader);
            update(progress -> progress.leaderRestarts(stale));
            if (raftPeers > 0 && note.opened() && replicasSuffice(members, leader)) {
                say.accept(leader + ": unless done, and " + StaleStore.RAFT_FILES + ".");
            }
            gap = replace(members, leader);
        }
        boolean neverStopped = !note.opened() && members().progress().back() == RestProgress.Return.NOT_YET;
        if (neverStopped) {
            return;
        }
        NewStore.close(fresh, leader, say);
        awaitPatroni(members, leader);
        if (note.opened()) {
            putConfig(members, leader, seen.view().config());
            members.progress().others(leader).forEach(members::hurry);
        }
        // While the gate was closed, only the old store counted, and an operator may have failed over in it.
        MemberName expected = note.opened() ? leader : members.state(leader).leader().orElse(leader);
        boolean hasPatroniTakenOver = !expected.equals(leader) && !members.state(leader).settings().isPaused();
        if (hasPatroniTakenOver) {
            return;
        }
        new PatroniTakeover(members(), expected, read().view(), way.store())
                .verify(gap.filter(open -> expected.equals(leader)));
        if (note.opened()) { // Patroni's Raft may have lost it meanwhile
            putConfig(members, leader, seen.view().config());
        }
    }

    private static Optional<MemberName> leaderAmongReplicas(RestMembers members, MemberName former) {
        for (MemberName replica : members.progress().others(former)) {
            if (members.runs(replica, Orders.Agent.PATRONI)) {
                return members.api(replica).state().leader();
            }
        }
        return Optional.empty();
    }

    private boolean replicasSuffice(RestMembers members, MemberName leader) {
        return replicasSuffice(members.progress(), members.progress().names(), leader);
    }

    /** Returns whether Patroni's store answers before Patroni runs on the leader. */
    private boolean replicasSuffice(RestProgress progress, List<MemberName> present, MemberName leader) {
        boolean haveMajority = returningPeers(progress, present) - 1 >= Majority.of(raftPeers);
        return present.stream().anyMatch(name -> !name.equals(leader)) && (raftPeers == 0 || haveMajority);
    }

    /** Returns this host's member if Patroni may refuse the command until that member is registered. */
    private Optional<MemberName> admittedAs(RestMembers members) {
        if (!RollbackOutlook.admitsByMembership(way)) {
            return Optional.empty();
        }
        return members.progress().names().stream()
                .filter(name -> ownApiUrl.equals(Optional.of(members.api(name).url()))).findFirst();
    }

    private void returnReplicas(RestMembers members, MemberName leader, Picture seen) {
        List<MemberName> replicas = new ArrayList<>(members.progress().others(leader));
        Optional<MemberName> own = admittedAs(members);
        replicas.sort(Comparator.comparing(name -> !own.equals(Optional.of(name))));
        // Its leader key may not have expired. Its Patroni deletes that key, which the others would follow.
        replicas.sort(Comparator.comparing(name -> !name.value().equals(members.progress().former().leader())));
        if (raftPeers > 0) {
            replicas.forEach(replica -> replaceReplica(members, replica));
        }
        if (!replicasSuffice(members, leader)) {
            return;
        }
        List<MemberName> outdated = new ArrayList<>();
        for (MemberName replica : replicas) {
            if (raftPeers == 0) {
                replaceReplica(members, replica);
            }
            awaitPatroni(members, replica);
            try {
                putConfig(members, replica, seen.view().config());
                outdated.forEach(members::hurry);
                outdated.clear();
            } catch (PatroniApi.Forbidden e) {
                if (!mayBeAdmittedLater(members, replicas.subList(0, replicas.indexOf(replica) + 1), leader, seen)) {
                    throw e;
                }
                outdated.add(replica);
            }
            members.requireReplica(replica, leader);
        }
        say.accept(outdated.isEmpty() ? "Patroni's store has today's configuration, with the pause."
                : "Patroni accepts today's configuration from this host only when it runs here.");
    }

    private boolean mayBeAdmittedLater(RestMembers members, List<MemberName> returned, MemberName leader,
            Picture seen) {
        Optional<MemberName> own = admittedAs(members);
        if (own.isEmpty() || returned.contains(own.get())) {
            return false;
        }
        return !own.get().equals(leader) || !StaleStore.namesAnotherSource(seen);
    }

    private void replaceReplica(RestMembers members, MemberName replica) {
        int voters = fresh.countVoters(means.patience());
        replace(members, replica);
        fresh.awaitVoters(voters, means.patience());
    }

    private Optional<HealthGap> replace(RestMembers members, MemberName member) {
        means.patience().until("the agent on " + member + " notices the pause",
                () -> !members.isKnownToRun(member, Orders.Agent.OURS) || members.showsPause(member));
        String key = Picture.MEMBERS + member;
        Optional<KeyValue> registered = read().key(key);
        Optional<HealthGap> gap = members.stop(member, Orders.Agent.OURS);
        members.start(member, Orders.Agent.PATRONI);
        if (registered.isEmpty()) {
            return gap;
        }
        // Without a lease the key stays, so the leader's agent keeps this member as a synchronous standby.
        means.patience().retry("the waiting peer runs on " + member, () -> fresh.settle(seen -> {
            boolean stays = seen.key(key).isPresent() && !seen.isLive(member);
            return stays ? Optional.empty() : Optional.of(seen.change().put(key, registered.get().value()));
        }));
        return gap;
    }

    private void awaitPatroni(RestMembers members, MemberName member) {
        means.patience().until("Patroni answers on " + member + ". It needs its store"
                + (raftPeers > 0 ? " and a writable raft.data_dir" + RAFT_MAJORITY : "") + "; see there: journalctl -u "
                + members.progress().former().unit(), () -> members.runs(member, Orders.Agent.PATRONI));
        if (admittedAs(members).equals(Optional.of(member))) {
            means.patience().until("Patroni has registered " + member,
                    () -> members.api(member).state().members().contains(member));
        }
    }

    private void putConfig(RestMembers members, MemberName member, DynamicConfig config) {
        Map<String, Object> paused = new LinkedHashMap<>(config.document());
        paused.put(Pause.PAUSE, true);
        means.patience().retry("Patroni on " + member + " accepts the configuration"
                + (raftPeers > 0 ? RAFT_MAJORITY : ""),
                () -> members.api(member).replaceConfig(paused));
        members.hurry(member);
    }

    private Collection<MemberName> staleStandbys(RestMembers members, MemberName leader) {
        List<MemberName> replicas = members.progress().others(leader);
        if (!replicasSuffice(members, leader)) {
            return replicas;
        }
        PatroniApi api = members.api(replicas.get(0));
        means.patience().until("Patroni lists " + replicas, () -> api.state().members().containsAll(replicas));
        return members.state(replicas.get(0)).standbys().stream().filter(replicas::contains).toList();
    }

    private void end() {
        Note note = Note.required(read());
        RestMembers members = members();
        if (!note.wasPaused()) {
            List<MemberName> all = members.progress().names();
            means.patience().until("every member notices the end of the pause", () -> {
                List<MemberName> up = all.stream().filter(name -> members.runs(name, Orders.Agent.PATRONI)).toList();
                up.forEach(member -> members.api(member).remove(Pause.PAUSE));
                return !up.isEmpty() && up.stream().noneMatch(members::showsPause);
            });
        }
        NewStore.update(fresh, Note::finish);
        say.accept(note.lastWords());
    }
}
