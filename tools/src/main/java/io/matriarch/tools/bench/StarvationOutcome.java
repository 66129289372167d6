package io.matriarch.tools.bench;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * What starvation did to one cluster. An empty value is unknown.
 *
 * @param cores the mean CPU use of a starved node, without PostgreSQL
 * @param whole whether all replicas streamed afterwards
 */
@Internal
public record StarvationOutcome(Primary primary, Duration longestGap, Optional<Integer> lostCommits, double cores,
        Optional<Duration> leaseBefore, Optional<Duration> leaseAfter, Optional<Duration> recovery,
        int failedQueries, boolean whole) {

    enum Primary {
        KEPT("same postmaster"),
        RESTARTED("PRIMARY LOST (restarted)"),
        REPLACED("PRIMARY LOST (failover)"),
        MISSING("PRIMARY LOST (no successor)");

        private final String text;

        Primary(String text) {
            this.text = text;
        }
    }

    public boolean keptPrimary() {
        return primary == Primary.KEPT;
    }

    /** A lost primary is accepted only if the other product lost its own, and the cluster recovered. */
    boolean isAcceptable(Optional<StarvationOutcome> rival, boolean mayLoseCommits) {
        boolean rivalGaveUp = rival.isPresent() && rival.get().primary != Primary.KEPT;
        boolean lossAllowed = mayLoseCommits && primary == Primary.REPLACED;
        return whole && (primary == Primary.KEPT || rivalGaveUp) && (lossAllowed || lostCommits.equals(Optional.of(0)));
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT,
                "%s, longest gap %s, lost commits %s, agent %.3f cores, lease %s to %s, recovery %s%s%s",
                primary.text, Outcome.seconds(longestGap), lostCommits.map(String::valueOf).orElse("unknown"), cores,
                seconds(leaseBefore), seconds(leaseAfter), seconds(recovery),
                failedQueries == 0 ? "" : "; " + failedQueries + " busy queries ended early",
                whole ? "" : "; not all members recovered");
    }

    private static String seconds(Optional<Duration> time) {
        return time.map(Outcome::seconds).orElse("unknown");
    }
}
