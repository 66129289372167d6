package io.matriarch.tools.deploy.hosts;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.platform.Instance;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A machine of a cluster that {@code setup} has configured.
 *
 * @param raft its {@code raft.self_addr}
 */
@Internal
public record ClusterNode(Node node, HostPort raft, Kind kind, Instance instance) {

    public static final int REST_PORT = 8008;
    public static final int POSTGRES_PORT = 5432;

    /** Voters and listeners run PostgreSQL; a witness does not. */
    public enum Kind { VOTER, LISTENER, WITNESS }

    /** A machine of a cluster that uses the plain units. */
    public ClusterNode(Node node, HostPort raft, Kind kind) {
        this(node, raft, kind, Instance.PLAIN);
    }

    /** Returns another machine with the Raft port and the instance of this one. */
    public ClusterNode peer(Node other, Kind otherKind) {
        return new ClusterNode(other, new HostPort(other.hosts().get(0), raft.port()), otherKind, instance);
    }

    public String name() {
        return node.name();
    }

    public MemberName member() {
        return new MemberName(name());
    }

    public String host() {
        return node.hosts().get(0);
    }

    public boolean isWitness() {
        return kind == Kind.WITNESS;
    }

    public String unit() {
        return isWitness() ? instance.witnessUnit() : instance.unit();
    }

    public String configDirectory() {
        return instance.configDirectory();
    }

    public String fileName() {
        return isWitness() ? "witness.yml" : "matriarch.yml";
    }

    /** Returns the path of its configuration file on the machine itself. */
    public String file() {
        return configDirectory() + "/" + fileName();
    }

    /** Returns the line of a script that fails if this machine is unfit for a cluster of these nodes. */
    public String checkCommand(List<ClusterNode> all) {
        List<Node> witnesses = all.stream().filter(ClusterNode::isWitness).map(ClusterNode::node).toList();
        return "matriarch -c " + file() + " " + checking(witnesses) + " >&2\n";
    }

    /** Returns the command that makes a running agent read its files again. A witness needs none. */
    public String reloadCommand() {
        // During a postponed restart the agent works, but its unit cannot be reloaded.
        return ("if systemctl -q is-active %1$s; then systemctl reload %1$s;"
                + " elif [ \"$(systemctl is-active %1$s)\" = deactivating ];"
                + " then systemctl kill --kill-who=main --signal=HUP %1$s; fi").formatted(instance.unit());
    }

    /** Returns the arguments that check a node. Its file does not say which partners are witnesses. */
    public static String checking(List<Node> witnesses) {
        return witnesses.stream().map(witness -> " --witness "
                + ShellWord.of(witness.name() + "=" + witness.hosts().get(0)))
                .collect(Collectors.joining("", "setup --check", ""));
    }
}
