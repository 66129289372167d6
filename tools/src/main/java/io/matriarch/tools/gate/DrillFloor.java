package io.matriarch.tools.gate;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineGrants.Abandoned;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.Versioned;
import io.matriarch.store.Bytes;
import io.matriarch.store.Compare;
import io.matriarch.store.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The floor of a restore from before the site's last change of role. It remains after a drill if production is lost
 * before the standby leader has proved that the restored timeline was given up.
 */
record DrillFloor(ClusterView view, Floor floor) {

    static Optional<DrillFloor> in(ClusterView view) {
        Optional<Floor> floor = Operations.restoreFloor(view);
        boolean hasChangedRole = view.operations().site().modified().value() > view.operation().modified().value();
        return hasChangedRole ? floor.map(found -> new DrillFloor(view, found)) : Optional.empty();
    }

    /** Returns why it cannot be dropped now. Afterwards any running member may win the leader race. */
    Optional<String> obstacle() {
        if (view.leader().isPresent()) {
            return Optional.of(view.leader().get().holder() + " holds the leader lock");
        }
        List<Timeline> running = running();
        if (running.size() != 1 || running.get(0).compareTo(floor.timeline()) >= 0) {
            return Optional.of("the running members must be on one timeline below " + floor.timeline()
                    + ", but are on " + running + ". Run PostgreSQL only on members with the data that is to lead");
        }
        return Optional.empty();
    }

    private List<Timeline> running() {
        return view.members().values().stream().flatMap(member -> member.record().timeline().stream())
                .distinct().sorted().toList();
    }

    String meaning() {
        return "Since a restore, only data on timeline " + floor.timeline() + " or later may lead, and no running"
                + " member has it.";
    }

    List<Compare> unchanged(ClusterKeys keys) {
        return List.of(Compare.modified(Bytes.of(keys.leader()), 0),
                Compare.modified(Bytes.of(keys.timeline()), view.timelines().modified().value()));
    }

    /** Returns the recorded timelines above that of the running members. */
    List<Timeline> givenUp() {
        int surviving = running().get(0).value();
        int highest = key().reserving(floor.timeline()).highest().value();
        IntStream recorded = view.history().entries().stream().mapToInt(TimelineHistory.Entry::timeline);
        return IntStream.concat(recorded, IntStream.rangeClosed(floor.timeline().value(), highest))
                .filter(number -> number > surviving).distinct().mapToObj(Timeline::new).toList();
    }

    /** Lists those timelines as abandoned, as the standby leader would have. */
    Op drop(ClusterKeys keys) {
        List<Abandoned> abandoned = new ArrayList<>(TimelineGrants.abandonedIn(view));
        givenUp().forEach(timeline -> abandoned.add(new Abandoned(timeline, Optional.empty())));
        return KeyWrites.put(keys.timeline(), Versioned.text(key().withAbandoned(abandoned)), 0);
    }

    private TimelineGrants key() {
        return TimelineGrants.in(view)
                .orElse(new TimelineGrants(floor.systemIdentifier(), floor.timeline(), floor.timeline(), List.of()));
    }
}
