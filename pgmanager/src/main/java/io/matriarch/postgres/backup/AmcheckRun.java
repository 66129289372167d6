package io.matriarch.postgres.backup;

import io.matriarch.cluster.AmcheckState;
import io.matriarch.cluster.AmcheckState.Flaw;
import io.matriarch.cluster.AmcheckState.RelationId;
import io.matriarch.ha.Tick;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Decides which relations one restore test checks within its time limit, and what the results mean. No I/O. */
final class AmcheckRun {

    /** The store keeps so many flaws of each kind. With so much damage the run stops, so that none is forgotten. */
    static final int MOST_FLAWS = 50;
    private static final int FAILURES_IN_A_ROW = 10;
    private static final long BATCH_BYTES = 256L << 20;
    /** A batch gets this fraction of the limit, which leaves time to find the relation that is slow. */
    private static final int BATCH_SHARE = 10;
    /** A library that is not installed has the same SQLSTATE as a missing file of the data. */
    private static final Pattern MISSING_FILE =
            Pattern.compile("could not (open file \"(base|global|pg_tblspc)/|access status of transaction)");

    /** A table or an index. The name is qualified by the database, the pattern only by the schema. */
    record Relation(RelationId id, String name, String pattern, long bytes) {
    }

    /** {@code SQL_ERROR} concerns one relation; after {@code FAILED} the program or the server may be broken. */
    enum Result { SOUND, DAMAGED, SQL_ERROR, FAILED, TIMED_OUT }

    record Verdict(Result result, String detail) {
    }

    /** The copy that is checked. */
    interface Copy {

        /** Returns the names of all databases, by ascending OID. */
        Map<Long, String> databases();

        /** Returns some of the next relations of that database, by ascending OID; none at its end. */
        List<Relation> after(RelationId id) throws SQLException;

        /** Returns empty only if the relation no longer exists. */
        Optional<Relation> find(Flaw flaw) throws SQLException;

        /** Checks relations of one database. */
        Verdict check(List<Relation> relations, Duration timeout) throws InterruptedException;
    }

    private final Copy copy;
    private final Supplier<Tick> clock;
    private final Duration limit;
    private final Tick began;
    private final List<Flaw> flaws;
    private final RelationId start;
    private RelationId position;
    private boolean isFirst = true;
    private int checked;
    private int failures;

    AmcheckRun(Copy copy, AmcheckState before, Duration limit, Supplier<Tick> clock) {
        this.copy = copy;
        this.clock = clock;
        this.limit = limit;
        this.began = clock.get();
        this.flaws = new ArrayList<>(before.flaws());
        this.start = before.resumeAfter().orElse(new RelationId(0, 0));
        this.position = start;
    }

    AmcheckState run() throws InterruptedException {
        for (Flaw flaw : List.copyOf(flaws)) {
            review(flaw);
        }
        Optional<RelationId> resumeAfter = visitAll() ? Optional.empty() : Optional.of(position);
        Duration took = Duration.ofMillis(clock.get().since(began).toMillis());
        return new AmcheckState(took, checked, resumeAfter, List.copyOf(flaws), Optional.empty());
    }

    /** Returns the state after a copy could not be prepared. The next run that can prepare one removes this flaw. */
    static AmcheckState unprepared(AmcheckState before, Exception cause) {
        boolean damaged = cause instanceof SQLException sql && isCorruption(sql.getSQLState(), sql.getMessage());
        Flaw flaw = new Flaw(new RelationId(0, 0), "the copy", damaged, String.valueOf(cause.getMessage()));
        List<Flaw> all = new ArrayList<>(before.flaws());
        all.removeIf(known -> known.id().equals(flaw.id()) && known.damaged() == damaged);
        all.add(flaw);
        return new AmcheckState(Duration.ZERO, 0, before.resumeAfter(), List.copyOf(all),
                Optional.of("the copy cannot be prepared"));
    }

    private Duration left() {
        return limit.minus(clock.get().since(began));
    }

    /** Damage is checked again first, so that a repair shows, but only in the first half of the time. */
    private void review(Flaw flaw) throws InterruptedException {
        Duration timeout = left().minus(limit.dividedBy(2));
        if (timeout.toMillis() <= 0) {
            return;
        }
        try {
            if (flaw.id().relation() == 0 && !isListedOrGone(flaw.id())) {
                return;
            }
            Optional<Relation> relation = copy.find(flaw);
            flaws.remove(flaw);
            if (relation.isEmpty()) {
                return;
            }
            boolean repaired = flaw.damaged() && copy.check(List.of(relation.get()), timeout).result() == Result.SOUND;
            if (!repaired) {
                note(new Flaw(relation.get().id(), relation.get().name(), flaw.damaged(), flaw.detail()));
            }
        } catch (SQLException e) {
            note(new Flaw(flaw.id(), flaw.name(), false, e.getMessage()));
        }
    }

