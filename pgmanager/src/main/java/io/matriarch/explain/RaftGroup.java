package io.matriarch.explain;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The Raft voters, and which of them are up.
 *
 * @param external whether the store is an external etcd, whose majority does not depend on the members
 * @param voters   empty if they are unknown, or the store is external
 */
@Internal
public record RaftGroup(boolean external, List<Voter> voters) {

    public static final RaftGroup UNKNOWN = new RaftGroup(false, List.of());
    public static final RaftGroup EXTERNAL = new RaftGroup(true, List.of());

    /**
     * A Raft voter.
     *
     * @param member the member that reported this address as its own; empty for a witness and for an unreachable member
     */
    public record Voter(String address, Optional<MemberName> member, Truth up) {
    }

    /**
     * The group as the peer of one member sees it.
     *
     * @param self   the address of that peer
     * @param leads  whether it is the Raft leader: only the leader knows that a voter is down
     * @param voters by address, whether the peer has heard from the voter recently
     */
    public record PeerView(String self, boolean leads, Map<String, Boolean> voters) {
    }

    /** Combines the views of the members, and prefers the view of the Raft leader. */
    public static RaftGroup of(Map<MemberName, PeerView> views) {
        Map<String, MemberName> owners = new TreeMap<>();
        views.forEach((name, view) -> owners.put(view.self(), name));
        return views.values().stream().filter(view -> !view.voters().isEmpty()).max(Comparator.comparing(PeerView::leads))
                .map(best -> new RaftGroup(false, new TreeMap<>(best.voters()).entrySet().stream().map(voter -> {
                    Optional<MemberName> owner = Optional.ofNullable(owners.get(voter.getKey()));
                    boolean heard = voter.getValue() || voter.getKey().equals(best.self());
                    return new Voter(voter.getKey(), owner, best.leads() ? Truth.of(heard) : heard || owner.isPresent() ? Truth.YES : Truth.UNKNOWN);
                }).toList())).orElse(UNKNOWN);
    }

    List<Voter> voters(Truth up) {
        return voters.stream().filter(voter -> voter.up() == up).toList();
    }

    boolean isComplete() {
        return !voters.isEmpty() && voters(Truth.YES).size() == voters.size();
    }

    /**
     * Returns whether a majority of the voters would remain without the node of a member.
     *
     * @param missing how many members are unreachable: the Raft leader notices the loss of their voters with a delay
     */
    Truth majorityWithout(MemberName lost, int missing) {
        if (voters.isEmpty()) {
            return external ? Truth.YES : Truth.UNKNOWN;
        }
        int needed = voters.size() / 2 + 1;
        List<Voter> others = voters.stream().filter(voter -> !voter.member().equals(Optional.of(lost))).toList();
        if (others.stream().filter(voter -> voter.up() != Truth.NO).count() < needed) {
            return Truth.NO;
        }
        long identified = others.stream().filter(voter -> voter.up() == Truth.YES && voter.member().isPresent()).count();
        long anonymous = others.stream().filter(voter -> voter.up() == Truth.YES && voter.member().isEmpty()).count();
        long unnoticed = Math.max(0, missing - (voters.size() - voters(Truth.YES).size()));
        long lostAmongAnonymous = others.size() == voters.size() ? 1 : 0;
        return identified + Math.max(0, anonymous - unnoticed - lostAmongAnonymous) >= needed ? Truth.YES : Truth.UNKNOWN;
    }
}
