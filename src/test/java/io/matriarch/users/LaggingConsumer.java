package io.matriarch.users;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/** A replication client of the primary that answers keepalives but never confirms more than its starting position. */
final class LaggingConsumer implements AutoCloseable {

    static final String SLOT = "cdc";

    private static final long POLL_MILLIS = 50;

    private final Connection connection;
    private final PGReplicationStream stream;

    /** Starts replication on a connection. */
    private interface Start {
        PGReplicationStream on(PGConnection connection, LogSequenceNumber position) throws SQLException;
    }

    private LaggingConsumer(PlayedMember primary, Login login, boolean logical, Start start) {
        LogSequenceNumber position = LogSequenceNumber.valueOf(Await.found(() -> primary.sql().value("select pg_current_wal_flush_lsn()"), Await.PATIENCE)
                .orElseThrow(() -> new Complaint("workload", primary.name() + " reports no WAL position")));
        try {
            connection = primary.sql().connectForReplication(login, logical);
            stream = start.on(connection.unwrap(PGConnection.class), position);
        } catch (SQLException e) {
            throw new Complaint("workload", primary.name() + " rejects a replication client: " + e.getMessage());
        }
        stream.setFlushedLSN(position);
        Thread reader = new Thread(this::read, "users-consumer");
        reader.setDaemon(true);
        reader.start();
    }

    static LaggingConsumer logical(PlayedCluster cluster) {
        return new LaggingConsumer(cluster.primary(), cluster.plan().superuser, true, (connection, position) -> connection.getReplicationAPI()
                .replicationStream().logical().withSlotName(SLOT).withStatusInterval(1, TimeUnit.SECONDS).withAutomaticFlush(false).start());
    }

    static LaggingConsumer physical(PlayedCluster cluster) {
        return new LaggingConsumer(cluster.primary(), cluster.plan().replication, false, (connection, position) -> connection.getReplicationAPI()
                .replicationStream().physical().withStartPosition(position).withStatusInterval(1, TimeUnit.SECONDS).withAutomaticFlush(false).start());
    }

    private void read() {
        try {
            while (!stream.isClosed()) {
                if (stream.readPending() == null) {
                    Await.pause(POLL_MILLIS);
                }
            }
        } catch (SQLException e) {
            close(); // the event under test has ended the connection
        }
    }

    @Override
    public void close() {
        Server.drop(connection);
    }
}
