package io.matriarch.postgres.upgrade;

import io.matriarch.ha.ControlData;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.DurableFiles;
import io.matriarch.postgres.OuterDirectories;
import io.matriarch.postgres.UpstreamServer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.postgresql.PGStatement;

/**
 * What a follower needs besides its own tables: a ZIP file with everything that {@code pg_upgrade} has written, and an
 * index of the files that it has linked. Its size depends on the catalogs, not on the data.
 */
final class CatalogPack {
    /** In the new data directory. Base backups and pg_rewind skip names that begin like this. */
    static final String FILE = "pgsql_tmp.upgrade_pack";
    private static final String INDEX = "index";
    private static final int CHUNK = 4 << 20;
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Pattern RELATION_FILE = Pattern.compile("(\\d+)(_fsm|_vm)?(\\.\\d+)?");

    private CatalogPack() {
    }

    /**
     * Writes the pack into the converted data. The index has one line for each tablespace and each link, with tabs
     * between the fields: {@code tablespace NEW-OID OLD-OID}, and {@code link NEW-PATH OLD-PATH SIZE}.
     *
     * @param origin see {@link #origin}
     */
    static void write(String origin, Path old, Path fresh) throws IOException {
        Map<Object, Path> oldFiles = new HashMap<>();
        for (Path file : contents(old)) {
            oldFiles.put(attributes(file).fileKey(), old.relativize(file));
        }
        StringBuilder index = new StringBuilder("origin\t" + origin + "\n");
        Map<Long, Path> oldLocations = DataExchange.locations(old);
        DataExchange.locations(fresh).forEach((oid, location) -> oldLocations.forEach((oldOid, oldLocation) -> {
            if (location.equals(oldLocation)) {
                index.append("tablespace\t").append(oid).append('\t').append(oldOid).append('\n');
            }
        }));
        List<Path> packed = new ArrayList<>();
        for (Path file : contents(fresh)) {
            BasicFileAttributes attributes = attributes(file);
            Path linked = oldFiles.get(attributes.fileKey());
            if (linked == null && !fresh.relativize(file.getParent()).startsWith("pg_replslot")) {
                packed.add(file);
            } else if (linked != null && !isUnlogged(file)) {
                index.append("link\t").append(fresh.relativize(file)).append('\t').append(linked).append('\t')
                        .append(attributes.size()).append('\n');
            }
        }
        zip(fresh, index.toString(), packed);
    }

    /**
     * Names the state of stopped data, which a follower must share with the primary. It takes over the primary's
     * control file, so its pages must have checksums if that says so. A pack of 0.2.0 does not say, and never matches.
     */
    static String origin(ControlData data) {
        return data.systemIdentifier() + " " + data.checkpointTimeline() + " " + data.checkpoint()
                + " data_checksums=" + (data.dataChecksums() ? "on" : "off");
    }

