package io.matriarch.raft;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Replaces a file completely or not at all. Ratis's {@code AtomicFileOutputStream} renames its temporary file even after a failed write. */
final class DurableFile {

    /** Writes the content of a file, and flushes any buffer of its own. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private DurableFile() {
    }

    /** The new content is durable on return. */
    static void replace(Path target, Content content) throws IOException {
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
                content.writeTo(out);
                out.getFD().sync();
            }
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        SnapshotFile.syncDirectory(target.getParent());
    }
}
