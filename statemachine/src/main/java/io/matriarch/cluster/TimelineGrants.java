package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The timeline key. It gives each promotion a number of its own, so that elections can compare members by timeline
 * first, as Raft compares them by term. While the leader lock is held, only its holder writes it.
 *
 * @param highest the highest number that is known to be in use
 * @param current the timeline on which a primary was last seen to run
 * @param grants  the recent grants, oldest first. Earlier timelines count as granted. Empty in a standby cluster
 * @param abandoned the timelines that this site gave up when it followed the other site again, as after a drill
 */
@Internal
public record TimelineGrants(String systemIdentifier, Timeline highest, Timeline current, List<Grant> grants,
                             Optional<List<Abandoned>> abandoned) {

    private static final int KEPT = 32;
    private static final int KEPT_ABANDONED = 128;

    public TimelineGrants {
        grants = List.copyOf(grants);
        abandoned = abandoned.filter(timelines -> !timelines.isEmpty()).map(List::copyOf);
    }

    /** The key of a cluster that has abandoned no timeline. */
    public TimelineGrants(String systemIdentifier, Timeline highest, Timeline current, List<Grant> grants) {
        this(systemIdentifier, highest, current, grants, Optional.empty());
    }

    /**
     * The right of a member to write a timeline.
     *
     * @param epoch of the leader lock under which it was granted; zero if the timeline existed before its grant
     */
    public record Grant(Timeline timeline, MemberName member, long epoch) {
    }

    /**
     * A timeline that was given up. The other site may take the same number later, at another position.
     *
     * @param start where it left its parent; empty if its promotion did not last until that was recorded
     */
    public record Abandoned(Timeline timeline, Optional<Lsn> start) {

        /** Returns where the data entered this timeline, or empty if it has not. */
        public Optional<TimelineHistory.Entry> forkIn(Lineage data) {
            List<TimelineHistory.Entry> forks = data.forks();
            for (int index = 0; index < forks.size(); index++) {
                int child = index + 1 < forks.size() ? forks.get(index + 1).timeline() : data.timeline().value();
                boolean startsThere = start.isEmpty() || start.get().equals(forks.get(index).switchpoint());
                if (child == timeline.value() && startsThere) {
                    return Optional.of(forks.get(index));
                }
            }
            return Optional.empty();
        }
    }

    /** Returns a key that grants only an existing timeline, to the primary that runs on it. */
    public static TimelineGrants of(String systemIdentifier, Timeline timeline, MemberName primary) {
        return new TimelineGrants(systemIdentifier, timeline, timeline, List.of(new Grant(timeline, primary, 0)));
    }

    /** Returns the key if it belongs to the cluster's data, even if it is outdated. */
    public static Optional<TimelineGrants> in(ClusterView view) {
        return view.timelines().value().filter(key -> view.initialize().equals(Optional.of(key.systemIdentifier)));
    }

    /** Returns the members that promote without a grant, and neither expect nor clean up skipped numbers. */
    public static List<MemberName> unaware(ClusterView view) {
        return view.members().values().stream().filter(member -> member.record().apiUrl().isPresent())
                .filter(member -> highestOf(member).isEmpty()).map(Member::name).toList();
    }

    /** Returns the highest number that a member has published; empty for Patroni and older agents. */
    public static Optional<Timeline> highestOf(Member member) {
        return Json.number(MemberField.HIGHEST_TIMELINE.of(member).value())
                .map(number -> new Timeline(number.intValue()));
    }

    /** Checks whether a member has published that its data is on a timeline that was not granted. */
    public static boolean isUngranted(Member member) {
        return MemberField.UNGRANTED_TIMELINE.of(member).isTrue();
    }

    public Optional<Grant> last() {
        return grants.isEmpty() ? Optional.empty() : Optional.of(grants.get(grants.size() - 1));
    }

    /** Returns the timeline of a member's last grant. */
    public Optional<Timeline> lastOf(MemberName member) {
        return grants.reversed().stream().filter(grant -> grant.member.equals(member)).findFirst().map(Grant::timeline);
    }

    /** Returns the key with one more grant, which must be above all others. */
    public TimelineGrants with(Grant grant) {
        List<Grant> all = new ArrayList<>(grants.subList(Math.max(0, grants.size() - KEPT + 1), grants.size()));
        all.add(grant);
        return new TimelineGrants(systemIdentifier, grant.timeline, current, all, abandoned);
    }

    /** Returns the key without its last grant, which must not have been used. */
    public TimelineGrants withoutLast() {
        Timeline before = new Timeline(last().orElseThrow().timeline.value() - 1);
        return new TimelineGrants(systemIdentifier, before, current, grants.subList(0, grants.size() - 1), abandoned);
    }

    /** Returns the key from which no number up to {@code used} is granted any more. */
    public TimelineGrants reserving(Timeline used) {
        return used.compareTo(highest) > 0 ? new TimelineGrants(systemIdentifier, used, current, grants, abandoned)
                : this;
    }

    public TimelineGrants runningOn(Timeline timeline) {
        return new TimelineGrants(systemIdentifier, highest, timeline, grants, abandoned);
    }

    /** Returns the key of a standby cluster. */
    public TimelineGrants withoutGrants() {
        return new TimelineGrants(systemIdentifier, highest, current, List.of(), abandoned);
    }

    /** Returns the key with these abandoned timelines in place of its own. Their numbers stay reserved. */
    public TimelineGrants withAbandoned(Collection<Abandoned> timelines) {
        List<Abandoned> kept = timelines.stream().sorted(Comparator.comparing(Abandoned::timeline))
                .skip(Math.max(0, timelines.size() - KEPT_ABANDONED)).toList();
        TimelineGrants key = new TimelineGrants(systemIdentifier, highest, current, grants, Optional.of(kept));
        return kept.isEmpty() ? key : key.reserving(kept.get(kept.size() - 1).timeline());
    }

    /** Checks whether this site has given up a timeline that it began under this number. */
    public static boolean hasAbandoned(ClusterView view, Timeline own) {
        return abandonedIn(view).stream().anyMatch(listed -> listed.timeline().equals(own));
    }

    /** Returns the timelines that this site has given up. */
    public static List<Abandoned> abandonedIn(ClusterView view) {
        return in(view).flatMap(TimelineGrants::abandoned).orElse(List.of());
    }
}
