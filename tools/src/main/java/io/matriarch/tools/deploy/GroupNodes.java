package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.GroupStatus.Part;
import io.matriarch.raft.GroupStatus.PeerStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import java.util.List;
import java.util.Optional;

/** Matches the nodes of a directory with the peers of the Raft group. Pure. */
@Internal
public final class GroupNodes {

    private GroupNodes() {
    }

    /** Returns the nodes that are peers of the group, and refuses a directory that lacks a peer. */
    static List<ClusterNode> members(List<ClusterNode> nodes, GroupStatus group) {
        for (PeerStatus peer : group.peers()) {
            if (isInGroup(peer) && nodes.stream().noneMatch(node -> node.raft().equals(peer.address()))) {
                throw new CtlError("the directory has no files for the Raft peer " + peer.address() + ". Check --dir,"
                        + " or update the directory with: matriarch setup --from-cluster --dir DIR");
            }
        }
        return nodes.stream().filter(node -> peer(group, node).isPresent()).toList();
    }

    /** Returns the node's peer if it is a voter or a listener. */
    public static Optional<PeerStatus> peer(GroupStatus group, ClusterNode node) {
        return group.peers().stream().filter(peer -> isInGroup(peer) && peer.address().equals(node.raft())).findFirst();
    }

    static boolean isInGroup(PeerStatus peer) {
        return peer.part() == Part.VOTER || peer.part() == Part.LISTENER;
    }
}
