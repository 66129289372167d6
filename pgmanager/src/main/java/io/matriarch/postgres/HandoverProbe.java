package io.matriarch.postgres;

import io.matriarch.ha.CrashedWal;
import io.matriarch.ha.HandoverFacts;
import io.matriarch.ha.PostgresStatus;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the {@link HandoverFacts} of the local server. The loop's thread only. */
final class HandoverProbe {

    private static final Logger LOG = LoggerFactory.getLogger(HandoverProbe.class);
    private static final int SYNCHRONIZES_SLOTS = 170_000;
    /** A copy that PostgreSQL synchronizes is temporary until it is usable. */
    private static final String SYNCED_SLOTS = "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots"
            + " WHERE synced AND NOT temporary AND invalidation_reason IS NULL";

    private final Heartbeat heartbeat;
    private final Path dataDir;
    private final CrashProbe crashes;

    HandoverProbe(Heartbeat heartbeat, Path dataDir, CrashProbe crashes) {
        this.heartbeat = heartbeat;
        this.dataDir = dataDir;
        this.crashes = crashes;
    }

    /** @param end of the WAL of a primary of which no process is left */
    HandoverFacts of(PostgresStatus status, Optional<WalOnDisk.End> end, Duration timeout) {
        Optional<CrashedWal> crash = crashes.of(status, end);
        return status.isRunningReplica() ? new HandoverFacts(slotCopies(status, timeout), WalTailFile.isComplete(dataDir), Optional.empty())
                : HandoverFacts.ofPrimary(crash);
    }

    private Map<String, Boolean> slotCopies(PostgresStatus status, Duration timeout) {
        Map<String, Boolean> copies = new TreeMap<>();
        // A failover slot that is not synchronized is left from this member's time as the primary.
        status.slotStates().stream().filter(slot -> slot.logical().isPresent() && !slot.lost() && !slot.failover())
                .forEach(slot -> copies.put(slot.name(), slot.proven()));
        if (status.serverVersion() >= SYNCHRONIZES_SLOTS) {
            try {
                heartbeat.ask(connection -> LocalSql.ask(connection, SYNCED_SLOTS), timeout).stream()
                        .flatMap(names -> Stream.of(names.split(" "))).forEach(name -> copies.put(name, true));
            } catch (SQLException e) {
                LOG.debug("cannot list the synchronized slots", e);
            }
        }
        return copies;
    }
}
