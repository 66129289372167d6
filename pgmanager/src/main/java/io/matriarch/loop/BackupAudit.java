package io.matriarch.loop;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupChains;
import io.matriarch.cluster.BackupDocument;
import io.matriarch.cluster.BackupReport.Fault;
import io.matriarch.cluster.BackupState;
import io.matriarch.postgres.BackupFiles;
import io.matriarch.postgres.BackupFiles.Depth;
import io.matriarch.postgres.BackupFiles.Finding;
import io.matriarch.postgres.Backups.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the backups with missing or corrupt files in the key {@code backup}. Only a finding about the files adds or
 * removes one, never an error. The repository is no place for that list: it may be full, and nothing orders the writes
 * of several nodes to it. Any thread.
 */
final class BackupAudit {

    private static final Logger LOG = LoggerFactory.getLogger(BackupAudit.class);
    /** The restore of a lost cluster must not wait for years of manifests. The patrol reads the older ones. */
    private static final int MOST_ADMITTED = 3;
    /** Nor must a listing after the stored catalog has fallen far behind. */
    private static final int MOST_ADMITTED_LATER = 10;

    private final BackupKey key;
    private final Map<String, Finding> findings = new ConcurrentHashMap<>();
    private volatile List<String> lastStored = List.of();

    BackupAudit(BackupKey key) {
        this.key = key;
    }

    /** Compares the new backups of a listing, and their bases, with their manifests. Omits the unreadable ones. */
    BackupCatalog admit(BackupFiles files, BackupCatalog listed, BackupState stored) throws Failure {
        List<String> added = added(listed, stored);
        if (added.isEmpty()) {
            return listed;
        }
        boolean isFirstListing = stored.catalog().filter(earlier -> overlap(earlier, listed)).isEmpty();
        int skipped = Math.max(0, added.size() - (isFirstListing ? MOST_ADMITTED : MOST_ADMITTED_LATER));
        BackupChains chains = chains(files);
        Discovery found = discover(files, chains, added.subList(skipped, added.size()), Depth.SIZES,
                stored.catalog().isPresent() ? stored.withoutFiles() : lastStored);
        Map<String, String> uncompared = new TreeMap<>();
        found.failures().forEach((label, failure) -> {
            LOG.warn("backup {} cannot be compared with its manifest, so no new backup that needs it counts: {}",
                    label, failure.getMessage());
            chains.unusable(List.of(label)).stream().filter(added::contains)
                    .forEach(dependent -> uncompared.put(dependent, failure.getMessage()));
        });
        return listed.without(found.unusable()).omitting(uncompared);
    }

    private static List<String> added(BackupCatalog listed, BackupState stored) {
        Set<String> known = new HashSet<>(stored.withoutFiles());
        stored.catalog().ifPresent(catalog -> catalog.backups().forEach(backup -> known.add(backup.label())));
        return listed.backups().stream().map(BackupCatalog.Backup::label).filter(label -> !known.contains(label))
                .toList();
    }

    /** The stored catalog may be that of another repository. */
    private static boolean overlap(BackupCatalog earlier, BackupCatalog listed) {
        return earlier.inventory().stream().flatMap(inventory -> inventory.sets().stream())
                .anyMatch(set -> listed.inventory().flatMap(inventory -> inventory.setOf(set.full())).isPresent());
    }

    /** Examines these backups and their bases. Stores and returns the backups that have become unusable. */
    Set<String> check(BackupFiles files, List<String> labels, Depth depth) throws Failure {
        Discovery found = discover(files, chains(files), labels, depth, state().withoutFiles());
        condemn(found.unusable());
        if (!found.failures().isEmpty()) {
            throw found.failures().values().iterator().next();
        }
        return found.unusable();
    }

    /**
     * Examines full backups. Returns those that justify no expiry: the unusable and the unreadable ones. An earlier
     * release keeps the verdicts only in a plain catalog, so without one the content is read.
     */
    Set<String> unreliable(BackupFiles files, List<String> labels) throws Failure {
        BackupState state = state();
        Depth depth = BackupDocument.hasPlainCatalog(state) ? Depth.SIZES : Depth.CHECKSUMS;
        Discovery found = discover(files, chains(files), labels, depth, unusable(state));
        condemn(found.unusable());
        Set<String> unreliable = new HashSet<>(found.unusable());
        found.failures().forEach((label, failure) -> {
            LOG.warn("backup {} cannot be compared with its manifest, so it lets no older one expire: {}",
                    label, failure.getMessage());
            unreliable.add(label);
        });
        return unreliable;
    }

