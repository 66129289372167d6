package io.matriarch.postgres.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.AmcheckState;
import io.matriarch.cluster.AmcheckState.Flaw;
import io.matriarch.cluster.AmcheckState.RelationId;
import io.matriarch.ha.Tick;
import io.matriarch.postgres.Programs;
import io.matriarch.postgres.backup.AmcheckRun.Relation;
import io.matriarch.postgres.backup.AmcheckRun.Result;
import io.matriarch.postgres.backup.AmcheckRun.Verdict;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs on two databases with the relations 101 to 160 and 201 to 260, each of which takes a second. */
class AmcheckRunTest implements AmcheckRun.Copy {

    private final Map<Long, Result> results = new HashMap<>();
    private final Set<Long> passed = new HashSet<>();
    private final Set<Long> dropped = new HashSet<>();
    private long unreadable;
    private Duration elapsed = Duration.ZERO;
    private AmcheckState state = AmcheckState.NONE;

    @Override
    public Map<Long, String> databases() {
        return new TreeMap<>(Map.of(1L, "one", 2L, "two"));
    }

    @Override
    public List<Relation> after(RelationId id) throws SQLException {
        if (id.database() == unreadable && id.relation() > 0) {
            throw new SQLException("no answer");
        }
        return LongStream.rangeClosed(1, 60).map(n -> id.database() * 100 + n)
                .filter(oid -> oid > id.relation() && !dropped.contains(oid)).limit(8)
                .mapToObj(oid -> new Relation(new RelationId(id.database(), oid), "r" + oid, "", 1)).toList();
    }

    @Override
    public Optional<Relation> find(Flaw flaw) throws SQLException {
        return after(new RelationId(flaw.id().database(), flaw.id().relation() - 1)).stream()
                .filter(relation -> relation.id().equals(flaw.id())).findFirst();
    }

    @Override
    public Verdict check(List<Relation> relations, Duration timeout) {
        List<Long> oids = relations.stream().map(relation -> relation.id().relation()).toList();
        Result worst = Collections.max(oids.stream().map(oid -> results.getOrDefault(oid, Result.SOUND)).toList());
        if (worst == Result.TIMED_OUT || timeout.toSeconds() < oids.size()) {
            elapsed = elapsed.plus(timeout);
            return new Verdict(Result.TIMED_OUT, "");
        }
        elapsed = elapsed.plusSeconds(oids.size());
        if (worst == Result.SOUND) {
            passed.addAll(oids);
        }
        return new Verdict(worst, "");
    }

    private List<String> run(int seconds) throws InterruptedException {
        state = new AmcheckRun(this, state, Duration.ofSeconds(seconds), () -> new Tick(elapsed.toNanos())).run();
        assertTrue(state.took().toSeconds() <= seconds);
        return state.flaws().stream().map(flaw -> (flaw.damaged() ? "damaged " : "unknown ") + flaw.name()).toList();
    }

    @Test
    void theNextRunContinuesAndVisitsEachRelationOnce() throws Exception {
        assertEquals(List.of(), run(80));
        assertTrue(passed.size() < 120 && state.resumeAfter().isPresent());
        run(80);
        assertEquals(120, passed.size());
        run(1000);
        assertEquals(120, state.checked());
        assertEquals(Optional.empty(), state.resumeAfter());
    }

    @Test
    void aRelationThatExceedsTheLimitIsNamedAndPassedOver() throws Exception {
        results.put(105L, Result.TIMED_OUT);
        assertEquals(List.of(), run(1000));
        assertEquals(List.of("unknown r105"), run(1000));
        assertEquals(List.of("unknown r105"), run(1000));
        assertEquals(119, passed.size());
        results.clear();
        assertEquals(List.of(), run(1000));
    }

    @Test
    void onlyARepairOrADropClearsDamage() throws Exception {
        results.putAll(Map.of(103L, Result.DAMAGED, 104L, Result.DAMAGED));
        Set<String> both = Set.of("damaged r103", "damaged r104");
        assertEquals(both, Set.copyOf(run(20)));
        for (Result later : List.of(Result.DAMAGED, Result.TIMED_OUT, Result.FAILED)) {
            results.put(103L, later);
            assertEquals(both, Set.copyOf(run(20)));
            assertTrue(state.checked() > 0);
        }
        assertEquals(both, Set.copyOf(run(1000)));
        unreadable = 1;
        assertEquals(Set.of("damaged r103", "damaged r104", "unknown one"), Set.copyOf(run(1000)));
        unreadable = 0;
        results.remove(103L);
        dropped.add(104L);
        assertEquals(List.of(), run(4));
    }

    @Test
    void damageThatDoesNotFitIsReportedAfterTheRepairs() throws Exception {
        LongStream.rangeClosed(101, 160).forEach(oid -> results.put(oid, Result.DAMAGED));
        assertEquals(AmcheckRun.MOST_FLAWS, run(1000).size());
        state.flaws().forEach(flaw -> results.remove(flaw.id().relation()));
        assertEquals(results.size(), run(1000).size());
    }

    @Test
    void aDatabaseKeepsItsFlawUntilAllOfItCanBeListed() throws Exception {
        unreadable = 1;
        assertEquals(List.of("unknown one"), run(10));
        assertEquals(List.of("unknown one"), run(10));
    }

    @Test
    void errorsOfManyRelationsDoNotEndTheRun() throws Exception {
        LongStream.rangeClosed(101, 130).forEach(oid -> results.put(oid, Result.SQL_ERROR));
        assertEquals(30, run(1000).size());
        assertEquals(90, state.checked());
    }

    @Test
    void aCopyThatCannotBePreparedIsAFlawUntilOneCan() throws Exception {
        state = AmcheckRun.unprepared(state, new SQLException("ERROR: could not open file \"global/1262\"", "58P01"));
        state = AmcheckRun.unprepared(state, new IOException("no space"));
        assertEquals(List.of(true, false), state.flaws().stream().map(Flaw::damaged).toList());
        unreadable = -1;
        assertEquals(List.of(), run(10));
    }

    @Test
    void anErrorIsDamageOnlyIfItSaysSo() {
        Map.of("ERROR:  XX002: item order invariant violated", Result.DAMAGED,
                "ERROR:  58P01: could not open file \"base/5/16384\": No such file", Result.DAMAGED,
                "ERROR:  58P01: could not access file \"$libdir/postgis\": No such file", Result.SQL_ERROR,
                "ERROR:  53200: out of memory", Result.SQL_ERROR,
                "server closed the connection unexpectedly", Result.FAILED)
                .forEach((line, result) -> assertEquals(result,
                        Amcheck.verdict(new Programs.Result(2, "btree index \"a.b.c\":\n    " + line, "")).result()));
    }
}
