package io.matriarch.tools.migrate;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Announces what a returning Patroni does on the state that its store kept from the migration. Only a running Patroni
 * can write that store, so this cannot be avoided. Refuses a member that was not migrated. Pure.
 *
 * @param now             the new store
 * @param raftPeers       the size of Patroni's own Raft group, and 0 for any other store
 * @param replicasSuffice whether the store answers before Patroni runs on the leader
 * @param isLockedOut     whether the replicas may refuse this host until Patroni runs on the leader
 */
record StaleStore(Picture now, MemberName leader, int raftPeers, boolean replicasSuffice, boolean isLockedOut) {

    /** Patroni's Raft forgets its term when all peers stop, so an old log can win an election. */
    static final String RAFT_FILES = "before Patroni starts there, move the files in its raft.data_dir that are named"
            + " after its raft.self_addr into a subdirectory. Keep the directory, which Patroni may be unable to"
            + " create. With those files, its Raft may stop accepting writes; then restart every Patroni, one at a"
            + " time, and repeat the command";

    private static Set<String> changedKeys(Picture now) {
        Set<String> keys = Keys.differing(ClusterDocuments.configIn(Note.required(now).config()).document(),
                now.view().config().document());
        keys.remove(Pause.PAUSE);
        return keys;
    }

    /** Even in a pause, a replica without a leader follows the source that its configuration names. */
    static boolean namesAnotherSource(Picture now) {
        return changedKeys(now).stream().anyMatch(key -> key.startsWith("standby_cluster."));
    }

    List<Check> checks() {
        List<Check> all = new ArrayList<>();
        Note note = Note.required(now);
        Set<String> changed = changedKeys(now);
        if (!changed.isEmpty()) {
            all.add(Check.notice("dynamic configuration",
                    "Patroni's store has the former " + String.join(", ", changed) + ". " + whoAppliesIt()));
        }
        MemberName former = new MemberName(note.progress().former().leader());
        if (raftPeers > 0 && !former.equals(leader) && now.view().member(former).isEmpty()) {
            all.add(Check.notice("replication", "a returning replica follows the former primary " + former
                    + " until Patroni runs on a majority of its Raft peers"
                    + (DerivedSync.applies(now.view().config()) ? ", and commits may wait until then" : "")
                    + ". To avoid that, bring " + former + " back first"));
        }
        if (raftPeers > 0 && replicasSuffice) {
            all.add(Check.notice("Patroni's Raft on " + leader, RAFT_FILES));
        }
        List<String> migrated = note.progress().former().members();
        boolean hadOtherPeers = raftPeers > migrated.size();
        if (hadOtherPeers && note.finished()) {
            now.view().members().keySet().stream().filter(name -> !migrated.contains(name.value()))
                    .forEach(name -> all.addAll(refuseWithoutThePause(name)));
        }
        return all;
    }

    /** Until its Raft has a majority, a Patroni acts on its own log. That of a crashed primary still has its lock. */
    private List<Check> refuseWithoutThePause(MemberName name) {
        if (name.equals(leader)) {
            return List.of(Check.bad("member " + name, "was not migrated, so its Patroni may lack the pause and"
                    + " demote it. Switch over to a migrated member, and repeat the command"));
        }
        return List.of(Check.bad("member " + name, "was not migrated, so its Patroni may lack the pause and"
                        + " promote it beside the primary. Run there: systemctl disable --now matriarch &&"
                        + " systemctl start matriarch-waiting. Repeat the command when the member is no longer"
                        + " listed. Unmask and start its Patroni only after the rollback"),
                Check.notice("Patroni's Raft on " + name, RAFT_FILES));
    }

    private String whoAppliesIt() {
        if (!replicasSuffice) {
            return "Every member applies that until Patroni runs on " + leader;
        }
        if (isLockedOut && namesAnotherSource(now)) {
            return "If the first replica rejects this host because of restapi.allowlist_include_members, it keeps"
                    + " that, and the rollback stops there with the cluster paused. To avoid it, run the command on a"
                    + " replica's host";
        }
        if (isLockedOut) {
            return "Every member would apply that until Patroni runs on " + leader + ", because of"
                    + " restapi.allowlist_include_members. To avoid it, run the command on a replica's host";
        }
        return raftPeers > 0 ? "The replicas apply that until Patroni runs on all of them"
                : "The first replica applies that for a moment, when its Patroni starts";
    }
}
