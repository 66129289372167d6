package io.matriarch.tools.migrate;

import io.matriarch.config.HostPort;
import io.matriarch.config.RaftConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The peers of Patroni's own Raft that are no members. They run {@code patroni_raft_controller}, which a rollback does
 * not start.
 *
 * @param off    how many of them do not answer
 * @param silent the addresses that do not answer; with those of members, if these cannot be told apart
 */
record RaftControllers(int off, List<HostPort> silent) {

    static final RaftControllers NONE_OFF = new RaftControllers(0, List.of());
    static final String PROGRAM = "patroni_raft_controller";

    static List<HostPort> peers(RaftConfig raft) {
        return Stream.concat(raft.selfAddr().stream(), raft.partnerAddrs().stream()).toList();
    }

    /** Tests the addresses of the group, if it has controllers. After a finished migration, no Patroni runs. */
    static RaftControllers find(RaftConfig raft, RestMembers members, boolean isFinished) {
        List<HostPort> peers = peers(raft);
        int count = peers.size() - (raft.selfAddr().isPresent() ? members.progress().former().members().size() : 0);
        if (count <= 0) {
            return NONE_OFF;
        }
        List<String> hosts = members.progress().names().stream().map(members::host).toList();
        List<HostPort> elsewhere = peers.stream().filter(peer -> !hosts.contains(peer.host())).toList();
        boolean areKnown = elsewhere.size() == count;
        List<HostPort> tested = areKnown ? elsewhere : peers;
        List<HostPort> silent = tested.stream().filter(peer -> !members.hosts().listens(peer)).toList();
        // A Patroni that waits for its Raft listens there before its REST API answers.
        long patronis = areKnown || isFinished ? 0
                : members.progress().names().stream().filter(name -> !members.runs(name, Orders.Agent.OURS)).count();
        long running = Math.max(0, tested.size() - silent.size() - patronis);
        return new RaftControllers((int) Math.max(0, count - running), silent);
    }

    /** Returns the finding, given whether Patroni's Raft has a majority once every member has returned. */
    Optional<Check> check(boolean hasMajority) {
        if (off == 0) {
            return Optional.empty();
        }
        String found = "nothing answers at "
                + silent.stream().map(HostPort::toString).collect(Collectors.joining(", "));
        if (!hasMajority) {
            return Optional.of(Check.bad(PROGRAM,
                    found + ". Patroni's Raft would have no majority; start " + PROGRAM + " and repeat the command"));
        }
        return Optional.of(Check.notice(PROGRAM, found + ". The rollback does without " + PROGRAM
                + "; start it afterwards, or Patroni may be unable to fail over"));
    }
}
