package io.matriarch.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The section {@code raft}: the embedded consensus group.
 *
 * @param dataDir      where the log and the snapshots are
 * @param selfAddr     the address other peers reach this one at; absent: use the group without a peer of one's own
 * @param bindAddr     where to listen when it differs from {@code selfAddr}
 * @param partnerAddrs the other peers
 * @param leaderLease  lease of the leader key alone, by this file and before {@code ttl} caps it
 * @param group        identity of the group; by default the namespace
 * @param tls          absent: whoever reaches the port is believed
 * @param part         what the peer is in the group
 * @param maxLeaderLease how long that lease may become on a machine that stands still at times; the lease itself when it is to stay
 * @param leaseKeys    which of the two the file sets; the dynamic configuration decides on the others
 */
public record RaftConfig(Path dataDir, Optional<HostPort> selfAddr, Optional<HostPort> bindAddr,
                         List<HostPort> partnerAddrs, Duration leaderLease, String group, Optional<PeerTls> tls,
                         PeerPart part, Duration maxLeaderLease, @Internal LeaseKeys leaseKeys) {

    @Internal
    public RaftConfig {
        partnerAddrs = List.copyOf(partnerAddrs);
    }

    /** With a lease and a limit that win over the dynamic configuration, unless both are the defaults. */
    public RaftConfig(Path dataDir, Optional<HostPort> selfAddr, Optional<HostPort> bindAddr,
                      List<HostPort> partnerAddrs, Duration leaderLease, String group, Optional<PeerTls> tls,
                      PeerPart part, Duration maxLeaderLease) {
        this(dataDir, selfAddr, bindAddr, partnerAddrs, leaderLease, group, tls, part, maxLeaderLease,
                leaderLease.equals(LeaseKeys.USUAL) && maxLeaderLease.equals(LeaseKeys.UP_TO_TTL) ? LeaseKeys.NONE
                        : new LeaseKeys(Optional.of(leaderLease), Optional.of(maxLeaderLease)));
    }

    /** With a lease that is as it was written. */
    public RaftConfig(Path dataDir, Optional<HostPort> selfAddr, Optional<HostPort> bindAddr, List<HostPort> partnerAddrs,
                      Duration leaderLease, String group, Optional<PeerTls> tls, PeerPart part) {
        this(dataDir, selfAddr, bindAddr, partnerAddrs, leaderLease, group, tls, part, leaderLease);
    }

    /** A voter that keeps its vote while it is stopped. */
    public RaftConfig(Path dataDir, Optional<HostPort> selfAddr, Optional<HostPort> bindAddr, List<HostPort> partnerAddrs,
                      Duration leaderLease, String group, Optional<PeerTls> tls) {
        this(dataDir, selfAddr, bindAddr, partnerAddrs, leaderLease, group, tls, PeerPart.VOTER);
    }

    /** The same with another part in the group. */
    public RaftConfig with(PeerPart other) {
        return new RaftConfig(dataDir, selfAddr, bindAddr, partnerAddrs, leaderLease, group, tls, other, maxLeaderLease,
                leaseKeys);
    }

    /** In plain text. */
    public RaftConfig(Path dataDir, Optional<HostPort> selfAddr, Optional<HostPort> bindAddr, List<HostPort> partnerAddrs,
                      Duration leaderLease, String group) {
        this(dataDir, selfAddr, bindAddr, partnerAddrs, leaderLease, group, Optional.empty());
    }
}
