package io.matriarch.tools.drill;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An application that writes all the time: one row per transaction, each with the next number. On an error it goes to
 * whichever server accepts writes, looking at all of them every 50 ms, and does not repeat the row, of which it is not
 * known whether it was written.
 */
public final class SteadyWriter implements AutoCloseable {

    /** The pause between two rows, unless another is set. */
    public static final Duration PACE = Duration.ofMillis(2);
    private static final Duration RETRY = Duration.ofMillis(50);
    /** A server that is busy may need more than one try. */
    private static final Duration TO_READ = Duration.ofSeconds(10);
    private static final int MOST_ROWS = 100_000_000;
    /** Rows that are read at a time. */
    private static final int SLICE = 100_000;
    private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();

    private final List<NodeSql> servers;
    private final GapMeter meter;
    private final List<Thread> threads = new ArrayList<>();
    private final SynchronousQueue<Connection> found = new SynchronousQueue<>();
    private final BitSet acknowledged = new BitSet();
    /** Tries at each server since the last failed write. */
    private final Map<NodeSql, Integer> tries = new ConcurrentHashMap<>();
    private final AtomicLong failedWrites = new AtomicLong();
    private final AtomicLong failedRetries = new AtomicLong();
    private volatile boolean stopping;
    private volatile boolean seeking = true;
    private volatile long sessionSince;
    private volatile long writtenInSession;
    private volatile long lastSent;
    private volatile boolean patient;
    private volatile Duration pace = PACE;
    private volatile NodeSql server;
    private volatile Connection writing;
    private volatile long pendingSince;

    SteadyWriter(List<NodeSql> servers, GapMeter meter) {
        this.servers = List.copyOf(servers);
        this.meter = meter;
    }

