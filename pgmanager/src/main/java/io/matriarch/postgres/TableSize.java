package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The size of the tables in a data directory. Measuring it visits every relation file.
 *
 * @param base        the sum of the lengths of the files in {@code base}
 * @param tablespaces the same for all tablespaces
 * @param files       how many files were visited
 */
@Internal
public record TableSize(long base, long tablespaces, long files) {
    private static final Set<String> COMPRESSING = Set.of("zfs", "btrfs", "bcachefs");

    /** The last measurement, for those who ask again and again. One thread at a time. */
    public static final class Recent {
        /** Each such number of files makes a measurement last longer, which bounds the visits per second. */
        private static final int FILES = 10_000;
        private static final Duration LONGER = Duration.ofSeconds(10);

        private final Duration least;
        private final LongSupplier nanos;
        private Optional<TableSize> last = Optional.empty();
        private Object directory = "";
        private long measuredAt;

        /** Keeps even the measurement of few files for the given time. */
        public Recent(Duration least, LongSupplier nanos) {
            this.least = least;
            this.nanos = nanos;
        }

        /** Measures at once if the data directory has been replaced. */
        public synchronized TableSize of(DataDirectory data) throws IOException {
            Object now = Files.readAttributes(data.realPath(), BasicFileAttributes.class).fileKey();
            boolean isValid = last.isPresent() && now.equals(directory)
                    && nanos.getAsLong() - measuredAt < least.plus(LONGER.multipliedBy(last.get().files / FILES))
                            .toNanos();
            if (!isValid) {
                last = Optional.of(TableSize.of(data));
                directory = now;
                measuredAt = nanos.getAsLong();
            }
            return last.orElseThrow();
        }
    }

    /** A tablespace's directory may also hold the data of other versions, and lost+found. */
    private static TableSize of(DataDirectory data) throws IOException {
        TableSize base = ofBase(data);
        long bytes = 0;
        long files = base.files;
        String ofThisVersion = "PG_" + data.majorVersion().orElse(0) + "_.*";
        for (Path link : DataDirectory.entries(data.realPath().resolve("pg_tblspc"))) {
            for (Path directory : DataDirectory.entries(link, ofThisVersion)) {
                TableSize one = below(directory);
                bytes += one.base;
                files += one.files;
            }
        }
        return new TableSize(base.base, bytes, files);
    }

    static TableSize ofBase(DataDirectory data) throws IOException {
        return below(data.realPath().resolve("base"));
    }

    private static TableSize below(Path path) throws IOException {
        try {
            BasicFileAttributes own = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            long bytes = own.size();
            long files = 1;
            if (own.isDirectory()) {
                try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                    for (Path entry : entries) {
                        TableSize one = below(entry);
                        bytes += one.base;
                        files += one.files;
                    }
                }
            }
            return new TableSize(bytes, 0, files);
        } catch (NoSuchFileException e) {
            return new TableSize(0, 0, 0); // a running server has just removed it
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /** Checks whether files may take less space on this volume than their lengths. */
    public static boolean mayCompress(FileStore volume) {
        return COMPRESSING.contains(volume.type());
    }

    /**
     * Estimates how much of the volume of {@code base} so many bytes of similar tables take. The present tables take
     * at most what is in use there; btrfs reports no compressed size for a file.
     */
    public long onVolume(long bytes, FileStore volume) throws IOException {
        long used = volume.getTotalSpace() - volume.getUnallocatedSpace();
        boolean isCompressed = mayCompress(volume) && used > 0 && used < base;
        return isCompressed ? (long) ((double) used / base * bytes) : bytes;
    }
}
