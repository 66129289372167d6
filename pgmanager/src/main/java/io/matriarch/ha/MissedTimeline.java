package io.matriarch.ha;

import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineHistory;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes a standby that has missed the whole timeline from which a primary is promoted.
 *
 * <p>A standby whose agent is dead or cut off keeps its source. If that source is rewound and promoted again, the
 * standby connects without a comparison, and its old position would confirm commits that it never received. Commits
 * therefore do not wait for it until its agent is back.
 */
final class MissedTimeline {

    private MissedTimeline() {
    }

    /** Checks a voter before a promotion from the local timeline. One that has voted has no source any more. */
    static boolean beforePromotion(Facts f, MemberName voter) {
        CutVote vote = f.seen().cuts().get(voter);
        boolean hasVoted = vote != null && f.leader().filter(lock -> lock.epoch().equals(vote.epoch())).isPresent();
        return !hasVoted && hasMissed(f, voter, f.postgres().timeline());
    }

    /** Checks a standby of the local primary. A diverged one is shown as streaming for a moment. */
    static boolean afterPromotion(Facts f, MemberName standby) {
        List<TimelineHistory.Entry> forks = f.postgres().lineage().forks();
        return !forks.isEmpty() && hasMissed(f, standby, new Timeline(forks.get(forks.size() - 1).timeline()));
    }

    private static boolean hasMissed(Facts f, MemberName name, Timeline timeline) {
        Optional<Member> member = f.member(name);
        if (member.isEmpty()) {
            return timeline.value() > 1; // data on the first timeline was never rewound
        }
        Timeline highest = TimelineGrants.highestOf(member.get()).orElse(Timeline.UNKNOWN);
        return highest.isKnown() && highest.compareTo(timeline) < 0;
    }
}
