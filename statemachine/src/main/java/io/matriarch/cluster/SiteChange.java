package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The last change of this cluster between primary and standby cluster. It has the fields of an
 * {@link OperationHeader}, but a key of its own, so that it replaces no record of an upgrade.
 *
 * @param demotion what was ordered; empty in a cluster that was promoted
 * @param end      the final position of this cluster's primary, once it has stopped
 * @param opening  the conditions on which this cluster accepts writes again
 */
@Internal
public record SiteChange(String kind, String id, String by, Instant begun, Step step, Optional<Demotion> demotion,
                         Optional<End> end, Optional<Opening> opening) {
    public static final String KIND = "site-switchover";
    /** The section of the dynamic configuration that makes a standby cluster. */
    public static final String SOURCE = "standby_cluster";
    /** The section with the same keys that names the other cluster, whichever of the two is primary. */
    public static final String OTHER_SITE = "other_site";

    /** A demotion by itself is finished when the primary has stopped. */
    public enum Step {
        /** The primary is to stop. */
        DEMOTING,
        /** This is a standby cluster, and either site may yet be promoted. */
        STOPPED,
        /** The other site may have been promoted, so this one must not be. */
        DECIDED,
        FINISHED, ABORTED, DISCARDED
    }

    /**
     * The order to become a standby cluster.
     *
     * @param source   its section {@code standby_cluster}
     * @param target   the REST URLs of the site that is to be promoted; empty for a demotion by itself
     * @param followed the section {@code standby_cluster} of that site
     */
    public record Demotion(Map<String, Object> source, Duration drain, List<String> target,
                           Map<String, Object> followed) {
    }

    /** A position within the last WAL record of a primary. A standby that has replayed up to it has every commit. */
    public record End(Timeline timeline, Lsn position) {
        /** A later timeline began with the promotion of a server that had reached it. */
        public boolean isReachedBy(Timeline otherTimeline, Lsn otherPosition) {
            int order = otherTimeline.compareTo(timeline);
            return order > 0 || (order == 0 && otherPosition.compareTo(position) >= 0);
        }

        /** Returns the command that promotes a standby cluster once it has this position. */
        public String promotion() {
            return "matriarch promote-cluster --after " + position + " --timeline " + timeline;
        }

        public String text() {
            return position + " on timeline " + timeline;
        }
    }

    /**
     * What applies to every later promotion of the data with this system identifier.
     *
     * @param required no member that lacks it may lead
     * @param reserved the timelines up to this one are left to the other site, which may still be writing
     */
    public record Opening(String systemIdentifier, Optional<End> required, Optional<Timeline> reserved) {
    }

    /**
     * A new value of the record, to be stored only if neither it nor the configuration has changed.
     *
     * @param config the configuration that is stored in the same transaction; empty leaves it as it is
     */
    public record Write(SiteChange change, Revision expected, Optional<Map<String, Object>> config,
                        Revision expectedConfig) {
    }

    public static Optional<SiteChange> in(ClusterView view) {
        return view.operations().site().value();
    }

    /** Returns the conditions for the cluster's present data. */
    public static Optional<Opening> openingIn(ClusterView view) {
        return in(view).flatMap(SiteChange::opening)
                .filter(opening -> view.initialize().equals(Optional.of(opening.systemIdentifier())));
    }

    public boolean isOpen() {
        return step == Step.DEMOTING || step == Step.STOPPED || step == Step.DECIDED;
    }

    /** Checks whether the other site is to be promoted, too. */
    public boolean isSwitchover() {
        return demotion.isPresent() && !demotion.get().target().isEmpty();
    }

    public SiteChange at(Step next) {
        return new SiteChange(kind, id, by, begun, next, demotion, end, opening);
    }

    public SiteChange stoppedAt(End position) {
        Step next = isSwitchover() ? Step.STOPPED : Step.FINISHED;
        return new SiteChange(kind, id, by, begun, next, demotion, Optional.of(position), opening);
    }

    /** Returns the record of a cluster that becomes primary again, with all that it had written. */
    public SiteChange aborted(String systemIdentifier) {
        Optional<Opening> again = end.map(last -> new Opening(systemIdentifier, end, Optional.empty()));
        return new SiteChange(kind, id, by, begun, Step.ABORTED, demotion, end, again.or(() -> opening));
    }

    public Write write(ClusterView view) {
        return write(view, Optional.empty());
    }

    private Write write(ClusterView view, Optional<Map<String, Object>> config) {
        return new Write(this, view.operations().site().modified(), config, view.config().modified());
    }

    /** Returns the write that also makes a standby cluster. */
    public Write writeAsStandby(ClusterView view) {
        Map<String, Object> config = new LinkedHashMap<>(view.config().document());
        config.put(SOURCE, demotion.orElseThrow().source());
        config.put(OTHER_SITE, demotion.orElseThrow().source());
        return write(view, Optional.of(config));
    }

    /** Returns the write that also makes a primary cluster. */
    public Write writeAsPrimary(ClusterView view, Map<String, Object> otherSite) {
        Map<String, Object> config = new LinkedHashMap<>(view.config().document());
        config.remove(SOURCE);
        config.put(OTHER_SITE, otherSite);
        return write(view, Optional.of(config));
    }
}
