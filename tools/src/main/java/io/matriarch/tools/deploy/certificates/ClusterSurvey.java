package io.matriarch.tools.deploy.certificates;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.HostPort;
import io.matriarch.platform.Instance;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.GroupStatus.PeerStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.HostConfiguration;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.deploy.hosts.Hosts;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the machines of a running cluster, and reads their configurations. Changes nothing.
 *
 * @param known     the nodes that the directory has already
 * @param nodes     the operator's names for database nodes that are down
 * @param witnesses the operator's names for witnesses, whose files have none
 */
record ClusterSurvey(Hosts hosts, Instance instance, List<ClusterNode> known, List<Node> nodes, List<Node> witnesses) {

    private static final Pattern HEADING = Pattern.compile("# Matriarch on (\\S+): ");
    private static final Pattern NAME = Pattern.compile("(?!users$|.*\\.(?:crt|key|cfg)$)\\w[\\w.-]{0,58}");

    /** The machines that were read, and those that are down. */
    record Result(List<HostTls> read, List<ClusterNode> down) {

        List<ClusterNode> all() {
            return Stream.concat(read.stream().map(HostTls::node), down.stream()).toList();
        }
    }

    Result of(GroupStatus group, ClusterView view) {
        if (group.formation() != GroupStatus.Formation.FORMED) {
            throw new CtlError("the Raft group has not formed, so its peers are unknown. See: matriarch raft status");
        }
        Result result = new Result(new ArrayList<>(), new ArrayList<>());
        for (PeerStatus peer : group.peers()) {
            if (peer.part() != GroupStatus.Part.VOTER && peer.part() != GroupStatus.Part.LISTENER) {
                continue;
            }
            try {
                result.read().add(read(peer, view));
            } catch (CtlError e) {
                if (peer.role() != GroupStatus.Role.UNREACHABLE) {
                    throw e;
                }
                String host = peer.address().host();
                result.down().add(named(peer).orElseThrow(() -> new CtlError(e.getMessage() + "\nIf that machine is"
                        + " down, name it with --node NAME=" + host + " or --witness NAME=" + host)));
            }
        }
        requireComplete(result, view);
        return result;
    }

    private HostTls read(PeerStatus peer, ClusterView view) {
        String host = peer.address().host();
        Optional<HostConfiguration> agent = configuration(node(host, peer, kind(peer)));
        String name = agent.isPresent() ? agent.get().get("name").orElse("") : "";
        boolean isMember = !name.isEmpty() && view.member(new MemberName(name)).isPresent();
        Optional<HostConfiguration> witness = isMember ? Optional.empty()
                : configuration(node(host, peer, Kind.WITNESS));
        if (witness.isPresent()) {
            Matcher heading = HEADING.matcher(witness.get().text());
            String fallback = heading.lookingAt() ? heading.group(1) : "witness-" + host.replace(':', '_');
            ClusterNode node = node(named(peer).map(ClusterNode::name).orElse(fallback), peer, Kind.WITNESS);
            return new HostTls(node, witness.get(), Map.of(), List.of()).withFiles(hosts);
        }
        if (name.isEmpty()) {
            throw new CtlError(host + ": " + instance.configDirectory() + " has neither an agent's matriarch.yml nor a"
                    + " witness.yml with raft.self_addr " + peer.address() + ". If the file is elsewhere, create a"
                    + " symbolic link to it there");
        }
        return new HostTls(node(name, peer, kind(peer)), agent.orElseThrow(), view.config().document(), List.of())
                .withFiles(hosts);
    }

    private Optional<HostConfiguration> configuration(ClusterNode node) {
        Optional<HostConfiguration> found = HostConfiguration.read(hosts, node);
        Optional<String> self = found.flatMap(configuration -> configuration.get("raft.self_addr"));
        boolean isOfPeer = self.isPresent() && HostPort.parse(self.get(), node.raft().port()).equals(node.raft());
        return isOfPeer ? found : Optional.empty();
    }

    private Optional<ClusterNode> named(PeerStatus peer) {
        for (Node given : Stream.concat(nodes.stream(), witnesses.stream()).toList()) {
            if (given.hosts().contains(peer.address().host())) {
                return Optional.of(node(given.name(), peer, nodes.contains(given) ? kind(peer) : Kind.WITNESS));
            }
        }
        return known.stream().filter(node -> node.raft().equals(peer.address())).findFirst();
    }

    private static Kind kind(PeerStatus peer) {
        return peer.part() == GroupStatus.Part.LISTENER ? Kind.LISTENER : Kind.VOTER;
    }

    private ClusterNode node(String name, PeerStatus peer, Kind kind) {
        return new ClusterNode(new Node(name, List.of(peer.address().host())), peer.address(), kind, instance);
    }

    private void requireComplete(Result result, ClusterView view) {
        Set<String> names = new TreeSet<>();
        for (ClusterNode node : result.all()) {
            if (!NAME.matcher(node.name()).matches() || !names.add(node.name())) {
                throw new CtlError("'" + node.name() + "' at " + node.host() + " cannot be the name of a subdirectory."
                        + " Each machine needs a unique name of letters, digits and . _ -");
            }
        }
        for (Node given : Stream.concat(nodes.stream(), witnesses.stream()).toList()) {
            if (!names.contains(given.name())) {
                throw new CtlError("the cluster has no " + given.name() + " at " + given.hosts().get(0)
                        + ". Its machines are " + Deployment.names(result.all()));
            }
        }
        for (MemberName member : view.members().keySet()) {
            if (result.all().stream().noneMatch(node -> node.member().equals(member))) {
                throw new CtlError("the member " + member + " is no Raft peer, so node and rotate would leave it out."
                        + " Give it a raft.self_addr first, with raft.role: listener if it should not vote");
            }
        }
        List<String> scopes = result.read().stream().filter(host -> !host.node().isWitness())
                .map(host -> host.setting("scope").orElse("")).distinct().toList();
        if (scopes.size() != 1) {
            throw new CtlError("a directory describes one cluster, but the running agents of this Raft group have the"
                    + " scopes " + scopes + ". Use matriarch raft and matriarch tls issue for this group");
        }
    }
}
