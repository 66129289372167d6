package io.matriarch.dcs;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.Hold;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.Versioned;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command.DeleteRange;
import io.matriarch.store.Command.LeaseGrant;
import io.matriarch.store.Command.LeaseRevoke;
import io.matriarch.store.Command.Put;
import io.matriarch.store.Command.Txn;
import io.matriarch.store.Compare;
import io.matriarch.store.Op;
import io.matriarch.store.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The intents of a member as transactions. Each compares what it rests on; whatever the lock permits compares the
 * lease of the leader key and its revision, so that it does nothing once the lock has changed hands.
 */
final class ClusterWrites {

    private final ClusterKeys keys;

    ClusterWrites(ClusterKeys keys) {
        this.keys = keys;
    }

    /** The failure branch reads the leader key, so that a repetition can find that it was successful before. */
    Txn acquire(MemberName me, LeaseId lease, Duration duration, Optional<Revision> sync) {
        List<Compare> compares = new ArrayList<>();
        compares.add(Compare.absent(leader()));
        sync.ifPresent(revision -> compares.add(Compare.modified(Bytes.of(keys.sync()), revision.value())));
        return new Txn(compares,
                List.of(grant(lease, duration), put(leader(), me.value(), lease)), List.of(read(leader())));
    }

    /** The status comes before the deletion, so that whoever sees the lock free sees the final position. */
    Txn release(LeaderLock mine, Optional<ClusterStatus> finalStatus) {
        List<Op> ops = new ArrayList<>();
        finalStatus.ifPresent(status -> ops.add(put(keys.status(), ClusterDocuments.status(status))));
        // Ending the lease does it as well, but an external store ends leases after the transaction.
        ops.add(delete(leader()));
        ops.add(revoke(mine.lease()));
        return new Txn(held(mine), ops, List.of());
    }

    Txn handOver(LeaderLock mine, MemberName to, LeaseId itsLease, Duration itsDuration, ClusterStatus finalStatus) {
        return new Txn(held(mine), List.of(grant(itsLease, itsDuration), put(leader(), to.value(), itsLease),
                put(keys.status(), ClusterDocuments.status(finalStatus)), clearFailoverIfAsked(),
                revoke(mine.lease())), List.of());
    }

    Txn handOver(LeaderLock mine, MemberName to, LeaseId itsLease, Duration itsDuration, Dcs.Bequest bequest) {
        Txn plain = handOver(mine, to, itsLease, itsDuration, bequest.finalStatus());
        List<Op> ops = new ArrayList<>(plain.success());
        ops.add(put(keys.sync(), ClusterDocuments.sync(bequest.sync())));
        return new Txn(heldAnd(mine, keys.sync(), bequest.expected()), ops, List.of());
    }

    /** As with an acquisition, a repetition can find that it was successful before. */
    Txn changeLease(LeaderLock mine, LeaseId next, Duration duration) {
        return new Txn(held(mine), List.of(grant(next, duration), put(leader(), mine.holder().value(), next), revoke(mine.lease())),
                List.of(read(leader())));
    }

    private Op clearFailoverIfAsked() {
        Bytes failover = Bytes.of(keys.failover());
        Compare asked = new Compare(failover, Bytes.EMPTY, Compare.Target.VALUE, Compare.Result.NOT_EQUAL, 0,
                Bytes.of(ClusterDocuments.NO_FAILOVER));
        return new Op.TxnOp(new Txn(List.of(asked),
                List.of(put(keys.failover(), ClusterDocuments.NO_FAILOVER)), List.of()));
    }

    Txn publish(MemberName me, MemberRecord record, LeaseId session, Duration ttl) {
        return new Txn(List.of(), List.of(grant(session, ttl),
                put(Bytes.of(keys.member(me)), ClusterDocuments.member(record), session)), List.of());
    }

    Txn claimInitialize(LeaseId session) {
        Bytes key = Bytes.of(keys.initialize());
        return new Txn(List.of(Compare.absent(key)), List.of(put(key, "", session)), List.of(read(key)));
    }

