package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The timeline key. It gives each promotion a number of its own, so that elections can compare members by timeline
 * first, as Raft compares them by term. Only the holder of the leader lock writes it.
 *
 * @param highest the highest number that is known to be in use
 * @param current the timeline on which a primary was last seen to run
 * @param grants  the recent grants, oldest first. Earlier timelines count as granted. Empty in a standby cluster
 */
@Internal
public record TimelineGrants(String systemIdentifier, Timeline highest, Timeline current, List<Grant> grants) {

    /** A field of the member key: the highest number in its {@code pg_wal}. Patroni and older agents lack it. */
    public static final String HIGHEST_FIELD = "highest_timeline";
    /** A field of the member key: present and true while its data is on a timeline that was not granted. */
    public static final String UNGRANTED_FIELD = "ungranted_timeline";

    private static final int KEPT = 32;

    public TimelineGrants {
        grants = List.copyOf(grants);
    }

    /**
     * The right of a member to write a timeline.
     *
     * @param epoch of the leader lock under which it was granted; zero if the timeline existed before its grant
     */
    public record Grant(Timeline timeline, MemberName member, long epoch) {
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
        return Json.number(member.record().extra().get(HIGHEST_FIELD)).map(number -> new Timeline(number.intValue()));
    }

    /** Checks whether a member has published that its data is on a timeline that was not granted. */
    public static boolean isUngranted(Member member) {
        return Boolean.TRUE.equals(member.record().extra().get(UNGRANTED_FIELD));
    }

    public Optional<Grant> last() {
        return grants.isEmpty() ? Optional.empty() : Optional.of(grants.get(grants.size() - 1));
    }

    /** Returns the key with one more grant, which must be above all others. */
    public TimelineGrants with(Grant grant) {
        List<Grant> all = new ArrayList<>(grants.subList(Math.max(0, grants.size() - KEPT + 1), grants.size()));
        all.add(grant);
        return new TimelineGrants(systemIdentifier, grant.timeline, current, all);
    }

    /** Returns the key without its last grant, which must not have been used. */
    public TimelineGrants withoutLast() {
        Timeline before = new Timeline(last().orElseThrow().timeline.value() - 1);
        return new TimelineGrants(systemIdentifier, before, current, grants.subList(0, grants.size() - 1));
    }

    /** Returns the key from which no number up to {@code used} is granted any more. */
    public TimelineGrants reserving(Timeline used) {
        return used.compareTo(highest) > 0 ? new TimelineGrants(systemIdentifier, used, current, grants) : this;
    }

    public TimelineGrants runningOn(Timeline timeline) {
        return new TimelineGrants(systemIdentifier, highest, timeline, grants);
    }
}
