package io.matriarch.cluster;

import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupCatalog.Branch;
import io.matriarch.cluster.BackupCatalog.Fork;
import io.matriarch.cluster.BackupInventory.BackupSet;
import io.matriarch.config.Internal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The text of the key {@code backup}. A catalog that is too large for the store goes into the field
 * {@code packed_catalog} in place of {@code catalog}. Earlier releases then find no catalog rather than a part of one.
 * An instance remembers its last results, because the key is read far more often than it changes. Any thread.
 */
@Internal
public final class BackupDocument {

    /** The largest request that the store takes. */
    static final int STORE_LIMIT = 1_572_864;
    /** Leaves space for the requests and outcomes that an earlier release adds. */
    private static final int SPARE_BYTES = 65_536;
    private static final int LEAST_BACKUP_BYTES = 180;
    private static final int LEAST_FORK_BYTES = 34;
    private static final String FIELD = "packed_catalog";

    private volatile Reading lastRead = new Reading(Optional.empty(), Versioned.absent());
    private volatile Optional<Packing> lastPacked = Optional.empty();

    private record Reading(Optional<StoredKey> key, Versioned<BackupState> state) {
    }

    /**
     * The stored field.
     *
     * @param lists {@link Lists}, compressed
     * @param rest  the catalog without them
     */
    record Packed(String lists, BackupCatalog rest) {
    }

    /** The parts of a catalog that change only with a backup or a promotion. */
    record Lists(List<Backup> backups, List<BackupSet> sets, List<Continuation> branches) {
    }

    /** A branch without its first forks, of which it shares that many with the branch before it. */
    record Continuation(int shared, Branch branch) {
    }

    private record Packing(String text, List<Backup> backups, List<BackupSet> sets, List<Branch> branches) {
    }

    /** Returns the text for a store that takes requests of up to {@code limit} bytes. */
    public String text(BackupState state, int limit) {
        if (state.catalog().isEmpty()) {
            return Versioned.text(state);
        }
        Optional<String> plain = plain(state, limit);
        if (plain.isPresent()) {
            return plain.get();
        }
        BackupCatalog catalog = state.catalog().get();
        Map<Object, Object> fields = Versioned.fields(state.with(next -> next.catalog = Optional.empty()));
        BackupCatalog rest = with(catalog, new Packing("", List.of(), List.of(), List.of()));
        fields.put(FIELD, RecordJson.write(new Packed(pack(catalog).text, rest)));
        return Json.write(fields);
    }

    /** Checks whether the key has a catalog that earlier releases read, and keep when they write the key. */
    public static boolean hasPlainCatalog(BackupState state) {
        return state.catalog().isPresent() && plain(state, STORE_LIMIT).isPresent();
    }

    private static Optional<String> plain(BackupState state, int limit) {
        BackupCatalog catalog = state.catalog().orElseThrow();
        long forks = catalog.branches().stream().mapToLong(branch -> branch.forks().size()).sum();
        if (forks * LEAST_FORK_BYTES + (long) catalog.backups().size() * LEAST_BACKUP_BYTES > limit - SPARE_BYTES) {
            return Optional.empty();
        }
        String text = Versioned.text(state);
        boolean fits = text.getBytes(StandardCharsets.UTF_8).length <= limit - SPARE_BYTES;
        return fits ? Optional.of(text) : Optional.empty();
    }

    public Versioned<BackupState> read(Optional<StoredKey> key) {
        Reading reading = lastRead;
        if (!reading.key.equals(key)) {
            reading = new Reading(key, key.map(this::parse).orElse(Versioned.absent()));
            lastRead = reading;
        }
        return reading.state;
    }

    private Versioned<BackupState> parse(StoredKey key) {
        Map<?, ?> fields = Json.object(key.value()).orElse(Map.of());
        Versioned<BackupState> plain = Versioned.read(fields, key.modified(), BackupState.class);
        if (plain.value().isEmpty() || fields.get(FIELD) == null) {
            return plain;
        }
        Optional<BackupCatalog> catalog = RecordJson.read(fields.get(FIELD), Packed.class)
                .flatMap(packed -> unpack(packed.lists).map(lists -> with(packed.rest, lists)));
        if (catalog.isEmpty()) {
            return new Versioned<>(Optional.empty(), key.modified(), "the field '" + FIELD + "' is invalid");
        }
        return new Versioned<>(Optional.of(plain.value().get().with(next -> next.catalog = catalog)), key.modified());
    }

    private Packing pack(BackupCatalog catalog) {
        List<BackupSet> sets = catalog.inventory().map(BackupInventory::sets).orElse(List.of());
        Optional<Packing> last = lastPacked;
        if (last.isPresent()
                && last.get().equals(new Packing(last.get().text, catalog.backups(), sets, catalog.branches()))) {
            return last.get();
        }
        List<Continuation> branches = new ArrayList<>();
        List<Fork> before = List.of();
        for (Branch branch : catalog.branches()) {
            List<Fork> forks = branch.forks();
            int shared = 0;
            while (shared < Math.min(before.size(), forks.size()) && before.get(shared).equals(forks.get(shared))) {
                shared++;
            }
            branches.add(new Continuation(shared, with(branch, forks.subList(shared, forks.size()))));
            before = forks;
        }
        String text = RecordJson.compress(new Lists(catalog.backups(), sets, branches));
        Packing packing = new Packing(text, catalog.backups(), sets, catalog.branches());
        lastPacked = Optional.of(packing);
        return packing;
    }

    private Optional<Packing> unpack(String text) {
        Optional<Packing> last = lastPacked;
        if (last.isPresent() && last.get().text.equals(text)) {
            return last;
        }
        Optional<Lists> lists = RecordJson.expand(text, Lists.class);
        if (lists.isEmpty()) {
            return Optional.empty();
        }
        List<Branch> branches = new ArrayList<>();
        List<Fork> forks = new ArrayList<>();
        for (Continuation next : lists.get().branches) {
            if (next.shared < 0 || next.shared > forks.size()) {
                return Optional.empty();
            }
            forks.subList(next.shared, forks.size()).clear();
            forks.addAll(next.branch.forks());
            branches.add(with(next.branch, List.copyOf(forks)));
        }
        Optional<Packing> packing = Optional.of(new Packing(text, lists.get().backups, lists.get().sets, branches));
        lastPacked = packing;
        return packing;
    }

    private static Branch with(Branch branch, List<Fork> forks) {
        return new Branch(branch.timeline(), branch.began(), branch.restored(), forks, branch.restoredAt());
    }

    private static BackupCatalog with(BackupCatalog rest, Packing lists) {
        return new BackupCatalog(rest.systemIdentifier(), rest.segmentBytes(), lists.backups, lists.branches,
                rest.wal(), rest.inventory().map(old -> new BackupInventory(old.encrypted(), lists.sets, old.damaged(),
                        old.walBytes(), old.ignoredOptions(), old.withoutFiles(), old.uncompared())));
    }
}
