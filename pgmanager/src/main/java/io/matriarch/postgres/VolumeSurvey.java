package io.matriarch.postgres;

import io.matriarch.doctor.AbsentVolumes;
import io.matriarch.ha.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the mounts of a member with its {@link VolumeRecord}. Every method may block on a disk. Threads: any. */
final class VolumeSurvey {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeSurvey.class);

    private final DataDirectory data;
    private final Optional<Path> raft;
    private final List<Path> files;
    private final Table table;
    private volatile Path reading;

    /** The source of the current mount points. */
    interface Table {
        Set<Path> volumes() throws IOException;
    }

    /** @param files the possible places of the record, the preferred one first */
    VolumeSurvey(Path data, Optional<Path> raft, List<Path> files, Table table) {
        this.data = new DataDirectory(data);
        this.raft = raft;
        this.files = List.copyOf(files);
        this.table = table;
        this.reading = data;
    }

    /** Returns what the member has to wait for. A running server must be managed, whatever is missing. */
    Optional<AbsentVolumes> absent() {
        try {
            return isServerRunning() ? Optional.empty() : compare();
        } catch (IOException | InvalidPathException e) {
            LOG.debug("cannot examine {}", reading, e);
            return Optional.of(unanswered());
        }
    }

    /** Returns the fault for a survey that fails or does not return. */
    AbsentVolumes unanswered() {
        Path path = reading;
        return new AbsentVolumes(List.of(), Optional.of(path.toString()),
                files.contains(path) ? Optional.of(path.toString()) : Optional.empty());
    }

    private boolean isServerRunning() {
        reading = data.path();
        Optional<Long> pid = data.pidFile().pid();
        try {
            return pid.isPresent() && Files.isSameFile(ProcessTable.PROC.resolve(pid.get() + "/cwd"), data.path());
        } catch (IOException e) {
            return false; // the process has exited, or belongs to another user
        }
    }

    private Optional<AbsentVolumes> compare() throws IOException {
        Optional<Path> file = file();
        VolumeRecord known = read(file);
        if (known.mounts().isEmpty()) {
            return Optional.empty();
        }
        // A volume that arrives during the survey may bring links to others, so the table is read first.
        Set<Path> mounted = table.volumes();
        List<String> missing = routes(layout(known)).stream()
                .filter(path -> known.mounts().contains(path) && !mounted.contains(path)).map(Path::toString).toList();
        return missing.isEmpty() ? Optional.empty()
                : Optional.of(new AbsentVolumes(missing, Optional.empty(), file.map(Path::toString)));
    }

    private Optional<Path> file() {
        for (Path file : files) {
            reading = file.getParent();
            if (Files.exists(file)) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private VolumeRecord read(Optional<Path> file) throws IOException {
        file.ifPresent(found -> reading = found);
        String text = file.isEmpty() ? null : DurableFiles.read(file.get());
        return text == null ? VolumeRecord.empty(data.path())
                : VolumeRecord.parse(text).orElseThrow(() -> new IOException(file.get() + " has an unknown format"));
    }

    /** Returns the links of the data directory, or the recorded links if there is no complete one. */
    private VolumeRecord layout(VolumeRecord known) throws IOException {
        reading = data.path();
        if (data.kind() != PostgresStatus.DataDirectory.PRESENT || data.marks().isHalfFounded()) {
            return known.data().equals(data.path()) ? known : VolumeRecord.empty(data.path());
        }
        List<Path> tablespaces = new ArrayList<>();
        for (Path link : DataDirectory.entries(data.realPath().resolve("pg_tblspc"))) {
            target(link).ifPresent(tablespaces::add);
        }
        return new VolumeRecord(data.path(), target(data.realPath().resolve("pg_wal")), tablespaces, Set.of());
    }

    /** Returns where a link points, without touching that place. */
    static Optional<Path> target(Path link) throws IOException {
        try {
            return Files.isSymbolicLink(link)
                    ? Optional.of(link.resolveSibling(Files.readSymbolicLink(link)).normalize()) : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty(); // dropped or renamed at this moment
        }
    }

    private Set<Path> routes(VolumeRecord layout) throws IOException {
        List<Path> directories = new ArrayList<>(layout.tablespaces());
        directories.add(data.path().resolve("pg_wal")); // which may itself be a mount point
        layout.wal().ifPresent(directories::add);
        raft.ifPresent(directories::add);
        Set<Path> passed = new TreeSet<>();
        for (Path directory : directories) {
            reading = directory;
            passed.addAll(Mounts.route(directory.resolve("PG_VERSION"))); // only a name inside triggers an automount
        }
        return passed;
    }

    /** Brings the record up to date, unless a recorded volume is missing. Writes only after a change. */
    void record() throws IOException {
        Optional<Path> former = file();
        VolumeRecord known = read(former);
        Set<Path> before = table.volumes();
        VolumeRecord layout = layout(known);
        Set<Path> mounts = routes(layout);
        mounts.removeIf(path -> !before.contains(path) && !known.mounts().contains(path));
        String text = new VolumeRecord(data.path(), layout.wal(), layout.tablespaces(), mounts).text();
        if (text.equals(known.text()) || !before.containsAll(mounts) || !before.equals(table.volumes())) {
            return;
        }
        Path best = null;
        Set<Path> uncovered = mounts;
        for (Path file : files) {
            Set<Path> beneath = Mounts.route(file);
            beneath.retainAll(mounts);
            if (Files.isWritable(file.getParent()) && (best == null || beneath.size() < uncovered.size())) {
                best = file;
                uncovered = beneath;
            }
        }
        if (best == null) {
            throw new IOException("none of " + files + " can be written; set STATE_DIRECTORY to a writable directory");
        }
        DurableFiles.write(best, text, false);
        if (former.isPresent() && !former.get().equals(best)) {
            DurableFiles.delete(former.get());
        }
        if (!uncovered.isEmpty()) {
            LOG.info("a late mount of {} cannot be detected, because {} is on that volume; set STATE_DIRECTORY to a"
                    + " directory outside of it", uncovered, best);
        }
    }

    /** Gives a data volume that was emptied or replaced the location of the WAL, for its clone. */
    void passOnWalLocation() throws IOException {
        if (data.kind() == PostgresStatus.DataDirectory.EMPTY) {
            Optional<Path> wal = layout(read(file())).wal();
            if (wal.isPresent()) {
                new WalLocation(data).inherit(wal.get());
            }
        }
    }
}
