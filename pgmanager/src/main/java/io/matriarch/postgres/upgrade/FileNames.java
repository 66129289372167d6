package io.matriarch.postgres.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.matriarch.postgres.DataDirectory;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Finds the name that a file has in a data directory by its inode. The names are in a temporary file, so each takes
 * only eight bytes of the heap.
 */
final class FileNames implements Closeable {
    private final Path data;
    private final FileChannel names;
    /** Sorted. The upper half of each is the hash of an inode, and the lower half the position of its name. */
    private long[] entries = {};

    interface Visitor {
        void visit(Path file, BasicFileAttributes attributes) throws IOException;
    }

    /** Knows no name until {@link #read}. The temporary file is next to the data. */
    FileNames(Path data) throws IOException {
        this.data = data;
        this.names = FileChannel.open(Files.createTempFile(data.getParent(), "names", ""), StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    void read() throws IOException {
        LongStream.Builder found = LongStream.builder();
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(names)));
        walk(data, (file, attributes) -> {
            found.add(hash(attributes) | out.size());
            byte[] name = data.relativize(file).toString().getBytes(UTF_8);
            out.writeInt(name.length);
            out.write(name);
        });
        out.flush();
        entries = found.build().toArray();
        Arrays.sort(entries);
    }

    /** Returns the path of the same file relative to the data; empty if the data has no link to it. */
    Optional<String> of(BasicFileAttributes file) throws IOException {
        long hash = hash(file);
        int found = Arrays.binarySearch(entries, hash);
        for (int at = found < 0 ? -found - 1 : found; at < entries.length; at++) {
            int position = (int) entries[at];
            if (entries[at] - position != hash) {
                break;
            }
            int length = bytes(position, Integer.BYTES).getInt(0);
            String name = new String(bytes(position + Integer.BYTES, length).array(), UTF_8);
            if (Files.readAttributes(data.resolve(name), BasicFileAttributes.class).fileKey().equals(file.fileKey())) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static long hash(BasicFileAttributes file) {
        return (long) file.fileKey().hashCode() << Integer.SIZE;
    }

    private ByteBuffer bytes(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (names.read(bytes, position + bytes.position()) < 0) {
                throw new IOException("the list of the files in " + data + " is incomplete");
            }
        }
        return bytes;
    }

    /** Visits the files and directories of the data, with those in its tablespaces, parents first. */
    static void walk(Path data, Visitor visitor) throws IOException {
        below(data, visitor);
        String own = DataExchange.ofVersion(new DataDirectory(data).majorVersion().orElseThrow());
        for (Path link : DataDirectory.entries(data.resolve("pg_tblspc"))) {
            for (Path files : DataDirectory.entries(link.resolve("."), own)) {
                visitor.visit(files.normalize(), Files.readAttributes(files, BasicFileAttributes.class));
                below(files.normalize(), visitor);
            }
        }
    }

    /** Of the symbolic links, only those that stand for a relation file count. */
    private static void below(Path directory, Visitor visitor) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
                if (!attributes.isSymbolicLink()) {
                    visitor.visit(file, attributes);
                } else if (Character.isDigit(file.getFileName().toString().charAt(0)) && Files.isRegularFile(file)) {
                    visitor.visit(file, Files.readAttributes(file, BasicFileAttributes.class));
                }
                if (attributes.isDirectory()) {
                    below(file, visitor);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() throws IOException {
        names.close();
    }
}