    /** The backups that have become unusable, and by label the examinations that have failed. */
    private record Discovery(Set<String> unusable, Map<String, Failure> failures) {
    }

    private Discovery discover(BackupFiles files, BackupChains chains, List<String> labels, Depth depth,
            List<String> known) throws Failure {
        Set<String> needed = new TreeSet<>();
        labels.forEach(label -> needed.addAll(chains.chain(label)));
        Set<String> unusable = chains.unusable(known);
        Map<String, Failure> failures = new TreeMap<>();
        for (String label : needed) {
            if (unusable.contains(label) || chains.chain(label).stream().anyMatch(failures::containsKey)) {
                continue;
            }
            try {
                if (examine(files, label, depth).flaw().isPresent()) {
                    unusable.add(label);
                    unusable = chains.unusable(unusable);
                }
            } catch (Failure e) {
                stopIfCancelled();
                failures.put(label, e);
            }
        }
        known.forEach(unusable::remove);
        return new Discovery(unusable, failures);
    }

    /** Reads the backups that have failed to restore here. Each stays a suspect until its verdict is stored. */
    void checkSuspects(BackupFiles files) throws Failure {
        List<Failure> failures = new ArrayList<>();
        for (String label : files.suspects()) {
            try {
                boolean isUnusable = check(files, List.of(label), Depth.CHECKSUMS).contains(label);
                stopIfCancelled();
                if (isUnusable && !state().withoutFiles().contains(label)) {
                    throw new Failure(Fault.UNREACHABLE, "the store has not recorded that " + label + " is unusable");
                }
                files.dismiss(label);
            } catch (Failure e) {
                stopIfCancelled();
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    private static void stopIfCancelled() throws Failure {
        if (Thread.currentThread().isInterrupted()) {
            throw new Failure(Fault.UNREACHABLE, "cancelled");
        }
    }

    BackupChains chains(BackupFiles files) throws Failure {
        BackupChains chains = files.chains();
        findings.keySet().retainAll(chains.bases().keySet());
        return chains;
    }

    /** Examines one backup. A flaw stands until its files change. */
    Finding examine(BackupFiles files, String label, Depth depth) throws Failure {
        Finding earlier = findings.get(label);
        boolean suffices = earlier != null && (depth == Depth.SIZES || earlier.flaw().isPresent());
        Finding now = files.examine(label, depth, suffices ? Optional.of(earlier) : Optional.empty());
        boolean isNew = !now.equals(findings.put(label, now));
        if (isNew && now.flaw().isPresent()) {
            LOG.error("backup {} cannot be restored, nor can those that depend on it: {}", label, now.flaw().get());
        }
        return now;
    }

    /** Returns the backups that the store has last listed as unusable. */
    List<String> stored() {
        return unusable(state());
    }

    private BackupState state() {
        return key.read().flatMap(view -> view.backup().value()).orElse(BackupState.EMPTY);
    }

    /** The list outlasts a write by an earlier release, which drops it unless it is in a plain catalog. */
    synchronized List<String> unusable(BackupState state) {
        if (state.catalog().isPresent()) {
            lastStored = state.withoutFiles();
        } else {
            remember(state.withoutFiles(), "");
        }
        return lastStored;
    }

    private synchronized void remember(Collection<String> unusable, String usable) {
        lastStored = Stream.concat(lastStored.stream(), unusable.stream()).filter(label -> !label.equals(usable))
                .distinct().toList();
    }

    void condemn(Collection<String> labels) {
        if (!labels.isEmpty()) {
            remember(labels, "");
            key.update(Optional.empty(), state ->
                    state.withUnusable(Stream.concat(state.withoutFiles().stream(), labels.stream()).toList()));
        }
    }

    /** Lets the next listing admit a backup again. */
    void reinstate(String label) {
        LOG.info("all files of backup {} match their checksums, so it is usable again", label);
        remember(List.of(), label);
        key.update(Optional.empty(), state ->
                state.withUnusable(state.withoutFiles().stream().filter(other -> !other.equals(label)).toList()));
    }
}