    Txn writeInitialize(String systemIdentifier, boolean ifAbsent) {
        Bytes key = Bytes.of(keys.initialize());
        return new Txn(ifAbsent ? List.of(Compare.absent(key)) : List.of(),
                List.of(put(keys.initialize(), systemIdentifier)), List.of(read(key)));
    }

    /** @param session the lease of the claim, when it is known who made it */
    Txn withdrawInitialize(Optional<LeaseId> session) {
        Bytes key = Bytes.of(keys.initialize());
        List<Compare> compares = new ArrayList<>();
        compares.add(new Compare(key, Bytes.EMPTY, Compare.Target.VALUE, Compare.Result.EQUAL, 0, Bytes.EMPTY));
        session.ifPresent(lease -> compares.add(Compare.onLease(key, lease.value())));
        return new Txn(compares, List.of(delete(key)), List.of());
    }

    /** A write that the holder of the lock alone may do. */
    Txn asHolder(LeaderLock mine, String key, String value) {
        return new Txn(held(mine), List.of(put(key, value)), List.of());
    }

    /** The same, when the key is still at a revision. */
    Txn asHolder(LeaderLock mine, String key, String value, Revision expected) {
        return new Txn(heldAnd(mine, key, expected), List.of(put(key, value)), List.of());
    }

    Txn deleteAsHolder(LeaderLock mine, String key, Revision expected) {
        return new Txn(heldAnd(mine, key, expected), List.of(delete(Bytes.of(key))), List.of());
    }

    Txn hold(LeaderLock mine, Revision since, LeaseId lease, Duration duration) {
        return new Txn(held(mine), List.of(grant(lease, duration),
                put(Bytes.of(keys.hold()), ClusterDocuments.hold(new Hold(mine.epoch(), since)), lease)), List.of());
    }

    Txn deleteHold(LeaderLock mine) {
        return new Txn(held(mine), List.of(delete(Bytes.of(keys.hold()))), List.of());
    }

    Txn replace(String key, String value, Optional<Revision> expected) {
        return new Txn(expected.map(revision -> List.of(Compare.modified(Bytes.of(key), revision.value())))
                .orElse(List.of()), List.of(put(key, value)), List.of());
    }

    Txn record(String key, Record value, Revision expected, Optional<LeaderLock> mine) {
        return record(key, Versioned.text(value), expected, mine);
    }

    Txn record(String key, String text, Revision expected, Optional<LeaderLock> mine) {
        return mine.map(lock -> asHolder(lock, key, text, expected)).orElseGet(() -> replace(key, text, Optional.of(expected)));
    }

    Txn siteChange(SiteChange.Write write, Optional<LeaderLock> mine) {
        Txn record = record(keys.siteChange(), write.change(), write.expected(), mine);
        List<Compare> compares = new ArrayList<>(record.compares());
        compares.add(Compare.modified(Bytes.of(keys.config()), write.expectedConfig().value()));
        List<Op> ops = new ArrayList<>(record.success());
        write.config().ifPresent(document -> ops.add(put(keys.config(), ClusterDocuments.config(document))));
        return new Txn(compares, ops, List.of());
    }

    Txn commitRestore(Dcs.RestoreCommit commit, LeaseId lease, Duration duration) {
        RestoreOperation operation = commit.operation();
        RestoreOperation.Floor floor = operation.floor().orElseThrow();
        MemberName leader = operation.order().member();
        NewData data = new NewData(leader, commit.status(), commit.history(), TimelineGrants.of(floor.systemIdentifier(), floor.timeline(), leader), commit.sync());
        return commitCutover(keys.operation(), operation, commit.expected(), data, lease, duration);
    }

    Txn commitUpgrade(Dcs.UpgradeCommit commit, LeaseId lease, Duration duration) {
        NewData data = new NewData(commit.leader(), commit.status(), new TimelineHistory(true, List.of()), commit.timelines(), commit.sync());
        return commitCutover(keys.currentOperation(), commit.upgrade(), commit.expected(), data, lease, duration);
    }

    /** What the keys say after a cutover. */
    private record NewData(MemberName leader, ClusterStatus status, TimelineHistory history, TimelineGrants timelines, Optional<SyncState> sync) {
    }

