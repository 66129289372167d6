package io.matriarch.tools.bench.size;

import io.matriarch.tools.drill.DrillException;
import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;

/**
 * Fabricates relation files as further segments of empty tables. PostgreSQL ignores the segments that follow a short
 * one, but every program that walks the data directory meets them.
 *
 * @param tables the paths of the tables' first segments, relative to the data directory
 */
record RelationFiles(List<String> tables, int count) {

    static final int SEGMENTS_OF_A_TABLE = 1_000;
    private static final int PAGE = 8192;

    /** Creates the files empty, so that a backup and a restore move no data. */
    void create(LocalAgent node) throws IOException {
        UserPrincipal owner = Files.getOwner(node.site().dataDir());
        for (int i = 0; i < count; i++) {
            Files.setOwner(Files.createFile(file(node, i)), owner);
        }
    }

    /** Gives each file a sparse page, because pg_upgrade links no empty segment. */
    void extend(LocalAgent node) throws IOException {
        for (int i = 0; i < count; i++) {
            Path file = file(node, i);
            if (!Files.exists(file)) {
                throw new DrillException("the fabricated file " + file + " is gone");
            }
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.setLength(PAGE);
            }
        }
    }

    private Path file(LocalAgent node, int index) {
        if (!node.isAlive()) {
            // After an interrupt, new files would keep the directory from being removed.
            throw new DrillException("the agent of " + node.name() + " has exited");
        }
        return node.site().dataDir()
                .resolve(tables.get(index / SEGMENTS_OF_A_TABLE) + "." + (1 + index % SEGMENTS_OF_A_TABLE));
    }
}
