package io.matriarch.postgres;

import io.matriarch.ha.DrainProgress;
import io.matriarch.ha.DrainProgress.Session;
import io.matriarch.ha.Drained;
import io.matriarch.ha.Tick;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The drain before a planned stop: asks for the hold, then looks at the sessions and ends them as {@link DrainProgress} says. */
final class Drain {

    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
    private static final Duration TO_ANNOUNCE = Duration.ofSeconds(2);
    private static final Duration QUESTION = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final String SESSIONS = """
            SELECT pid, backend_type = 'client backend' AND pid <> pg_backend_pid() AND application_name NOT IN ('Matriarch', 'Matriarch doctor'),
                   state IS NULL OR state = 'starting', (extract(epoch FROM clock_timestamp() - backend_start) * 1000)::bigint, xact_start::text
            FROM pg_stat_activity""";
    /** Processes that some versions never list. */
    private static final Pattern UNLISTED = Pattern.compile("postgres: (.*: )?(logger|stats collector|archiver)( (last|failed|archiving) .*)? *");

    private final Heartbeat heartbeat;
    private final ServerProcess server;
    private final Runnable wake;
    private final AtomicReference<Drained> ended = new AtomicReference<>();

    Drain(Heartbeat heartbeat, ServerProcess server, Runnable wake) {
        this.heartbeat = heartbeat;
        this.server = server;
        this.wake = wake;
    }

    /** Returns when the server may be told to stop. A server that does not answer is not waited for. */
    void drain(Work work, Duration limit) throws OperationFailedException {
        work.askForHold();
        wake.run();
        long asked = System.nanoTime();
        while (!work.isHoldAnnounced() && since(asked).compareTo(TO_ANNOUNCE) < 0) {
            work.pause(POLL);
        }
        try {
            String outcome = endSessions(work, limit);
            ended.set(new Drained(new Tick(System.nanoTime()), outcome));
            LOG.info(outcome);
        } catch (SQLException e) {
            work.goOn();
            LOG.warn("running transactions are not waited for, PostgreSQL does not tell of them: {}", e.getMessage());
        }
    }

    /** The drain that has ended since the last call. Any thread. */
    Optional<Drained> take() {
        return Optional.ofNullable(ended.getAndSet(null));
    }

    private String endSessions(Work work, Duration limit) throws SQLException, OperationFailedException {
        DrainProgress progress = new DrainProgress();
        long began = System.nanoTime();
        while (true) {
            Duration now = since(began);
            Set<Long> processes = processes(); // first: a login that ends in between is then listed
            List<Session> sessions = heartbeat.ask(connection -> sessions(connection, processes), QUESTION);
            DrainProgress.Step step = progress.next(sessions, now);
            if (step.over()) { // the stop ends the last ones
                return "sessions drained in " + since(began).toMillis() + " ms";
            }
            if (since(began).compareTo(limit) >= 0) {
                return "the drain of " + limit.toMillis() + " ms is over; open transactions that fail: "
                        + sessions.stream().filter(session -> session.transaction().isPresent()).count();
            }
            if (!step.end().isEmpty()) {
                heartbeat.ask(connection -> LocalSql.ask(connection, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
                        + " WHERE pid = ANY (ARRAY" + step.end() + ")"), QUESTION);
            }
            work.pause(POLL);
        }
    }

    /** The children of the postmaster, since {@code pg_stat_activity} does not show who is still logging in. */
    private Set<Long> processes() {
        return server.postmaster().map(ProcessTable::children).orElse(Set.of());
    }

    private static List<Session> sessions(Connection connection, Set<Long> processes) throws SQLException {
        List<Session> sessions = new ArrayList<>();
        Set<Long> unlisted = new HashSet<>(processes);
        try (PreparedStatement statement = connection.prepareStatement(SESSIONS); ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                unlisted.remove(row.getLong(1));
                if (row.getBoolean(2)) {
                    sessions.add(new Session(row.getLong(1), row.getBoolean(3) ? Optional.empty() : Optional.of(Duration.ofMillis(row.getLong(4))),
                            Optional.ofNullable(row.getString(5))));
                }
            }
        }
        for (long pid : unlisted) {
            String title = ProcessTable.commandLine(pid);
            if (!title.isEmpty() && !UNLISTED.matcher(title).matches()) {
                sessions.add(new Session(pid, Optional.empty(), Optional.empty()));
            }
        }
        return sessions;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
