package io.matriarch.raft;

import io.matriarch.config.HostPort;
import java.util.List;
import java.util.Optional;

/** Where calls can go at this moment. */
interface Route {

    /** The peer that is believed to lead, when something is known. */
    Optional<Target> leader();

    /** Checks whether the heartbeats of that leader show that it is at work. */
    default boolean hearsLeader() {
        return false;
    }

    /** Checks whether the connections of this process to a peer fail. */
    default boolean isCutOff(HostPort address) {
        return false;
    }

    /** Every peer that may know more, in the order to try. */
    List<Target> all();

    /** The peer at an address, even one that is not listed. */
    Target at(HostPort address);
}
