package io.matriarch.tools.deploy;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.HostPort;
import io.matriarch.doctor.ApplyDelay;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tools.cli.Waiting.Pending;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Waiting;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A cluster with its machines and its directory, and the operations that several procedures share. */
record Deployment(ClusterDirectory directory, Hosts hosts, ClusterControl cluster, Waiting waiting) {

    static String names(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::name).collect(Collectors.joining(", "));
    }

    static String logAdvice(ClusterNode node) {
        return "See the agent's log on " + node.name() + ": journalctl -u " + node.unit();
    }

    /** Returns the node that holds the leader lock. */
    ClusterNode primary() {
        ClusterView view = cluster.view();
        return directory.nodes().stream().filter(node -> view.isLockedBy(node.member())).findFirst()
                .orElseThrow(() -> new CtlError("the cluster has no primary, or " + directory.path() + " has no files for it; see matriarch explain"));
    }

    /** Runs SQL on a node, as the superuser of its file in the directory. */
    String sql(ClusterNode node, String database, String sql) {
        AgentConfig config = directory.config(node);
        return cluster.sql(config.postgresql().connectAddress(), config.postgresql().authentication().superuser(), database, sql);
    }

    /** Refuses a directory whose passwords have been changed on the nodes only. */
    void requireLogin(ClusterNode primary) {
        try {
            sql(primary, "postgres", "SELECT 1");
        } catch (CtlError e) {
            throw new CtlError(e.getMessage() + "\nRun the command on a database node. If the passwords were changed manually, first copy each node's "
                    + primary.file() + " to its subdirectory of " + directory.path());
        }
    }

    /** Changes the directory's copy of a node's configuration file. */
    void editCopy(ClusterNode node, UnaryOperator<YamlEdit> change) {
        ClusterDirectory.write(directory.file(node), change.apply(new YamlEdit(ClusterDirectory.read(directory.file(node)))).text());
    }

    /** Returns the nodes of the directory that are peers of the group. */
    List<ClusterNode> members(GroupStatus group) {
        return NodeRules.members(directory.nodes(), group);
    }

    void awaitStreaming(ClusterNode node) {
        waiting.until(logAdvice(node), () -> {
            ClusterView view = cluster.view();
            Optional<Member.MemberRecord> member = view.member(node.member()).map(Member::record);
            if (view.isLockedBy(node.member()) || member.flatMap(Member.MemberRecord::replicationState).filter("streaming"::equals).isPresent()) {
                return Optional.empty();
            }
            if (member.isPresent() && member.get().extra().containsKey(Member.MemberRecord.COPIES_SLOTS)) {
                return Optional.of(new Pending(node.name() + ": copying logical slots and the WAL that they need", true));
            }
            String state = member.map(Member.MemberRecord::state).orElse("not started");
            boolean cloning = state.equals("creating replica");
            String delay = view.member(node.member()).map(ApplyDelay::suffix).orElse("");
            return Optional.of(new Pending(node.name() + ": " + state + (cloning ? cloneProgress() : delay), cloning || state.equals("starting")));
        });
    }

    private String cloneProgress() {
        return sql(primary(), "postgres", "SELECT ', ' || pg_size_pretty(sum(backup_streamed)) || ' of ' || pg_size_pretty(sum(backup_total))"
                + " FROM pg_stat_progress_basebackup");
    }

    /** Returns the addresses for a node's {@code raft.partner_addrs}. */
    static List<String> partners(ClusterNode node, List<HostPort> voters) {
        return voters.stream().filter(voter -> !voter.equals(node.raft())).map(HostPort::toString).sorted().toList();
    }
}
