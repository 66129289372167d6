package io.matriarch.simulation;

import io.matriarch.cluster.Timeline;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The directories next to the data directory of one member. They survive the agent and a power cut. */
final class RestoreVolume {

    /** The kept data by the id of the restore, oldest first. */
    final Map<String, ServerData> kept = new LinkedHashMap<>();
    Optional<Copy> copy = Optional.empty();
    /** Whether kept data leaves no space for a clone. */
    boolean tight;

    /** The copy of a restore. For an undo it is only a mark on the kept directory. */
    static final class Copy {

        final String id;
        final boolean overOwnData;
        Optional<String> ofKept = Optional.empty();
        Optional<ServerData> restored = Optional.empty();
        Timeline archived = Timeline.UNKNOWN;
        boolean promoted;

        Copy(String id, boolean overOwnData) {
            this.id = id;
            this.overOwnData = overOwnData;
        }
    }

    /** Returns the content of the copy, once it is recovered. */
    Optional<ServerData> copied() {
        return copy.flatMap(found -> found.ofKept.map(kept::get).or(() -> found.restored));
    }

    void replaceCopied(ServerData data) {
        Copy found = copy.orElseThrow();
        found.ofKept.ifPresentOrElse(id -> kept.put(id, data), () -> found.restored = Optional.of(data));
    }

    /** Removes the copy from this volume, for a rename. */
    ServerData takeCopied() {
        ServerData data = copied().orElseThrow();
        copy.orElseThrow().ofKept.ifPresent(kept::remove);
        copy = Optional.empty();
        return data;
    }
}
