package io.matriarch.cluster;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The status key: how far the leader's log is.
 *
 * @param optime      the leader's position
 * @param slots       position of each replication slot
 * @param retainSlots slots kept for members that are away
 * @param currentSite the site of the leader or, while there is none, of the last one
 */
public record ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots, Optional<String> currentSite) {

    public static final ClusterStatus EMPTY = new ClusterStatus(Lsn.ZERO, Map.of(), List.of());

    public ClusterStatus {
        slots = Collections.unmodifiableMap(new LinkedHashMap<>(slots));
        retainSlots = List.copyOf(retainSlots);
    }

    /** The status of a leader without a site. */
    public ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots) {
        this(optime, slots, retainSlots, Optional.empty());
    }
}
