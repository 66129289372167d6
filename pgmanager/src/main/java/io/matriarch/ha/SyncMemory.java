package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.config.Internal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is remembered for synchronous replication.
 *
 * @param known      the sync key as last seen; empty when it was not there. One without a standby outlasts an
 *                   unreadable one
 * @param names      {@code synchronous_standby_names} as last seen in effect on a primary
 * @param since      when these names were first seen
 * @param mark       how far the log was once every process of the server had these names; zero before
 * @param ready      members that have everything up to the mark and that commits have waited for since
 * @param protects   whether, when last seen, no commit was acknowledged that a member of the sync key lacked
 * @param round      the cut that is being collected
 * @param warned     the log was told that commits wait for replicas that are not there
 * @param foreign    since when the store has been seen at revisions before the cut epoch: it is another store
 * @param unsure     a write of the sync key was not seen to succeed; it may still come into effect.
 *                   So it is in the beginning, since an earlier agent may have written
 * @param naming     under which names the members stream
 * @param waits      the standbys that had not flushed what the primary had sent, when last seen
 * @param formerVoters who else has every commit, while this member holds the lock and has not been promoted
 * @param findings   which standbys are unreachable or reconnect
 * @param written    the primary's recent WAL positions
 */
public record SyncMemory(Optional<SyncState> known, String names, Optional<Tick> since, Lsn mark,
                         Set<MemberName> ready, boolean protects, Round round, boolean warned,
                         Optional<Tick> foreign, boolean unsure, Naming naming, Map<MemberName, FlushWait> waits,
                         Set<MemberName> formerVoters, StandbyFindings findings, RecentWal written) {

    public static final SyncMemory NONE = new SyncMemory(Optional.empty(), "", Optional.empty(), Lsn.ZERO, Set.of(), false, Round.NONE,
            false, Optional.empty(), true, Naming.PLAIN);

    public SyncMemory {
        ready = Set.copyOf(ready);
        waits = Map.copyOf(waits);
        formerVoters = Set.copyOf(formerVoters);
    }

    /** The memory without recent WAL positions. */
    public SyncMemory(Optional<SyncState> known, String names, Optional<Tick> since, Lsn mark, Set<MemberName> ready,
                      boolean protects, Round round, boolean warned, Optional<Tick> foreign, boolean unsure,
                      Naming naming, Map<MemberName, FlushWait> waits, Set<MemberName> formerVoters,
                      StandbyFindings findings) {
        this(known, names, since, mark, ready, protects, round, warned, foreign, unsure, naming, waits, formerVoters,
                findings, RecentWal.NONE);
    }

    /** The memory without findings about standbys. */
    public SyncMemory(Optional<SyncState> known, String names, Optional<Tick> since, Lsn mark, Set<MemberName> ready,
                      boolean protects, Round round, boolean warned, Optional<Tick> foreign, boolean unsure,
                      Naming naming, Map<MemberName, FlushWait> waits, Set<MemberName> formerVoters) {
        this(known, names, since, mark, ready, protects, round, warned, foreign, unsure, naming, waits, formerVoters,
                StandbyFindings.NONE);
    }

    /** The memory while no standby is waited for and no promotion is under way. */
    public SyncMemory(Optional<SyncState> known, String names, Optional<Tick> since, Lsn mark, Set<MemberName> ready, boolean protects, Round round,
                      boolean warned, Optional<Tick> foreign, boolean unsure, Naming naming) {
        this(known, names, since, mark, ready, protects, round, warned, foreign, unsure, naming, Map.of(), Set.of());
    }

    /** The memory of members that stream under their plain names. */
    public SyncMemory(Optional<SyncState> known, String names, Optional<Tick> since, Lsn mark, Set<MemberName> ready, boolean protects, Round round,
                      boolean warned, Optional<Tick> foreign, boolean unsure) {
        this(known, names, since, mark, ready, protects, round, warned, foreign, unsure, Naming.PLAIN);
    }

    /** The same memory while it is changed, by the names of its notes. */
    static final class Draft {

        Optional<SyncState> known;
        String names;
        Optional<Tick> since;
        Lsn mark;
        Set<MemberName> ready;
        boolean protects;
        Round round;
        boolean warned;
        Optional<Tick> foreign;
        boolean unsure;
        Naming naming;
        Map<MemberName, FlushWait> waits;
        Set<MemberName> formerVoters;
        StandbyFindings findings;
        RecentWal written;

        Draft(SyncMemory old) {
            known = old.known;
            names = old.names;
            since = old.since;
            mark = old.mark;
            ready = old.ready;
            protects = old.protects;
            round = old.round;
            warned = old.warned;
            foreign = old.foreign;
            unsure = old.unsure;
            naming = old.naming;
            waits = old.waits;
            formerVoters = old.formerVoters;
            findings = old.findings;
            written = old.written;
        }

        SyncMemory done() {
            return new SyncMemory(known, names, since, mark, ready, protects, round, warned, foreign, unsure, naming,
                    waits, formerVoters, findings, written);
        }
    }

    /**
     * The names under which members stream.
     *
     * @param token  what private names are made of; empty while members have their plain ones
     * @param misled somebody who is no member may have confirmed commits that the sync key says members have
     * @param shared members whose plain name somebody else has as well
     * @param taken  when somebody else was last seen with a name of a member, or could have been before this one looked
     */
    public record Naming(Optional<String> token, boolean misled, Set<MemberName> shared, Optional<Tick> taken) {

        static final Naming PLAIN = new Naming(Optional.empty(), false, Set.of(), Optional.empty());

        public Naming {
            shared = Set.copyOf(shared);
        }
    }

    /**
     * Attempts to get enough votes under one lock.
     *
     * @param epoch of the lock
     * @param tries how often the voters were asked
     * @param votes how many members have voted
     * @param since when that number was first seen; empty before the first try
     */
    public record Round(Revision epoch, int tries, @Internal int votes, @Internal Optional<Tick> since) {

        static final Round NONE = new Round(Revision.ABSENT, 0);

        @Internal
        public Round {
        }

        /** A round without votes. */
        public Round(Revision epoch, int tries) {
            this(epoch, tries, 0, Optional.empty());
        }

        /** Returns the round of a lock with one more try, which begins with so many votes. */
        Round next(Revision lock, int count, Tick now) {
            Round last = epoch.equals(lock) ? this : NONE;
            return new Round(lock, last.tries + 1, count, count > last.votes ? Optional.of(now)
                    : last.since.or(() -> Optional.of(now)));
        }
    }
}
