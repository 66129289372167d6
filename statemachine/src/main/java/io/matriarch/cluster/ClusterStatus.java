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
 * @param confirmed   no commit beyond this position was acknowledged, because the synchronous standbys had confirmed no
 *                    more; empty if commits may not wait for them, and from a primary before 0.3.0
 */
public record ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots, Optional<String> currentSite,
                            Optional<Lsn> confirmed) {

    public static final ClusterStatus EMPTY = new ClusterStatus(Lsn.ZERO, Map.of(), List.of());

    public ClusterStatus {
        slots = Collections.unmodifiableMap(new LinkedHashMap<>(slots));
        retainSlots = List.copyOf(retainSlots);
    }

    /** The status of a leader that may have acknowledged all its WAL. */
    public ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots, Optional<String> currentSite) {
        this(optime, slots, retainSlots, currentSite, Optional.empty());
    }

    /** The status of a leader without a site. */
    public ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots) {
        this(optime, slots, retainSlots, Optional.empty());
    }

    /** Returns the same status with another confirmed position. */
    public ClusterStatus withConfirmed(Optional<Lsn> position) {
        return new ClusterStatus(optime, slots, retainSlots, currentSite, position);
    }
}
