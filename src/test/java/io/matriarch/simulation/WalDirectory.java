package io.matriarch.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The history files in one {@code pg_wal}, and what PostgreSQL does with them. It knows a timeline only by its number
 * and its history file, and finds the newest one by trying one number after the other.
 */
final class WalDirectory {

    /** The smallest size that PostgreSQL permits, so that a run fills several segments. */
    private static final long SEGMENT = 1 << 20;

    private final PgServer server;
    /** An empty value is a placeholder. */
    private final TreeMap<Integer, Optional<Branch>> histories = new TreeMap<>();
    /** The recovery target timeline of a running standby. */
    private Branch target;
    /** The end of an incomplete copy of the fork's segment, on a timeline that the WAL has not reached. */
    private Optional<Branch.Point> incomplete = Optional.empty();
    /** The end of the WAL that this copy has hidden from recovery. */
    private long hiddenEnd;

    WalDirectory(PgServer server) {
        this.server = server;
    }

    static long segmentStart(long lsn) {
        return lsn - lsn % SEGMENT;
    }

    /** The data directory was replaced. A base backup has only the newest history file. */
    void replaced() {
        histories.clear();
        target = server.branch();
        reached();
    }

    /** {@code pg_rewind} replaces the content of {@code pg_wal} by that of its source. */
    void rewound(WalDirectory source) {
        replaced();
        histories.putAll(source.histories);
    }

    /** The WAL has passed the fork of another timeline. */
    void reached() {
        Branch branch = server.branch();
        histories.put(branch.timeline(), Optional.of(branch));
        incomplete = Optional.empty();
        hiddenEnd = 0;
        if (target.timeline() <= branch.timeline()) {
            target = branch;
        }
    }

    /** Chooses the target timeline of a starting standby. Returns false if PostgreSQL refuses to start with it. */
    boolean chooseTarget() {
        target = server.branch();
        rescan();
        if (target.timeline() != newest()) {
            return false;
        }
        if (isForkHidden()) {
            hiddenEnd = Math.max(hiddenEnd, server.end());
            server.rollBack(incomplete.orElseThrow().lsn());
        }
        return true;
    }

    private int newest() {
        int number = target.timeline();
        while (histories.containsKey(number + 1)) {
            number++;
        }
        return number;
    }

    private void rescan() {
        Optional<Branch> newest = histories.getOrDefault(newest(), Optional.empty());
        if (newest.isPresent() && newest.get().switchpoint(target.timeline()) >= server.end()) {
            target = newest.get();
        }
    }

    /** Whether recovery would read the incomplete segment instead of WAL that the parent timeline has. */
    boolean isForkHidden() {
        return incomplete.filter(part -> part.lsn() < server.end() && isOnTheWay(part.branch())).isPresent();
    }

    private boolean isOnTheWay(Branch branch) {
        return branch.timeline() == target.timeline() || target.switchpoint(branch.timeline()) >= 0;
    }

    /** Fetches each missing history file up to the source's timeline. Returns false if the source lacks one. */
    boolean fetch(WalDirectory source, int upTo) {
        for (int number = server.branch().timeline() + 1; number <= upTo; number++) {
            if (!histories.containsKey(number) && !source.histories.containsKey(number)) {
                return false;
            }
            histories.putIfAbsent(number, source.histories.get(number));
        }
        rescan();
        return true;
    }

    /** Returns how much of a source's WAL this standby can take, or empty if it cannot stream from there. */
    Optional<Branch.Point> takes(WalDirectory source, Branch branch, long end) {
        boolean related = Branch.related(branch, server.branch());
        if (!related || !fetch(source, branch.timeline()) || branch.follows(server.branch(), end) < server.end()) {
            return Optional.empty();
        }
        Branch.Point all = new Branch.Point(branch, end);
        if (target.readsLike(branch)) {
            return Optional.of(all);
        }
        Branch.Point common = Branch.fork(target, Long.MAX_VALUE, branch, end);
        return common.equals(all) || common.lsn() > server.end() ? Optional.of(common) : Optional.empty();
    }

    /** The receiver gets the fork's segment again from its beginning, under the new timeline, and has half of it. */
    void beginSegmentOf(Branch next) {
        long start = segmentStart(next.start());
        incomplete = Optional.of(new Branch.Point(next, start + (next.start() - start) / 2));
    }

    /** The end of the WAL in the segment with the highest timeline number. */
    Branch.Point newestSegment() {
        return incomplete.orElseGet(() -> new Branch.Point(server.branch(), server.end()));
    }

    /** Returns the timeline that a promotion begins. Its history names the target timeline as the parent. */
    Branch promoted() {
        return server.branch().fork(server.end(), server.name(), newest() + 1, target);
    }

    /** Creates the missing history files below the data's timeline: those of ancestors, and placeholders. */
    void completeHistory() {
        for (Branch b = server.branch(); b.parent().isPresent(); b = b.parent().get()) {
            if (histories.getOrDefault(b.timeline(), Optional.empty()).isEmpty()) {
                histories.put(b.timeline(), Optional.of(b));
            }
        }
        addPlaceholders(2, server.branch().timeline());
    }

    /** Creates the missing files from one number up to another, which is not included. */
    void addPlaceholders(int from, int to) {
        for (int number = from; number < to; number++) {
            histories.putIfAbsent(number, Optional.empty());
        }
    }

    void removePlaceholder(int number) {
        histories.remove(number, Optional.empty());
    }

    boolean hasHistory(int number) {
        return histories.getOrDefault(number, Optional.empty()).isPresent();
    }

    /** The timelines above that of the data that have a real history file, and that a standby would find. */
    List<Branch> unreached() {
        List<Branch> found = new ArrayList<>();
        for (int number = server.branch().timeline() + 1; histories.containsKey(number); number++) {
            histories.get(number).ifPresent(found::add);
        }
        return found;
    }

    /** Removes the history files and segments above the data's timeline from a stopped server. */
    void clean() {
        histories.tailMap(server.branch().timeline(), false).clear();
        if (hiddenEnd > server.end()) {
            server.rollBack(hiddenEnd);
        }
        incomplete = Optional.empty();
        hiddenEnd = 0;
    }
}
