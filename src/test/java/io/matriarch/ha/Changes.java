package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.LEASE;
import static io.matriarch.ha.Situation.NOW;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.TimelineHistory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Single changes of a {@link Situation}, for tests that switch one condition at a time. */
final class Changes {

    static final SyncSettings PRIORITY = new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1);
    static final SyncSettings STRICT = new SyncSettings(SyncSettings.Mode.PRIORITY, true, 1, -1);
    static final SyncSettings QUORUM = new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1);
    static final String OTHER_SYSTEM = "7000000000000000002";

    private Changes() {
    }

    static Facts facts(Situation situation) {
        return Recollection.of(situation.seen());
    }

    static Tick ago(int seconds) {
        return NOW.plus(Duration.ofSeconds(-seconds));
    }

    static Situation with(Situation situation, Consumer<Situation> change) {
        change.accept(situation);
        return situation;
    }

    static Situation remembering(Situation situation, Consumer<HaMemory.Draft> change) {
        situation.memory = situation.memory.with(change);
        return situation;
    }

    static Situation configured(Situation situation, Consumer<HaSettings.Draft> change) {
        situation.settings = situation.settings.with(change);
        return situation;
    }

    static Situation publishing(Situation situation, MemberName name, Map<String, Object> fields) {
        MemberRecord r = situation.members.get(name).record();
        situation.members.put(name, new Member(name, new Revision(4), new MemberRecord(r.connUrl(), r.apiUrl(),
                r.state(), r.role(), r.version(), r.xlogLocation(), r.receiveLsn(), r.replayLsn(),
                r.replicationState(), r.timeline(), r.pause(), r.tags(), fields)));
        return situation;
    }

    /** The cluster has left timeline 1 at this position. */
    static Situation forkedAt(Situation situation, long position) {
        situation.history = new TimelineHistory(true,
                List.of(new TimelineHistory.Entry(1, new Lsn(position), "", Optional.empty(), Optional.empty())));
        return situation;
    }

    static Situation publishedAt(Situation situation, long position) {
        situation.optime = new Lsn(position);
        return situation;
    }

    /** The lock of a has an epoch that the view, of revision 10, does not show yet. */
    static Situation withLaterLock(Situation situation) {
        situation.lock = new LockHold(Optional.of(new LeaderLock(A, LEASE, new Revision(11))),
                Optional.of(NOW.plus(Duration.ofSeconds(2))));
        return situation;
    }

    static Situation promisedTo(Situation situation, Optional<MemberName> leader) {
        situation.intent = situation.intent.withPromise(Optional.of(new OperatorIntent.Promise(leader)));
        return situation;
    }

    /** A primary whose WAL ends at 6100, after a shutdown checkpoint at 6000. */
    static PostgresStatus shutDown() {
        return Situation.stopped(PostgresRole.PRIMARY, "shut down", false).with(facts -> facts.walEnd = new Lsn(6100));
    }

    static PeerReport notRunning(PeerReport report) {
        return new PeerReport(report.receivedAt(), false, report.role(), report.position(), report.timeline(), false,
                report.tags());
    }
}
