package io.matriarch.simulation;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.store.Applied;
import io.matriarch.store.Bytes;
import io.matriarch.store.RangeRequest;
import io.matriarch.store.Result;
import java.util.Optional;

/** What the cluster's keys say and have said, read from the committed log itself and from nobody's belief. */
final class KeyHistory {

    private static final long PAUSE_ENDS = 30 * Options.SECOND;

    private final World world;
    private Optional<Branch.Point> published = Optional.empty();
    private boolean syncKnown;
    private long syncSince;
    private boolean paused;
    private long pausedUntil = Long.MIN_VALUE / 2;

    KeyHistory(World world) {
        this.world = world;
    }

    void committed(Applied applied) {
        if (changes(applied, World.KEYS.status())) {
            notePublished();
        }
        if (changes(applied, World.KEYS.config())) {
            notePause();
        }
        if (changes(applied, World.KEYS.sync())) {
            noteSync();
        }
        if (changes(applied, World.KEYS.operation())) {
            world.restores().written(view().operation().value());
        }
        if (changes(applied, World.KEYS.currentOperation())) {
            world.upgrades().written(UpgradeOperation.in(view()));
        }
    }

    private static boolean changes(Applied applied, String key) {
        return applied.events().stream().anyMatch(event -> event.kv().key().utf8().equals(key));
    }

    private void notePublished() {
        Optional<PgServer> server = world.locks().current().flatMap(g -> world.byName().get(g.holder().value()).server());
        Optional<Branch> branch = server.map(PgServer::branch);
        long position = view().status().confirmed().orElse(view().status().optime()).value();
        branch.ifPresent(b -> published = Optional.of(new Branch.Point(b, position)));
        if (!view().status().optime().isKnown()) {
            published = Optional.empty(); // somebody has overwritten it
        }
    }

    private void notePause() {
        boolean now = view().isPaused();
        if (paused && !now) {
            pausedUntil = world.now() + PAUSE_ENDS;
        }
        paused = now;
    }

    /** A key that somebody overwrites changes nothing in what commits wait for. */
    private void noteSync() {
        Optional<SyncState> key = view().sync();
        if (key.filter(SyncState::isReadable).isPresent() && !syncKnown) {
            syncSince = view().leader().map(lock -> lock.epoch().value()).orElse(0L);
        }
        syncKnown = key.filter(state -> state.isReadable() || syncKnown).isPresent();
    }

    /** The status key describes the restored data, which is not in the holder's data directory yet. */
    void restored(ServerData data) {
        published = Optional.of(new Branch.Point(data.branch(), view().status().optime().value()));
    }

    /** Every key is gone, and with them what was published. */
    void lost() {
        published = Optional.empty();
    }

    /** The committed state of the cluster's keys. */
    ClusterView view() {
        Result.RangeResult range = (Result.RangeResult) world.raft().newest().range(
                RangeRequest.prefix(Bytes.of(World.KEYS.prefix())));
        return ClusterDocuments.view(World.KEYS, new Revision(range.revision()), range.kvs().stream()
                .map(kv -> new StoredKey(kv.key().utf8(), kv.value().utf8(), new Revision(kv.modRevision()),
                        new LeaseId(kv.lease()))).toList());
    }

    /** The last position a holder of the lock published, on the timeline it was on. */
    Optional<Branch.Point> published() {
        return published;
    }

    /** Whether commits wait for replicas and the store knows for which. */
    boolean isSynchronous() {
        return syncKnown;
    }

    /** The same for what one member acknowledges: who led before the store knew of any synchronous replica did so alone. */
    boolean isSynchronous(Host host) {
        return syncKnown && world.locks().epochOf(host.name()) >= syncSince;
    }

    /** Whether management is paused, or was until a moment ago. */
    boolean isPaused() {
        return paused || world.now() < pausedUntil;
    }
}
