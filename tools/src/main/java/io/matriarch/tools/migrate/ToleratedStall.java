package io.matriarch.tools.migrate;

import io.matriarch.cluster.ClusterView;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.LeaseKeys;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.SettingsMerge;

/** Compares the stall that a primary survives under Patroni with the one that it survives after the migration. */
final class ToleratedStall {

    private static final String SUBJECT = "tolerated stall";

    private ToleratedStall() {
    }

    /** @param member the new configuration of this host's member */
    static Check check(AgentConfig member, ClusterView view) {
        HaSettings settings = SettingsMerge.of(member, view.config().document());
        long ttl = settings.ttl().toSeconds();
        if (settings.leaderLease().equals(settings.ttl())) {
            return Check.ok(SUBJECT, "stays at ttl (" + ttl + " s)");
        }
        boolean fileWins = !member.raft().orElseThrow().leaseKeys().equals(LeaseKeys.NONE);
        return Check.notice(SUBJECT, "falls from ttl (" + ttl + " s) to the leader lease ("
                + settings.leaderLease().toMillis() / 1000.0 + " s): a lost primary is replaced sooner, but so is one"
                + " that only stalls. To keep Patroni's tolerance, "
                + (fileWins ? "remove raft.leader_lease and raft.max_leader_lease from the new files, and " : "")
                + "run before the migration: patronictl edit-config -s leader_lease=" + ttl
                + (LeaseKeys.in(view.config().document()).most().isPresent() ? " -s max_leader_lease=null" : ""));
    }
}
