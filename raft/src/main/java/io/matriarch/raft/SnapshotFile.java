package io.matriarch.raft;

import io.matriarch.store.SnapshotCodec;
import io.matriarch.store.Store;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A snapshot on disk: a header, what was applied last, the store. It appears under its name only when it is complete. */
record SnapshotFile(RecentCalls calls, LastBatches batches, Store store) {

    private static final int MAGIC = 0x4d545253;
    private static final int VERSION = 2;
    /** Without the last batches. */
    private static final int FORMER_VERSION = 1;

    void write(Path target) throws IOException {
        Path unfinished = target.resolveSibling(target.getFileName() + ".tmp");
        try (FileOutputStream file = new FileOutputStream(unfinished.toFile())) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file, 1 << 16));
            out.writeInt(MAGIC);
            out.writeInt(VERSION);
            calls.write(out);
            batches.write(out);
            SnapshotCodec.write(store, out);
            out.flush();
            file.getFD().sync();
        }
        Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(target.getParent());
    }

    static SnapshotFile read(Path source) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(source), 1 << 16))) {
            int version = in.readInt() == MAGIC ? in.readInt() : 0;
            if (version != VERSION && version != FORMER_VERSION) {
                throw new UnknownFormatException("not a snapshot of this version: " + source);
            }
            RecentCalls calls = RecentCalls.read(in);
            LastBatches batches = version == FORMER_VERSION ? new LastBatches() : LastBatches.read(in);
            return new SnapshotFile(calls, batches, SnapshotCodec.read(in));
        }
    }

    static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** The file does not begin as a snapshot of this version does. */
    static final class UnknownFormatException extends IOException {

        private static final long serialVersionUID = 1L;

        UnknownFormatException(String message) {
            super(message);
        }
    }
}
