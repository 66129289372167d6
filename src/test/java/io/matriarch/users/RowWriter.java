package io.matriarch.users;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** An application: one row per transaction, on whichever server takes it. What was acknowledged is remembered with its moment. */
final class RowWriter implements AutoCloseable {

    private static final long PACE_MILLIS = 10;

    private final List<Server> servers;
    private final Thread thread = new Thread(this::write, "users-writer");
    private final NavigableMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();
    private final AtomicLong acknowledgements = new AtomicLong();
    private volatile boolean stopping;
    private volatile boolean resting;
    private volatile boolean idle = true;
    private volatile long lastSent;
    private volatile long number;

    RowWriter(List<Server> servers) {
        this.servers = List.copyOf(servers);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Whether a row was acknowledged that was sent after a moment of {@link System#nanoTime}. */
    boolean hasWrittenSince(long nanos) {
        return !acknowledged.isEmpty() && lastSent - nanos > 0;
    }

    /** The longest time without an acknowledgement between a moment of {@link System#nanoTime} and now. */
    Duration longestGapSince(long nanos) {
        long previous = nanos;
        long longest = 0;
        for (long at : acknowledged.values()) {
            if (at - previous > 0) {
                longest = Math.max(longest, at - previous);
                previous = at;
            }
        }
        return Duration.ofNanos(Math.max(longest, System.nanoTime() - previous));
    }

    /** How many rows were acknowledged so far. */
    long count() {
        return acknowledgements.get();
    }

    /** Nobody works at night: returns when the last transaction has ended. */
    void rest() {
        resting = true;
        Await.until(() -> idle, Await.PATIENCE);
    }

    void goOn() {
        resting = false;
    }

    /** The acknowledged rows that a server does not have, by number, with the moments of their acknowledgement. */
    NavigableMap<Long, Long> missingOn(Server server) {
        NavigableMap<Long, Long> missing = new ConcurrentSkipListMap<>(acknowledged);
        List<String> there = Await.found(() -> server.ask("select number from users_rows"), Await.PATIENCE)
                .orElseThrow(() -> new Complaint("rows", "the rows cannot be read"));
        there.forEach(number -> missing.remove(Long.parseLong(number)));
        return missing;
    }

    /** What is lost and excused is not to be missed again. */
    void forget(List<Long> numbers) {
        numbers.forEach(acknowledged::remove);
    }

    private void write() {
        int next = 0;
        while (!stopping) {
            Connection connection = null;
            try {
                connection = servers.get(next).connect(2); // a frozen machine accepts the connection, and must not hold the application up
                connection.setNetworkTimeout(Runnable::run, 10_000);
                session(connection);
            } catch (SQLException e) {
                next = (next + 1) % servers.size(); // down, a replica, or gone: try the next one
            } finally {
                idle = true;
                Server.drop(connection);
            }
            Await.pause(resting ? 50 : PACE_MILLIS);
        }
    }

    private void session(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert into users_rows values (?)")) {
            while (!stopping) {
                idle = resting;
                if (!resting) {
                    long row = number + 1; // this thread alone counts
                    number = row;
                    insert.setLong(1, row);
                    long sent = System.nanoTime();
                    insert.executeUpdate();
                    acknowledged.put(row, System.nanoTime());
                    acknowledgements.incrementAndGet();
                    lastSent = sent;
                }
                Await.pause(PACE_MILLIS);
            }
        }
    }

    @Override
    public void close() {
        stopping = true;
    }
}
