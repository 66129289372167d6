package io.matriarch.tools.deploy;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.HostPort;
import io.matriarch.tools.setup.ClusterFiles;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.util.List;

/**
 * A machine of a cluster that {@code setup} has configured.
 *
 * @param raft its {@code raft.self_addr}
 */
record ClusterNode(Node node, HostPort raft, Kind kind) {

    /** Voters and listeners run PostgreSQL; a witness does not. */
    enum Kind { VOTER, LISTENER, WITNESS }

    String name() {
        return node.name();
    }

    MemberName member() {
        return new MemberName(name());
    }

    String host() {
        return node.hosts().get(0);
    }

    boolean isWitness() {
        return kind == Kind.WITNESS;
    }

    String unit() {
        return isWitness() ? "matriarch-witness" : "matriarch";
    }

    String fileName() {
        return isWitness() ? "witness.yml" : "matriarch.yml";
    }

    /** Returns the path of its configuration file on the machine itself. */
    String file() {
        return ClusterFiles.PLACE + "/" + fileName();
    }

    /** Returns the line of a script that fails if this machine is unfit for a cluster of these nodes. */
    String checkCommand(List<ClusterNode> all) {
        List<Node> witnesses = all.stream().filter(ClusterNode::isWitness).map(ClusterNode::node).toList();
        return "matriarch -c " + file() + " " + SetupSteps.checking(witnesses) + " >&2\n";
    }

    /** Returns the command that makes a running agent read its files again. A witness needs none. */
    String reloadCommand() {
        return "if systemctl -q is-active matriarch; then systemctl reload matriarch; fi";
    }
}