    /** Creates the table on the primary. @throws DrillException when that fails */
    public void prepare(LocalAgent primary) {
        try (Connection connection = primary.sql().connect(); Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, (int) TO_READ.toMillis()); // the first commit may wait for a replica
            statement.execute("create table if not exists drill (number bigint primary key,"
                    + " written timestamptz not null default clock_timestamp())");
        } catch (SQLException e) {
            throw new DrillException("cannot create a table on " + primary.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * From now on it waits for a slow commit for as long as no other server takes writes. Without this it gives up on a server that
     * has not answered for a second, and may get nothing acknowledged by one that is only slow.
     */
    public void waitForSlowCommits() {
        patient = true;
    }

    /** Sets the pause between two rows. A longer one leaves the processors to others, and measures a gap less exactly. */
    public void pauseBetweenRows(Duration pause) {
        pace = pause;
    }

    /** Begins to write. */
    public void start() {
        threads.add(new Thread(this::write, "drill-writer"));
        servers.forEach(server -> threads.add(new Thread(() -> seek(server), "drill-seeker")));
        threads.forEach(thread -> thread.setDaemon(true));
        threads.forEach(Thread::start);
    }

    /** How many rows were acknowledged. */
    public long acknowledged() {
        synchronized (acknowledged) {
            return acknowledged.cardinality();
        }
    }

    /** How many writes ended with an error. */
    public long failedWrites() {
        return failedWrites.get();
    }

    /** How many retries after such errors found no primary, counted at the server that then took the writes. */
    public long failedRetries() {
        return failedRetries.get();
    }

    /** Whether a row was acknowledged in a session that began after a moment of {@link System#nanoTime}. */
    public boolean hasWrittenInSessionSince(long nanos) {
        return sessionSince - nanos > 0 && writtenInSession > 0;
    }

    /** Counts acknowledged rows that a server does not have. @throws DrillException when it cannot be read */
    public long lostOn(LocalAgent agent) {
        BitSet missing;
        synchronized (acknowledged) {
            missing = (BitSet) acknowledged.clone();
        }
        for (int first = 0; first < missing.length(); first += SLICE) {
            String slice = "select number from drill where number >= " + first + " and number < " + (first + SLICE);
            Wait.found(() -> agent.sql().ask(slice), RETRY, TO_READ)
                    .orElseThrow(() -> new DrillException("cannot read the rows of " + agent.name()))
                    .forEach(number -> missing.clear(Integer.parseInt(number)));
        }
        return missing.cardinality();
    }

    /** Whether a row was acknowledged that was sent after a moment of {@link System#nanoTime}. */
    public boolean hasWrittenSince(long nanos) {
        return acknowledged() > 0 && lastSent - nanos > 0;
    }

    @Override
    public void close() {
        stopping = true;
        threads.forEach(Thread::interrupt);
        threads.forEach(SteadyWriter::join);
        threads.clear();
    }

    private static void join(Thread thread) {
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        int number = 0;
        try {
            while (!stopping && number < MOST_ROWS) {
                seeking = true;
                Connection connection = found.poll(1, TimeUnit.SECONDS);
                if (connection != null) {
                    seeking = false;
                    number = session(connection, number);
                    Connections.drop(connection);
                }
            }
        } catch (InterruptedException e) {
            // Asked to stop.
            Thread.currentThread().interrupt();
        }
    }

    /** Writes until something fails; returns the next number. */
    private int session(Connection connection, int first) throws InterruptedException {
        int number = first;
        writtenInSession = 0;
        sessionSince = System.nanoTime();
        pendingSince = sessionSince;
        writing = connection;
        try (PreparedStatement insert = connection.prepareStatement("insert into drill (number) values (?)")) {
            if (patient) {
                connection.setNetworkTimeout(Runnable::run, 0);
            }
            while (!stopping && number < MOST_ROWS) {
                insert.setLong(1, number++);
                long sent = System.nanoTime();
                pendingSince = sent;
                insert.executeUpdate();
                lastSent = sent;
                meter.acknowledged(System.nanoTime());
                synchronized (acknowledged) {
                    acknowledged.set(number - 1);
                }
                writtenInSession++;
                Thread.sleep(pace.toMillis());
            }
        } catch (SQLException e) {
            // The server went away or turned read-only: look for another one.
            failedWrites.incrementAndGet();
            tries.clear();
            seeking = true;
        }
        return number;
    }

    /** Whether a commit takes so long that another server may have taken over. */
    private boolean isSlow() {
        return patient && System.nanoTime() - pendingSince > SLOW_NANOS;
    }

    private void seek(NodeSql candidate) {
        Connection connection = null;
        try {
            while (!stopping) {
                if (seeking || isSlow() && candidate != server) {
                    connection = offer(candidate, connection);
                    tries.merge(candidate, 1, Integer::sum);
                }
                Thread.sleep(RETRY.toMillis());
            }
        } catch (InterruptedException e) {
            // Asked to stop.
            Thread.currentThread().interrupt();
        } finally {
            if (connection != null) {
                Connections.drop(connection);
            }
        }
    }

    /** Hands the connection to the writer when the server takes writes; returns it otherwise, null when it is broken. */
    private Connection offer(NodeSql candidate, Connection open) throws InterruptedException {
        Connection connection = open;
        try {
            if (connection == null) {
                connection = candidate.connect();
            }
            try (Statement statement = connection.createStatement();
                 ResultSet rows = statement.executeQuery("select pg_is_in_recovery()")) {
                boolean writable = rows.next() && !rows.getBoolean(1);
                if (writable && !seeking && isSlow()) {
                    writing.abort(Runnable::run); // the writer comes to look for another one
                }
                if (writable && seeking && found.offer(connection, 1, TimeUnit.SECONDS)) {
                    failedRetries.addAndGet(tries.getOrDefault(candidate, 0));
                    server = candidate;
                    return null;
                }
                return connection;
            }
        } catch (SQLException e) {
            if (connection != null) {
                Connections.drop(connection);
            }
            return null;
        }
    }
}
