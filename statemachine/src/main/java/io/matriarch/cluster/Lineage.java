package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.util.List;

/**
 * What the files in {@code pg_wal} show about the timelines of the local data.
 *
 * @param timeline  the timeline of the data: the newest one that the control file names or whose WAL passes its fork
 * @param forks     where each of its ancestors was left, oldest first
 * @param written   whether this member wrote that timeline as a primary, and has had no source since
 * @param unreached the highest timeline above that of the data that has a history file, or unknown if there is none
 */
@Internal
public record Lineage(Timeline timeline, List<TimelineHistory.Entry> forks, boolean written, Timeline unreached) {

    public static final Lineage UNKNOWN = new Lineage(Timeline.UNKNOWN, List.of(), false, Timeline.UNKNOWN);

    public Lineage {
        forks = List.copyOf(forks);
    }

    /** Returns the highest number that the local files use. */
    public Timeline highest() {
        return unreached.isKnown() ? unreached : timeline;
    }
}
