package io.matriarch.tools.gate;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineGrants.Abandoned;
import io.matriarch.cluster.Versioned;
import io.matriarch.store.Bytes;
import io.matriarch.store.Compare;
import io.matriarch.store.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The floor of a restore from before the site's last change of role, which lets no member lead. It remains after a
 * drill if production is lost before the standby leader has proved that the restored timeline was given up.
 */
record DrillFloor(ClusterView view, Floor floor) {

    static Optional<DrillFloor> in(ClusterView view) {
        Optional<Floor> floor = Operations.restoreFloor(view);
        boolean hasChangedRole = view.operations().site().modified().value() > view.operation().modified().value();
        if (floor.isEmpty() || !hasChangedRole || view.leader().isPresent()) {
            return Optional.empty();
        }
        List<Timeline> timelines = view.members().values().stream()
                .flatMap(member -> member.record().timeline().stream()).toList();
        boolean isReached = timelines.stream().anyMatch(timeline -> timeline.compareTo(floor.get().timeline()) >= 0);
        return timelines.isEmpty() || isReached ? Optional.empty() : Optional.of(new DrillFloor(view, floor.get()));
    }

    String meaning() {
        return "Since a restore, only data on timeline " + floor.timeline() + " or later may lead, and no running"
                + " member has it.";
    }

    List<Compare> unchanged(ClusterKeys keys) {
        return List.of(Compare.modified(Bytes.of(keys.leader()), 0),
                Compare.modified(Bytes.of(keys.timeline()), view.timelines().modified().value()));
    }

    /** Lists the timeline as abandoned, as the standby leader would have. */
    Op drop(ClusterKeys keys) {
        TimelineGrants key = TimelineGrants.in(view)
                .orElse(new TimelineGrants(floor.systemIdentifier(), floor.timeline(), floor.timeline(), List.of()));
        List<Abandoned> abandoned = new ArrayList<>(TimelineGrants.abandonedIn(view));
        abandoned.add(new Abandoned(floor.timeline(), Optional.empty()));
        return KeyWrites.put(keys.timeline(), Versioned.text(key.withAbandoned(abandoned)), 0);
    }
}
