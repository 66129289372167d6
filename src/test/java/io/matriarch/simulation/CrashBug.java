package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.CrashedWal;
import io.matriarch.ha.Decision;
import io.matriarch.ha.HandoverFacts;
import io.matriarch.ha.Observation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.SyncSettings;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Defects of the hand-over after a crash. */
enum CrashBug implements Defect {

    /** The published position is taken for the end of the WAL, so that the rest is neither sent nor awaited. */
    PUBLISHED_POSITION_IS_THE_END_OF_WAL,
    /** The scan of the WAL ends one page early. */
    LAST_PAGE_NOT_READ;

    @Override
    public Class<?> caughtBy() {
        return CrashLosesNothing.class;
    }

    @Override
    public Options soundOptions(long seed) {
        return Options.of(seed).with(Set.of(Fault.POSTGRES_CRASH, Fault.REPLICATION_LAG)).with(SyncSettings.OFF).every(10 * Options.SECOND);
    }

    @Override
    public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
        return seen -> real.apply(seen.postgres().handover().crash().isEmpty() || seen.cluster().isEmpty() ? seen : new Observation(seen.now(), seen.wall(),
                seen.cluster(), seen.lock(), misread(seen), seen.peers(), seen.task(), seen.intent(), seen.settings(), seen.memory(), seen.cuts()));
    }

    private PostgresStatus misread(Observation seen) {
        CrashedWal wal = seen.postgres().handover().crash().orElseThrow();
        Lsn end = this == LAST_PAGE_NOT_READ ? new Lsn(Math.max(0, wal.end().value() - 8192)) : seen.cluster().orElseThrow().status().optime();
        return seen.postgres().with(facts -> facts.handover = HandoverFacts.ofPrimary(Optional.of(
                new CrashedWal(end, wal.recoveryBytes(), wal.logicalSlots(), wal.standbyNames()))));
    }
}
