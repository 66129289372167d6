package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.config.AtomicFile;
import io.matriarch.config.HumanUnits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The WAL from before the base backup of this server that a copied logical slot is read from. The primary keeps it for the slot; without
 * it the slot could be read no more after a failover.
 */
final class SlotWal {

    private static final Logger LOG = LoggerFactory.getLogger(SlotWal.class);
    private static final String NEEDED = "SELECT w.name, (pg_stat_file('pg_wal/' || w.name, true)).size FROM pg_ls_dir('pg_wal', true, false) w(name)"
            + " WHERE w.name ~ '^[0-9A-F]{24}$' AND substr(w.name, 9) < substr(pg_walfile_name(?::pg_lsn), 9) AND substr(w.name, 9) >="
            + " substr(pg_walfile_name(?::pg_lsn), 9) ORDER BY 1";
    private static final String PIECE = "SELECT pg_read_binary_file('pg_wal/' || ?, ?, ?, false)";
    private static final int PIECE_BYTES = 1 << 20;
    private static final String SUFFIX = ".fetched";

    private final UpstreamServer primary;
    private final Path wal;

    SlotWal(UpstreamServer primary, Path dataDirectory) {
        this.primary = primary;
        this.wal = dataDirectory.resolve("pg_wal");
    }

    /**
     * Fetches what is missing and not fetched yet. A running server takes no note of it.
     *
     * @param states the copied state files, by slot. The primary's own slots may have advanced since
     * @param redone where the server here would begin its recovery: from there on it has all
     */
    void fetch(Work work, Map<String, byte[]> states, Lsn redone) throws OperationFailedException {
        Set<String> slots = states.keySet();
        try (Connection connection = primary.connect()) {
            List<String> missing = missing(connection, LogicalSlotCopies.oldestRestart(states), redone);
            for (String segment : missing) {
                work.goOn();
                fetch(work, connection, segment);
            }
            if (!missing.isEmpty()) {
                LOG.info("fetched {} WAL segments from {} that the logical slots {} need, from {} on", missing.size(), primary, slots,
                        missing.get(0));
            }
        } catch (SQLException | IOException e) {
            throw new OperationFailedException("cannot fetch the WAL that the logical slots " + slots + " need from " + primary + ": "
                    + e.getMessage(), e);
        }
    }

    /** Removes what an earlier attempt has left, which may be incomplete. */
    void discard() throws OperationFailedException {
        try {
            for (Path left : fetched()) {
                Files.delete(left);
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot remove the fetched WAL in " + wal + ": " + e, e);
        }
    }

    private List<String> missing(Connection connection, Lsn from, Lsn redone) throws SQLException, IOException {
        List<String> missing = new ArrayList<>();
        long bytes = 0;
        try (PreparedStatement statement = connection.prepareStatement(NEEDED)) {
            statement.setString(1, redone.toString());
            statement.setString(2, from.toString());
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    if (!Files.exists(wal.resolve(row.getString(1))) && !Files.exists(wal.resolve(row.getString(1) + SUFFIX))) {
                        missing.add(row.getString(1));
                        bytes += row.getLong(2);
                    }
                }
            }
        }
        long free = Files.getFileStore(wal).getUsableSpace();
        if (bytes > free / 2) {
            throw new IOException("that is " + HumanUnits.size(bytes) + ", but " + wal + " has only " + HumanUnits.size(free)
                    + " of free space, half of which must stay free");
        }
        return missing;
    }

    private void fetch(Work work, Connection connection, String segment) throws SQLException, IOException, OperationFailedException {
        Path file = wal.resolve(segment + SUFFIX);
        try (FileChannel out = FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(DurableFiles.mode(false)));
                PreparedStatement statement = connection.prepareStatement(PIECE)) {
            DurableFiles.giveToOwnerOfDirectory(file);
            byte[] piece;
            do {
                work.goOn();
                piece = read(statement, segment, out.position());
                ByteBuffer bytes = ByteBuffer.wrap(piece);
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
            } while (piece.length == PIECE_BYTES);
            out.force(true);
        }
    }

    private static byte[] read(PreparedStatement statement, String segment, long from) throws SQLException {
        statement.setString(1, segment);
        statement.setLong(2, from);
        statement.setLong(3, PIECE_BYTES);
        try (ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getBytes(1);
        }
    }

    /** Takes in what was fetched. The server must not run, which would remove it before it knows of the slots. */
    void place() throws IOException {
        for (Path file : fetched()) {
            String segment = file.getFileName().toString().replace(SUFFIX, "");
            // as with what is streamed: the archive gets it from the server that wrote it
            DurableFiles.write(wal.resolve("archive_status").resolve(segment + ".done"), "", false);
            Files.move(file, wal.resolve(segment), StandardCopyOption.ATOMIC_MOVE);
        }
        AtomicFile.sync(wal);
    }

    private List<Path> fetched() throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(wal, "*" + SUFFIX)) {
            files.forEach(found::add);
        }
        return found;
    }
}
