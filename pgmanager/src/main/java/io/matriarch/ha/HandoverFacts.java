package io.matriarch.ha;

import io.matriarch.config.Internal;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The facts of a server that only a hand-over of the leader lock needs.
 *
 * @param slotCopies the logical slots of a replica that have not been invalidated, and whether each is known to be usable after a promotion
 */
@Internal
public record HandoverFacts(Map<String, Boolean> slotCopies) {

    public static final HandoverFacts NONE = new HandoverFacts(Map.of());

    public HandoverFacts {
        slotCopies = Collections.unmodifiableMap(new TreeMap<>(slotCopies));
    }
}