    private static void zip(Path fresh, String index, List<Path> files) throws IOException {
        Path pack = fresh.resolve(FILE);
        Files.createFile(pack, PosixFilePermissions.asFileAttribute(DurableFiles.mode(false)));
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(pack), CHUNK))) {
            zip.setLevel(Deflater.NO_COMPRESSION); // clients wait meanwhile
            zip.putNextEntry(new ZipEntry(INDEX));
            zip.write(index.getBytes(StandardCharsets.UTF_8));
            for (Path file : files) {
                boolean isDirectory = Files.isDirectory(file);
                zip.putNextEntry(new ZipEntry(fresh.relativize(file) + (isDirectory ? "/" : "")));
                if (!isDirectory) {
                    Files.copy(file, zip);
                }
            }
        }
    }

    /** Lists the files and directories of the data, with those in its tablespaces, parents first. */
    private static List<Path> contents(Path data) throws IOException {
        List<Path> all = new ArrayList<>(DataDirectory.below(data));
        all.removeIf(Files::isSymbolicLink);
        String own = DataExchange.ofVersion(new DataDirectory(data).majorVersion().orElseThrow());
        for (Path link : DataDirectory.entries(data.resolve("pg_tblspc"))) {
            for (Path files : DataDirectory.entries(link.resolve("."), own)) {
                all.add(files.normalize());
                all.addAll(DataDirectory.below(files.normalize()));
            }
        }
        return all;
    }

    private static BasicFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /** A replica has only the init fork of an unlogged relation. */
    private static boolean isUnlogged(Path file) {
        Matcher name = RELATION_FILE.matcher(file.getFileName().toString());
        return name.matches() && Files.exists(file.resolveSibling(name.group(1) + "_init"));
    }

    /** Copies the pack of the primary to a local file, with the login that pg_rewind uses. */
    static void fetch(UpstreamServer primary, Path file, LongConsumer progress) throws SQLException, IOException {
        try (Connection connection = primary.connect(ANSWER); OutputStream out = Files.newOutputStream(file)) {
            byte[] chunk = read(connection, FILE, 0);
            for (long offset = chunk.length; chunk.length > 0; offset += chunk.length) {
                out.write(chunk);
                progress.accept(chunk.length);
                chunk = read(connection, FILE, offset);
            }
        }
    }

    /** Fails unless {@link #fetch} is allowed. */
    static void tryAccess(UpstreamServer primary) throws SQLException {
        try (Connection connection = primary.connect(ANSWER)) {
            read(connection, "PG_VERSION", 0);
        }
    }

    private static byte[] read(Connection connection, String file, long offset) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT pg_read_binary_file(?, ?, ?, false)")) {
            query.unwrap(PGStatement.class).setPrepareThreshold(-1); // for the binary format, which has half the size
            query.setString(1, file);
            query.setLong(2, offset);
            query.setLong(3, CHUNK);
            try (ResultSet row = query.executeQuery()) {
                row.next();
                return row.getBytes(1);
            }
        }
    }

    /**
     * Builds the new data from a pack and the old data. That must be at the primary's shutdown checkpoint: a replica
     * that has missed one change would stream, and return the old value without any error.
     *
     * @param progress takes the size of each file that is unpacked or linked
     */
    static void unpack(String origin, Path pack, Path old, Path fresh, LongConsumer progress) throws IOException {
        Set<PosixFilePermission> directoryMode = Files.getPosixFilePermissions(old);
        Set<PosixFilePermission> fileMode = DurableFiles.mode(new DataDirectory(old).groupMayRead());
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(pack), CHUNK))) {
            boolean hasIndex = zip.getNextEntry() != null;
            List<String> index = new String(zip.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            if (!hasIndex || !index.contains("origin\t" + origin)) {
                throw new IOException("the local data is not at the checkpoint that the primary has upgraded, or is"
                        + " not known to have its settings: " + origin + ", but the pack has "
                        + lines(index, "origin").stream().map(fields -> fields.get(fields.size() - 1)).toList());
            }
            Files.createDirectories(fresh.resolve("pg_tblspc"));
            Files.setPosixFilePermissions(fresh, directoryMode);
            for (List<String> space : lines(index, "tablespace")) {
                Path location = OuterDirectories.end(inside(old, "pg_tblspc/" + space.get(2)));
                Files.createSymbolicLink(inside(fresh, "pg_tblspc/" + space.get(1)), location);
            }
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = inside(fresh, entry.getName());
                if (entry.isDirectory()) {
                    Files.setPosixFilePermissions(Files.createDirectories(file), directoryMode);
                } else {
                    progress.accept(Files.copy(zip, file, StandardCopyOption.REPLACE_EXISTING));
                    Files.setPosixFilePermissions(file, fileMode);
                }
            }
            for (List<String> link : lines(index, "link")) {
                long size = Long.parseLong(link.get(3));
                link(inside(old, link.get(2)), inside(fresh, link.get(1)), size == 0, fileMode);
                progress.accept(size);
            }
        }
        // Unlike the stream, this fails on a file that is cut off between two entries.
        new ZipFile(pack.toFile()).close();
    }

    /** A replica may lack the maps of a table, which are rebuilt, and files without pages. */
    private static void link(Path from, Path to, boolean isEmpty, Set<PosixFilePermission> mode) throws IOException {
        boolean isMap = from.getFileName().toString().contains("_");
        if (Files.exists(from)) {
            Files.createLink(to, from);
        } else if (isEmpty) {
            Files.createFile(to, PosixFilePermissions.asFileAttribute(mode));
        } else if (!isMap) {
            throw new IOException("the primary has the table file " + from + ", and this replica has not");
        }
    }

    private static List<List<String>> lines(List<String> index, String kind) {
        return index.stream().map(line -> List.of(line.split("\t", -1))).filter(fields -> fields.get(0).equals(kind))
                .toList();
    }

    private static Path inside(Path directory, String name) throws IOException {
        Path path = directory.resolve(name).normalize();
        if (!path.startsWith(directory)) {
            throw new IOException("the primary's catalogs name a file outside the data directory: " + name);
        }
        return path;
    }
}
