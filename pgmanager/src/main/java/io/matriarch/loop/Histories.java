package io.matriarch.loop;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.TimelineHistory.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes the value of the history key from what PostgreSQL has on disk and what the key has already. */
final class Histories {

    private Histories() {
    }

    /**
     * The local entries; times and names come from the known ones, and for the newest from this promotion.
     *
     * @param disk what PostgreSQL has
     * @param most how many of them, the newest; 0 for all
     */
    static TimelineHistory merge(TimelineHistory disk, TimelineHistory known, MemberName me, Instant now, int most) {
        TimelineHistory local = disk.withNewestAt(now);
        Map<Map.Entry<Integer, Lsn>, Entry> timed = new HashMap<>();
        for (Entry entry : known.entries()) {
            if (entry.timestamp().isPresent()) {
                timed.putIfAbsent(Map.entry(entry.timeline(), entry.switchpoint()), entry);
            }
        }
        List<Entry> merged = new ArrayList<>();
        for (int i = 0; i < local.entries().size(); i++) {
            Entry entry = local.entries().get(i);
            Optional<Entry> stored = Optional.ofNullable(timed.get(Map.entry(entry.timeline(), entry.switchpoint())));
            boolean newest = i == local.entries().size() - 1;
            if (stored.isPresent()) {
                merged.add(stored.get());
            } else if (newest) {
                merged.add(new Entry(entry.timeline(), entry.switchpoint(), entry.reason(), entry.timestamp(), Optional.of(me.value())));
            } else {
                merged.add(entry);
            }
        }
        return new TimelineHistory(true, merged.subList(most == 0 ? 0 : Math.max(0, merged.size() - most), merged.size()));
    }
}