    /** Lists a whole database. Returns false if half of the time is over before that is done. */
    private boolean isListedOrGone(RelationId database) throws SQLException {
        List<Relation> page = copy.databases().containsKey(database.database()) ? copy.after(database) : List.of();
        while (!page.isEmpty() && left().compareTo(limit.dividedBy(2)) > 0) {
            page = copy.after(page.get(page.size() - 1).id());
        }
        return page.isEmpty();
    }

    /** Goes from the start to the last database, and from the first one to the start. Returns false if it stops. */
    private boolean visitAll() throws InterruptedException {
        for (long database : copy.databases().keySet()) {
            long after = database == start.database() ? start.relation() : 0;
            if (database >= start.database() && !visit(new RelationId(database, after), Long.MAX_VALUE)) {
                return false;
            }
        }
        for (long database : copy.databases().keySet()) {
            long last = database == start.database() ? start.relation() : Long.MAX_VALUE;
            if (database <= start.database() && !visit(new RelationId(database, 0), last)) {
                return false;
            }
        }
        return true;
    }

    private boolean visit(RelationId after, long last) throws InterruptedException {
        position = after;
        try {
            while (mayContinue()) {
                List<Relation> batch = nextBatch(last);
                if (batch.isEmpty()) {
                    return true;
                }
                if (!check(batch)) {
                    return false;
                }
            }
            return false;
        } catch (SQLException e) {
            note(new Flaw(new RelationId(after.database(), 0), copy.databases().get(after.database()),
                    isCorruption(e.getSQLState(), e.getMessage()), e.getMessage()));
            return true;
        }
    }

    /** Checks for the SQLSTATEs data_corrupted and index_corrupted, and for a missing file of the data. */
    static boolean isCorruption(String state, String message) {
        boolean lacksFile = "58P01".equals(state) && MISSING_FILE.matcher(message).find();
        return lacksFile || "XX001".equals(state) || "XX002".equals(state);
    }

    private boolean mayContinue() {
        return left().toMillis() > 0 && failures < FAILURES_IN_A_ROW && count(true) < MOST_FLAWS;
    }

    private long count(boolean damaged) {
        return flaws.stream().filter(flaw -> flaw.damaged() == damaged).count();
    }

    /** The first relation may be the one that the last run did not finish, so it gets all the time. */
    private List<Relation> nextBatch(long last) throws SQLException {
        List<Relation> batch = new ArrayList<>();
        long bytes = 0;
        for (Relation relation : copy.after(position)) {
            bytes += relation.bytes();
            boolean full = !batch.isEmpty() && (isFirst || bytes > BATCH_BYTES);
            if (full || relation.id().relation() > last) {
                break;
            }
            batch.add(relation);
        }
        return batch;
    }

    /** Splits a batch that is not sound until the verdict is that of one relation. Returns false if the run stops. */
    private boolean check(List<Relation> batch) throws InterruptedException {
        if (!mayContinue()) {
            return false;
        }
        Duration share = batch.size() == 1 ? limit : limit.dividedBy(BATCH_SHARE);
        Verdict verdict = copy.check(batch, Collections.min(List.of(share, left())));
        boolean timedOut = verdict.result() == Result.TIMED_OUT;
        if (verdict.result() == Result.SOUND) {
            checked += batch.size();
            batch.forEach(relation -> flaws.removeIf(flaw -> flaw.id().equals(relation.id())));
        } else if (batch.size() > 1) {
            return checkInParts(batch, timedOut ? 1 : (batch.size() + 1) / 2);
        } else if (timedOut && !isFirst) {
            return false;
        } else {
            Relation only = batch.get(0);
            note(new Flaw(only.id(), only.name(), verdict.result() == Result.DAMAGED, verdict.detail()));
        }
        failures = verdict.result() == Result.FAILED ? failures + 1 : 0;
        position = batch.get(batch.size() - 1).id();
        isFirst = false;
        return true;
    }

    private boolean checkInParts(List<Relation> batch, int size) throws InterruptedException {
        for (int from = 0; from < batch.size(); from += size) {
            if (!check(batch.subList(from, Math.min(batch.size(), from + size)))) {
                return false;
            }
        }
        return true;
    }

    /** A check that fails does not replace known damage. */
    private void note(Flaw flaw) {
        flaws.removeIf(known -> known.id().equals(flaw.id()) && (flaw.damaged() || !known.damaged()));
        boolean isKnown = flaws.stream().anyMatch(known -> known.id().equals(flaw.id()));
        if (!isKnown && count(flaw.damaged()) < MOST_FLAWS) {
            flaws.add(flaw);
        }
    }
}
