package io.matriarch.simulation;

import io.matriarch.cluster.Lineage;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.Upstream;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What an agent does to the timeline files of its server, and reads from them. It outlasts the agent. */
final class TimelineFiles {

    private final PgServer server;
    private Set<TimelineBug> planted = Set.of();
    /** The content of the file that names the timeline which a former primary wrote; 0 if there is none. */
    private int own;
    private boolean synchronous;
    private boolean standbyCluster;
    private Optional<Upstream> remote = Optional.empty();

    TimelineFiles(PgServer server) {
        this.server = server;
    }

    void plant(Set<TimelineBug> bugs) {
        planted = bugs;
    }

    boolean has(TimelineBug bug) {
        return planted.contains(bug);
    }

    /** Whether the settings that the agent applied last have a synchronous mode. */
    boolean isSynchronous() {
        return synchronous && !has(TimelineBug.CONNECTS_BEFORE_COMPARING);
    }

    /** Returns the answer that the decision about a running standby gets from the server whose history counts. */
    Optional<PgServer> answerBeforeFollowing(Optional<PgServer> origin, boolean hasThatSource) {
        return has(TimelineBug.CONNECTS_BEFORE_COMPARING) && !hasThatSource ? Optional.empty() : origin;
    }

    boolean isStandbyCluster() {
        return standbyCluster;
    }

    void standbyCluster(boolean is) {
        standbyCluster = is;
    }

    void synchronous(boolean on) {
        synchronous = on;
    }

    /** The server that a standby cluster follows, by the settings that the agent applied last. */
    Optional<Upstream> remote() {
        return remote;
    }

    void remote(Optional<Upstream> server) {
        remote = server;
    }

    void gotSource() {
        own = 0;
    }

    void completeHistory() {
        if (!has(TimelineBug.HISTORY_NOT_COMPLETED)) {
            server.wal().completeHistory();
        }
    }

    void beforeStartOfStandby(boolean hasSource) {
        if (hasSource) {
            gotSource();
        } else if (!server.hasStandbyFile()) {
            own = server.branch().timeline();
        }
        if (!has(TimelineBug.UNREACHED_TIMELINE_COUNTS)) {
            server.wal().clean();
        }
        completeHistory();
    }

    /** Makes the promotion take the granted number. Returns false if {@code pg_wal} already has that timeline. */
    boolean beforePromotion(Timeline granted) {
        completeHistory();
        if (!granted.isKnown() || has(TimelineBug.NUMBER_NOT_RESERVED)) {
            return true;
        }
        int data = server.branch().timeline();
        if (data >= granted.value() || server.wal().hasHistory(granted.value())) {
            return false;
        }
        server.wal().addPlaceholders(data + 1, granted.value());
        server.wal().removePlaceholder(granted.value());
        return true;
    }

    boolean hasTaken(Timeline granted) {
        return !granted.isKnown() || has(TimelineBug.NUMBER_NOT_RESERVED) || server.wal().hasHistory(granted.value());
    }

    /** The timelines above that of the data whose history files the agent heeds. */
    List<Branch> unreached() {
        return has(TimelineBug.UNREACHED_TIMELINE_COUNTS) ? List.of() : server.wal().unreached();
    }

    /** Removes the placeholders that would keep a standby from fetching the history files of its source. */
    void release(Branch source) {
        source.ancestry().forEach(wanted -> server.wal().removePlaceholder(wanted.timeline()));
    }

    /** The timeline and the position that the member reports and votes with. */
    Branch.Point reportedEnd() {
        if (!has(TimelineBug.UNREACHED_TIMELINE_COUNTS)) {
            return new Branch.Point(server.branch(), server.end());
        }
        Branch.Point newest = server.wal().newestSegment();
        return server.isConnectable() ? new Branch.Point(newest.branch(), server.end()) : newest;
    }

    Lineage lineage() {
        if (!server.isPresent()) {
            return Lineage.UNKNOWN;
        }
        Branch data = reportedEnd().branch();
        boolean primary = server.process() == PgServer.Process.PRIMARY || !server.hasStandbyFile();
        boolean written = primary || own == data.timeline();
        int unreached = unreached().stream().mapToInt(Branch::timeline).max().orElse(0);
        List<TimelineHistory.Entry> forks = has(TimelineBug.UNGRANTED_TIMELINE_COUNTS) ? List.of() : data.history();
        return new Lineage(new Timeline(data.timeline()), forks, written, new Timeline(unreached));
    }
}
