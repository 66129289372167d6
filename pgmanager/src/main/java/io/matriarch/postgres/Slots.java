package io.matriarch.postgres;

import io.matriarch.config.EventNames;
import io.matriarch.config.OwnThread;
import io.matriarch.ha.LogicalSlot;
import io.matriarch.ha.SlotStep;
import io.matriarch.removal.DataEvents;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the replication slots of the local server, on a thread of its own: a logical slot may have to wait for running
 * transactions, and to move one reads WAL.
 */
final class Slots implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Slots.class);
    private static final Duration A_MOMENT = Duration.ofMillis(200);
    private static final Duration TO_ANSWER = Duration.ofSeconds(10);

    private final LocalSql sql;
    private final SlotProofs proofs;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new OwnThread("replication-slots"));
    private Future<Boolean> last;

    Slots(LocalSql sql, SlotProofs proofs) {
        this.sql = sql;
        this.proofs = proofs;
    }

    /** Waits a moment for slots that are made or dropped, and not for those that only move. One caller. */
    boolean change(List<SlotStep> steps) {
        if (last != null && !last.isDone()) {
            return false;
        }
        last = thread.submit(() -> perform(steps));
        if (steps.stream().allMatch(SlotStep.Advance.class::isInstance)) {
            return true;
        }
        try {
            return last.get(A_MOMENT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return true; // under way; what comes of it is seen
        } catch (ExecutionException e) {
            LOG.warn("cannot maintain the replication slots", e.getCause());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean perform(List<SlotStep> steps) {
        boolean complete = true;
        try (Connection connection = sql.open(TO_ANSWER)) {
            for (SlotStep step : steps) {
                complete &= perform(connection, step);
            }
            return complete;
        } catch (SQLException e) {
            LOG.warn("cannot maintain the replication slots: {}", e.getMessage());
            return false;
        }
    }

    private boolean perform(Connection connection, SlotStep step) {
        try {
            if (step instanceof SlotStep.CreatePhysical s) {
                call(connection, "SELECT pg_create_physical_replication_slot(?, " + s.reserves() + ")", step.name());
                LOG.info("created replication slot '{}'", step.name());
            } else if (step instanceof SlotStep.CreateLogical s) {
                create(s.name(), s.logical(), s.failover());
            } else if (step instanceof SlotStep.Drop s) {
                call(connection, "SELECT pg_drop_replication_slot(?)", s.name());
                LOG.info(s.unknown() ? "Dropped unknown replication slot '{}'" : "dropped replication slot '{}', to be recreated", s.name());
                DataEvents.record(EventNames.SLOT_DROPPED,
                        "dropped the replication slot " + s.name() + ": " + s.reason().text(),
                        Map.of("slot", s.name(), "reason", s.reason().name().toLowerCase(Locale.ROOT)));
            } else if (step instanceof SlotStep.Advance s) {
                advance(connection, s);
            } else if (step instanceof SlotStep.Prove s) {
                proofs.prove(connection, s);
            }
            return true;
        } catch (SQLException e) {
            boolean walIsGone = "58P01".equals(e.getSQLState()) || "55000".equals(e.getSQLState());
            if (step instanceof SlotStep.Advance s && s.logical().isPresent() && walIsGone) {
                LOG.warn("replication slot '{}' needs WAL that is gone, it has to be copied again: {}", step.name(), e.getMessage());
                return perform(connection, new SlotStep.Drop(step.name(), false, SlotStep.Reason.WAL_MISSING));
            }
            if ("42710".equals(e.getSQLState())) { // a replica creates its own slot if it is faster than the primary
                LOG.info("replication slot '{}' already exists", step.name());
                return true;
            }
            if (step instanceof SlotStep.Drop && "55006".equals(e.getSQLState())) {
                LOG.warn("Unable to drop replication slot '{}', slot is active", step.name());
            } else {
                LOG.warn("replication slot '{}': {}", step.name(), e.getMessage());
            }
            return false;
        }
    }

    private void create(String name, LogicalSlot logical, boolean failover) throws SQLException {
        try (Connection inDatabase = sql.open(logical.database(), TO_ANSWER)) {
            String option = failover ? ", failover => true" : "";
            call(inDatabase, "SELECT pg_create_logical_replication_slot(?, ?" + option + ")", name, logical.plugin());
            LOG.info("created logical replication slot '{}' in database {}", name, logical.database());
        }
    }

    private void advance(Connection connection, SlotStep.Advance step) throws SQLException {
        String statement = "SELECT pg_replication_slot_advance(?, ?::pg_lsn)";
        if (step.logical().isEmpty()) {
            call(connection, statement, step.name(), step.to().toString());
            return;
        }
        try (Connection inDatabase = sql.open(step.logical().get().database(), TO_ANSWER)) {
            call(inDatabase, statement, step.name(), step.to().toString());
        }
    }

    private static void call(Connection connection, String statement, String... arguments) throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(statement)) {
            for (int i = 0; i < arguments.length; i++) {
                prepared.setString(i + 1, arguments[i]);
            }
            prepared.execute();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
