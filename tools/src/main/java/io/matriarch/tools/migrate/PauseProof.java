package io.matriarch.tools.migrate;

import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.StatusAnswer;
import io.matriarch.cluster.StatusField;
import io.matriarch.config.DynamicNumber;
import java.time.Duration;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether the HA loop of one Patroni has seen the pause; if it has not, Patroni's stop takes PostgreSQL down.
 *
 * <p>Up to 3.0.2, {@code /patroni} shows the loop's own view. Later versions show a cache that any
 * {@code GET /cluster} refreshes, as it does {@code dcs_last_seen}. Only {@code /liveness} depends on the loop: it
 * fails if a loop that is not paused is overdue by {@code ttl}, or twice that on a replica. Pure; one thread.
 */
final class PauseProof {

    /** A loop that cannot read its store is live too, so {@code dcs_last_seen} must also advance. */
    private static final int STORE_READS = 3;
    /**
     * Patroni's Raft saves its commit index once a second, and a restarted Patroni first acts on the state up to it.
     * Without the pause in that state, a rollback after a failover would promote the former primary.
     */
    private static final Duration UNTIL_SAVED = Duration.ofSeconds(2);

    private final Duration window;
    private final Set<Long> reads = new HashSet<>();
    private OptionalLong firstShown = OptionalLong.empty();

    PauseProof(DynamicConfig config) {
        this.window = window(config);
    }

    /** Returns the time after which a loop that has run no cycle fails {@code /liveness} on any member. */
    static Duration window(DynamicConfig config) {
        return DynamicNumber.TTL.secondsIn(config.document()).multipliedBy(2)
                .plus(DynamicNumber.LOOP_WAIT.secondsIn(config.document()));
    }

    /** Takes the answers of {@code /patroni} and {@code /liveness}, and returns whether the proof is complete. */
    boolean observe(StatusAnswer status, boolean isLive, long nanoTime) {
        if (!status.isTrue(StatusField.PAUSED)) {
            firstShown = OptionalLong.empty();
            reads.clear();
            return false;
        }
        if (firstShown.isEmpty()) {
            firstShown = OptionalLong.of(nanoTime);
        }
        if (status.text(StatusField.PATRONI_VERSION).orElse("").matches("2\\..*|3\\.0\\.[0-2]")) {
            return nanoTime - firstShown.getAsLong() >= UNTIL_SAVED.toNanos();
        }
        if (!isLive) { // it is live again when its late cycle ends, and only the next one reads the pause
            reads.clear();
            return false;
        }
        reads.add(status.number(StatusField.STORE_LAST_SEEN));
        return reads.size() >= STORE_READS && nanoTime - firstShown.getAsLong() >= window.toNanos();
    }
}
