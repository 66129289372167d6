package io.matriarch.lost;

import io.matriarch.cluster.Lsn;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Counts the commits after a fork, and collects the relations that they changed. Pure, and bounded in memory. */
final class CommitTally implements Consumer<WalRecord> {

    /** The limit of each collection. Beyond it, commits are still counted. */
    static final int MOST_TRACKED = 20_000;

    private final Lsn fork;
    private final Map<Integer, Set<WalRecord.Relation>> open = new HashMap<>();
    private final Set<WalRecord.Relation> changed = new HashSet<>();
    private final Set<WalRecord.Relation> created = new HashSet<>();
    private final Set<Integer> prepared = new HashSet<>();
    private int tracked;
    private boolean overflowed;
    private boolean sawAllChanges = true;
    private int newestBeforeFork;
    private long commits;
    private Instant first = Instant.MAX;
    private Instant last = Instant.MIN;

    CommitTally(Lsn fork) {
        this.fork = fork;
    }

    @Override
    public void accept(WalRecord record) {
        boolean isLost = record.start().compareTo(fork) >= 0;
        if (!isLost && record.xid() != 0 && !beganBeforeFork(record.xid())) {
            newestBeforeFork = record.xid();
        }
        WalRecord.Kind kind = record.kind();
        if (kind == WalRecord.Kind.ROW_CHANGE) {
            track(record.xid(), record.changed());
        } else if (kind == WalRecord.Kind.EXCLUSIVE_LOCK) {
            track(record.xid(), record.locked()); // TRUNCATE, ALTER and DROP change no row of their table
        } else if (kind == WalRecord.Kind.NEW_FILE && isLost) {
            add(created, withoutTablespace(record.created()));
        } else if (kind == WalRecord.Kind.PREPARE && isLost) {
            add(prepared, record.xid());
        } else if (kind == WalRecord.Kind.COMMIT && isLost) {
            commit(record);
        } else if (kind == WalRecord.Kind.COMMIT || kind == WalRecord.Kind.ABORT) {
            close(record.ended(this::close));
        }
    }

    private void commit(WalRecord record) {
        commits++;
        Instant time = record.time();
        first = time.isBefore(first) ? time : first;
        last = time.isAfter(last) ? time : last;
        Set<WalRecord.Relation> relations = new HashSet<>();
        int xid = record.ended(subtransaction -> relations.addAll(close(subtransaction)));
        relations.addAll(close(xid));
        relations.forEach(relation -> add(changed, relation));
        boolean mayHaveBegunEarlier = newestBeforeFork == 0 || beganBeforeFork(xid);
        if (relations.isEmpty() || mayHaveBegunEarlier || !record.isWhole()) {
            sawAllChanges = false;
        }
    }

    /** Transaction IDs wrap around. */
    private boolean beganBeforeFork(int xid) {
        return newestBeforeFork != 0 && xid - newestBeforeFork <= 0;
    }

    private void track(int xid, WalRecord.Relation relation) {
        if (tracked == MOST_TRACKED) {
            overflowed = true;
        } else if (xid != 0 && open.computeIfAbsent(xid, any -> new HashSet<>(2)).add(relation)) {
            tracked++;
        }
    }

    private Set<WalRecord.Relation> close(int xid) {
        prepared.remove(xid);
        Set<WalRecord.Relation> relations = Objects.requireNonNullElse(open.remove(xid), Set.of());
        tracked -= relations.size();
        return relations;
    }

    private <T> void add(Set<T> set, T item) {
        if (set.size() == MOST_TRACKED) {
            overflowed = true;
        } else {
            set.add(item);
        }
    }

    /** A new relation's OID is also its file number. */
    private static WalRecord.Relation withoutTablespace(WalRecord.Relation relation) {
        return new WalRecord.Relation(0, relation.database(), relation.number());
    }

    /** Returns the changed relations that existed at the fork. The cluster may have reused the numbers of others. */
    List<WalRecord.Relation> relations() {
        return changed.stream().filter(relation -> !created.contains(withoutTablespace(relation))).toList();
    }

    /** Takes the names of the {@link #relations}. */
    LostCommits report(KeptWal kept, Collection<String> names) {
        List<String> tables = names.stream().distinct().sorted().toList();
        boolean isComplete = sawAllChanges && !overflowed && kept.manifest().gap().isEmpty();
        return new LostCommits(kept.manifest(), kept.directory().toString(), commits, prepared.size(),
                commits > 0 ? Optional.of(first) : Optional.empty(), commits > 0 ? Optional.of(last) : Optional.empty(),
                tables, tables.size(), relations().size() < changed.size(), !isComplete);
    }
}
