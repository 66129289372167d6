package io.matriarch.removal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.matriarch.config.EventNames;
import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only class that removes directories with their content. It reads them first, and removes nothing if it meets a
 * read error, a mount point or a running server. Symbolic links are removed, not followed. It needs no free space.
 */
@Internal
public final class Removals {
    /** The name of the control file while its data directory is being removed, so that no server can start there. */
    public static final String CONDEMNED_CONTROL = "global/pg_removed";

    private static final Logger LOG = LoggerFactory.getLogger(Removals.class);
    private static final String CONTROL = "global/pg_control";
    /** The last refusal for each path. Callers retry, and the journal is short. */
    private static final Map<Path, String> REFUSALS = new ConcurrentHashMap<>();

    private final List<Path> roots = new ArrayList<>();
    private final List<Path> dataDirectories = new ArrayList<>();
    /** The device and inode of each directory that was examined. */
    private final Set<Object> examined = new HashSet<>();

    private Removals() {
    }

    /** Removes working files, without an event. Refuses if a data directory is among them. */
    public static void scratch(Path tree) throws IOException {
        if (Files.notExists(tree, NOFOLLOW_LINKS)) {
            return;
        }
        Removals removal = examine(List.of(tree), MountTable.read());
        Proof.require(removal.dataDirectories.isEmpty(),
                tree + " is not removed: it contains the data directory " + removal.dataDirectories);
        removal.delete();
    }

    /** Removes one tree, if it exists. */
    public static void remove(Path tree, Proof proof) throws IOException {
        remove(tree, List.of(tree), proof, Map.of());
    }

    /**
     * Removes trees in the given order, or refuses before it touches any. Either is an event.
     *
     * @param subject the path that the event names, such as the data directory to which the trees belong
     * @param facts   more facts for the event
     */
    public static void remove(Path subject, List<Path> trees, Proof proof, Map<String, ?> facts) throws IOException {
        Map<String, Object> told = new HashMap<>(facts);
        told.putAll(Map.of("path", subject.toString(), "proof", proof.kind().word()));
        Removals removal;
        try {
            removal = examine(trees, proof.mounts());
            if (removal.roots.isEmpty()) {
                return;
            }
            proof.premise().verify();
        } catch (IOException e) {
            String refusal = subject + " is not removed: " + (e.getClass() == IOException.class ? e.getMessage() : e);
            if (!refusal.equals(REFUSALS.put(subject, refusal))) {
                DataEvents.record(EventNames.REMOVAL_REFUSED, refusal, told);
            }
            throw new IOException(refusal, e);
        }
        REFUSALS.remove(subject);
        String text = "removing " + subject + ": " + proof.reason();
        LOG.info("{}", text);
        DataEvents.record(EventNames.DATA_REMOVED, text, told);
        removal.delete();
    }

    /** Throws what a removal of this tree would find, for a caller who must know that before it renames the tree. */
    public static void requireRemovable(Path tree) throws IOException {
        examine(List.of(tree), MountTable.read());
    }

    private static Removals examine(List<Path> trees, MountTable before) throws IOException {
        Removals removal = new Removals();
        for (Path tree : trees) {
            if (!Files.notExists(tree, NOFOLLOW_LINKS)) {
                removal.read(tree.toAbsolutePath().getParent().toRealPath().resolve(tree.getFileName()));
            }
        }
        MountTable now = MountTable.read(); // after the walk, so that a mount during it is seen
        for (Path root : removal.roots) {
            List<String> inside = Files.isRegularFile(root) ? List.of() : now.within(root);
            Proof.require(inside.isEmpty(), "a volume is mounted at " + String.join(" and ", inside));
        }
        for (Path parent : removal.roots.stream().map(Path::getParent).distinct().toList()) {
            Proof.require(before.stillHoldsFor(parent), "a volume was mounted or unmounted there meanwhile");
        }
        for (Path data : removal.dataDirectories) {
            requireStopped(data);
        }
        return removal;
    }

    private void read(Path root) throws IOException {
        roots.add(root);
        examined.add(identity(root.getParent()));
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                examined.add(attributes.fileKey());
                if (Files.exists(directory.resolve("PG_VERSION"))
                        && Files.isDirectory(directory.resolve("global"), NOFOLLOW_LINKS)) {
                    dataDirectories.add(directory);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static Object identity(Path directory) throws IOException {
        return Files.readAttributes(directory, BasicFileAttributes.class, NOFOLLOW_LINKS).fileKey();
    }

    /** A stale id may be that of any process; a postmaster works in its data directory. */
    private static void requireStopped(Path data) throws IOException {
        Path file = data.resolve("postmaster.pid");
        if (Files.notExists(file)) {
            return;
        }
        String line = Files.readString(file, StandardCharsets.ISO_8859_1).lines().findFirst().orElse("");
        String pid = line.replaceAll("\\D", ""); // single-user mode writes a minus sign
        Path place = Path.of("/proc", pid, "cwd");
        boolean runs = Files.exists(place) && Files.isSameFile(place, data);
        Proof.require(!runs, "a server runs in " + data + " (process " + pid + "); stop it");
    }

    private void delete() throws IOException {
        for (Path data : dataDirectories) {
            condemn(data);
        }
        for (Path root : roots) {
            delete(root);
        }
    }

    /** What a repeated removal needs to recognize a data directory goes last. */
    private void delete(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            List<Path> last = List.of(path.resolve("global"), path.resolve("PG_VERSION"));
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path, entry -> !last.contains(entry))) {
                for (Path entry : entries) {
                    delete(entry);
                }
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
            for (Path entry : last) {
                delete(entry);
            }
        }
        requireExamined(path.getParent());
        Files.deleteIfExists(path);
    }

    private void condemn(Path data) throws IOException {
        Path control = data.resolve(CONTROL);
        requireExamined(control.getParent());
        if (Files.exists(control) && !control.toFile().renameTo(data.resolve(CONDEMNED_CONTROL).toFile())) {
            Files.delete(control); // a full disk may refuse even a new name
        }
    }

    /** A large removal takes minutes, in which a volume may arrive. */
    private void requireExamined(Path directory) throws IOException {
        if (!examined.contains(identity(directory))) {
            throw new IOException("the removal has stopped: " + directory + " was created or replaced meanwhile");
        }
    }
}
