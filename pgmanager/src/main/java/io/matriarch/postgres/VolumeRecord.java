package io.matriarch.postgres;

import io.matriarch.removal.MountTable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The layout of a member as last seen, stored outside of its volumes. It names paths, because device numbers change
 * between boots.
 *
 * @param wal         the target of the link {@code pg_wal}
 * @param tablespaces the targets of the links in {@code pg_tblspc}
 * @param mounts      the mount points on the way to all of these and to the Raft log
 */
record VolumeRecord(Path data, Optional<Path> wal, List<Path> tablespaces, Set<Path> mounts) {

    private static final String HEADER = "matriarch-volumes 1";

    static VolumeRecord empty(Path data) {
        return new VolumeRecord(data, Optional.empty(), List.of(), Set.of());
    }

    /** Returns empty for text of another format. Unknown keys are ignored, so that a later version can add some. */
    static Optional<VolumeRecord> parse(String text) {
        List<Path> data = values(text, "data");
        if (!text.startsWith(HEADER + "\n") || !text.endsWith("\n") || data.size() != 1) {
            return Optional.empty();
        }
        return Optional.of(new VolumeRecord(data.get(0), values(text, "wal").stream().findFirst(),
                values(text, "tablespace"), Set.copyOf(values(text, "mount"))));
    }

    private static List<Path> values(String text, String key) {
        return text.lines().filter(line -> line.startsWith(key + " /"))
                .map(line -> Path.of(MountTable.unescape(line.substring(key.length() + 1)))).toList();
    }

    String text() {
        return HEADER + "\n" + lines("data", List.of(data)) + lines("wal", wal.stream().toList())
                + lines("tablespace", tablespaces) + lines("mount", mounts);
    }

    private static String lines(String key, Collection<Path> paths) {
        return paths.stream().map(Path::toString).sorted()
                .map(path -> path.replace("\\", "\\134").replace("\n", "\\012").replace("\r", "\\015"))
                .map(path -> key + " " + path + "\n").collect(Collectors.joining());
    }
}