    private Txn commitCutover(String key, Record operation, Revision expected, NewData data, LeaseId lease, Duration duration) {
        return new Txn(List.of(Compare.absent(leader()), Compare.modified(Bytes.of(key), expected.value())),
                List.of(grant(lease, duration), put(leader(), data.leader.value(), lease), put(key, Versioned.text(operation)),
                        put(keys.initialize(), data.timelines.systemIdentifier()), put(keys.status(), ClusterDocuments.status(data.status)),
                        put(keys.history(), ClusterDocuments.history(data.history)), clearFailoverIfAsked(), put(keys.timeline(), Versioned.text(data.timelines)),
                        data.sync.map(sync -> put(keys.sync(), ClusterDocuments.sync(sync))).orElseGet(() -> delete(Bytes.of(keys.sync())))),
                List.of(read(leader())));
    }

    /** The keys that an undone adoption may have left go, since they describe another state of the server. */
    Txn register(TimelineGrants timeline, ClusterStatus status, Map<String, Object> config) {
        return new Txn(List.of(Compare.absent(leader())),
                List.of(put(keys.initialize(), timeline.systemIdentifier()), put(keys.config(), ClusterDocuments.config(config)),
                        put(keys.status(), ClusterDocuments.status(status)), put(keys.timeline(), Versioned.text(timeline)),
                        delete(Bytes.of(keys.history())), delete(Bytes.of(keys.sync())), clearFailoverIfAsked()),
                List.of());
    }

    /** Everything below the prefix of the cluster goes. */
    Txn removeAll() {
        Bytes prefix = Bytes.of(keys.prefix());
        return new Txn(List.of(), List.of(new Op.DeleteOp(new DeleteRange(prefix, prefix.prefixEnd(), false))), List.of());
    }

    /** All goes but the member keys: by those a member without data knows that others have some. */
    Txn forget(String former, Optional<String> present, Map<String, Object> config) {
        Compare same = new Compare(Bytes.of(keys.initialize()), Bytes.EMPTY, Compare.Target.VALUE, Compare.Result.EQUAL, 0, Bytes.of(former));
        List<Op> ops = new ArrayList<>();
        for (String key : List.of(keys.failover(), keys.history(), keys.status(), keys.optimeLeader(), keys.sync(), keys.failsafe(),
                keys.backup(), keys.operation(), keys.currentOperation(), keys.siteChange(), keys.timeline(),
                keys.logicalSlots())) {
            ops.add(delete(Bytes.of(key)));
        }
        ops.add(config.isEmpty() ? delete(Bytes.of(keys.config()))
                : put(keys.config(), ClusterDocuments.config(config)));
        ops.add(present.map(identifier -> put(keys.initialize(), identifier)).orElseGet(() -> delete(Bytes.of(keys.initialize()))));
        return new Txn(List.of(Compare.absent(leader()), same), ops, List.of(read(Bytes.of(keys.initialize()))));
    }

    private Bytes leader() {
        return Bytes.of(keys.leader());
    }

    private List<Compare> held(LeaderLock mine) {
        return List.of(Compare.onLease(leader(), mine.lease().value()),
                Compare.modified(leader(), mine.epoch().value()));
    }

    private List<Compare> heldAnd(LeaderLock mine, String key, Revision expected) {
        List<Compare> compares = new ArrayList<>(held(mine));
        compares.add(Compare.modified(Bytes.of(key), expected.value()));
        return compares;
    }

    private static Op grant(LeaseId lease, Duration duration) {
        return new Op.GrantOp(new LeaseGrant(lease.value(), duration.toMillis()));
    }

    private static Op revoke(LeaseId lease) {
        return new Op.RevokeOp(new LeaseRevoke(lease.value()));
    }

    private static Op put(Bytes key, String value, LeaseId lease) {
        return new Op.PutOp(new Put(key, Bytes.of(value), lease.value(), false));
    }

    private static Op put(String key, String value) {
        return put(Bytes.of(key), value, LeaseId.NONE);
    }

    private static Op delete(Bytes key) {
        return new Op.DeleteOp(new DeleteRange(key, Bytes.EMPTY, false));
    }

    private static Op read(Bytes key) {
        return new Op.RangeOp(RangeRequest.of(key, Bytes.EMPTY));
    }
}
