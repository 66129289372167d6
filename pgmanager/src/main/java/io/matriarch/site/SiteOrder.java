package io.matriarch.site;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.SiteChange;
import io.matriarch.config.Internal;
import java.util.Map;
import java.util.Optional;

/**
 * The body of {@code POST /site}. The commands send it; it is not offered to other programs.
 *
 * @param revision  the {@link SiteStatus#revision} at which it applies, so that an order that arrives late is harmless
 * @param section   the servers for {@code CHECK} and {@code FOLLOW}; for {@code PROMOTE}, the new {@code other_site}
 * @param demotion  for {@code DEMOTE}
 * @param promotion for {@code PROMOTE}
 */
@Internal
public record SiteOrder(Action action, long revision, String id, String by, Optional<Map<String, Object>> section,
                        Optional<SiteChange.Demotion> demotion, Optional<Promotion> promotion) {
    /** What is asked for. */
    public enum Action {
        /** Log in to the servers that the section names, and change nothing. */
        CHECK,
        /** Replace the section {@code standby_cluster} of a standby cluster. */
        FOLLOW,
        DEMOTE, DECIDE, ABORT, PROMOTE
    }

    /**
     * What a standby cluster is told with its promotion.
     *
     * @param required the final position of the other site; empty if that is not known to have stopped
     * @param stanza   the backups of the other site, which this one continues
     */
    public record Promotion(Optional<SiteChange.End> required, Optional<BackupState.Stanza> stanza) {
    }

    public static SiteOrder of(Action action, SiteStatus site, String id, String by) {
        return new SiteOrder(action, site.revision(), id, by, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public SiteOrder naming(Map<String, Object> servers) {
        return new SiteOrder(action, revision, id, by, Optional.of(servers), demotion, promotion);
    }

    public SiteOrder with(SiteChange.Demotion wanted) {
        return new SiteOrder(action, revision, id, by, section, Optional.of(wanted), promotion);
    }

    public SiteOrder with(Promotion wanted) {
        return new SiteOrder(action, revision, id, by, section, demotion, Optional.of(wanted));
    }
}
