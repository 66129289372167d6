package io.matriarch.tools.deploy;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.HostPort;
import io.matriarch.platform.Instance;
import io.matriarch.tools.deploy.ClusterNode.Kind;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A machine of a cluster that {@code setup} has configured.
 *
 * @param raft its {@code raft.self_addr}
 */
record ClusterNode(Node node, HostPort raft, Kind kind, Instance instance) {

    static final int REST_PORT = 8008;
    static final int POSTGRES_PORT = 5432;

    /** Voters and listeners run PostgreSQL; a witness does not. */
    enum Kind { VOTER, LISTENER, WITNESS }

    /** A machine of a cluster that uses the plain units. */
    ClusterNode(Node node, HostPort raft, Kind kind) {
        this(node, raft, kind, Instance.PLAIN);
    }

    /** Returns another machine with the Raft port and the instance of this one. */
    ClusterNode peer(Node other, Kind otherKind) {
        return new ClusterNode(other, new HostPort(other.hosts().get(0), raft.port()), otherKind, instance);
    }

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
        return isWitness() ? instance.witnessUnit() : instance.unit();
    }

    String configDirectory() {
        return instance.configDirectory();
    }

    String fileName() {
        return isWitness() ? "witness.yml" : "matriarch.yml";
    }

    /** Returns the path of its configuration file on the machine itself. */
    String file() {
        return configDirectory() + "/" + fileName();
    }

    /** Returns the line of a script that fails if this machine is unfit for a cluster of these nodes. */
    String checkCommand(List<ClusterNode> all) {
        List<Node> witnesses = all.stream().filter(ClusterNode::isWitness).map(ClusterNode::node).toList();
        return "matriarch -c " + file() + " " + checking(witnesses) + " >&2\n";
    }

    /** Returns the command that makes a running agent read its files again. A witness needs none. */
    String reloadCommand() {
        // During a postponed restart the agent works, but its unit cannot be reloaded.
        return ("if systemctl -q is-active %1$s; then systemctl reload %1$s;"
                + " elif [ \"$(systemctl is-active %1$s)\" = deactivating ];"
                + " then systemctl kill --kill-who=main --signal=HUP %1$s; fi").formatted(instance.unit());
    }

    /** Returns the arguments that check a node. Its file does not say which partners are witnesses. */
    static String checking(List<Node> witnesses) {
        return witnesses.stream().map(witness -> " --witness " + ShellWord.of(witness.name() + "=" + witness.hosts().get(0)))
                .collect(Collectors.joining("", "setup --check", ""));
    }
}
