package io.matriarch.raft;

import io.matriarch.dcs.Background;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channels over which Ratis asks for votes. Ratis looks after them only as the leader. A candidate would reach a
 * peer that has returned only after a pause that grows with its absence, and if the candidate has the longer log, no
 * other peer can be elected in that time.
 */
final class VoteChannels {

    private static final Logger LOG = LoggerFactory.getLogger(VoteChannels.class);

    private VoteChannels() {
    }

    /** Ends the pause, of up to two minutes, that gRPC makes after a refused connection. Does not block. */
    static void endBackoff(RaftServer.Division division) {
        for (RaftPeerId voter : otherVoters(division)) {
            try {
                Object client = clients(division).getProxy(voter);
                Method reset = client.getClass().getMethod("resetConnectBackoff");
                reset.setAccessible(true);
                reset.invoke(client);
            } catch (IOException e) {
                LOG.debug("The channel to {} is being closed.", voter, e);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this version of Ratis is not supported: it cannot reconnect", e);
            }
        }
    }

    /** Replaces the connections: after a partition, TCP waits about as long again before it retransmits. */
    static void reconnect(RaftServer.Division division, Executor closer) {
        for (RaftPeerId voter : otherVoters(division)) {
            Background.run(LOG, "reconnect to a voter",
                    CompletableFuture.runAsync(() -> clients(division).resetProxy(voter), closer));
        }
    }

    private static List<RaftPeerId> otherVoters(RaftServer.Division division) {
        return division.getRaftConf().getAllPeers().stream().map(RaftPeer::getId)
                .filter(id -> !id.equals(division.getId())).toList();
    }

    private static PeerProxyMap<?> clients(RaftServer.Division division) {
        return ((GrpcServicesImpl) division.getRaftServer().getServerRpc()).getProxies();
    }
}
