package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.BackupSamples;
import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.OldRepository;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.Versioned;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.store.StoreError;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** A change of the backup key outlasts an outage of the store, but not a lock that is lost. */
class BackupKeyTest {

    private static final ClusterView VIEW = new ClusterView(new Revision(1), Optional.empty(), Optional.empty(), new TreeMap<>(), DynamicConfig.ABSENT,
            Optional.empty(), TimelineHistory.ABSENT, ClusterStatus.EMPTY, Optional.empty(), Map.of());

    private BackupState stored = BackupState.EMPTY;
    private int reads;
    private int writes;

    private void update(int failedReads, IntFunction<WriteResult> results) {
        Dcs dcs = (Dcs) Proxy.newProxyInstance(Dcs.class.getClassLoader(), new Class<?>[] {Dcs.class}, (proxy, method, arguments) ->
                method.getName().equals("view") ? Optional.of(VIEW).filter(view -> ++reads > failedReads) : results.apply(++writes));
        new BackupKey(dcs, Optional::empty, Duration.ZERO).update(Optional.empty(), state -> state.asking("r1", BackupState.Kind.FULL));
    }

    @Test
    void aRefusedCatalogLeavesNoOutdatedOneAndItsRequestIsAnswered() {
        BackupKey key = new BackupKey(storeOf(2), Optional::empty, Duration.ZERO);
        key.update(Optional.empty(), state -> listed(state, 2).asking("r1", BackupState.Kind.LIST));
        key.update(Optional.empty(), state -> listed(state, 3).answering(List.of("r1"),
                BackupSamples.passed("a", Instant.EPOCH).orElseThrow()));
        assertEquals(Optional.empty(), stored.catalog());
        assertEquals(List.of(), stored.open(BackupState.Kind.LIST));
        key.update(Optional.empty(), state -> listed(state, 3));
        assertEquals(2, writes);
        assertEquals(Optional.of("etcdserver: request is too large"), key.refusal(key.read().orElseThrow()));
        new BackupKey(storeOf(2), Optional::empty, Duration.ZERO).update(Optional.empty(), state -> listed(state, 1));
        assertEquals(Optional.empty(), key.refusal(key.read().orElseThrow()));
    }

    private static BackupState listed(BackupState state, int backups) {
        return state.with(next -> next.catalog = Optional.of(OldRepository.catalog(backups, 1)));
    }

    private Dcs storeOf(int mostBackups) {
        ClusterKeys keys = ClusterKeys.of("/service", "main");
        InvocationHandler store = (proxy, method, arguments) -> {
            if (method.getName().equals("view")) {
                Revision revision = new Revision(writes + 1L);
                return Optional.of(ClusterDocuments.view(keys, revision,
                        List.of(new StoredKey(keys.backup(), Versioned.text(stored), revision, LeaseId.NONE))));
            }
            BackupState next = (BackupState) arguments[0];
            if (next.catalog().filter(catalog -> catalog.backups().size() > mostBackups).isPresent()) {
                return new WriteResult.Rejected(StoreError.REQUEST_TOO_LARGE.text());
            }
            stored = next;
            return new WriteResult.Applied(new Revision(++writes + 1L));
        };
        return (Dcs) Proxy.newProxyInstance(Dcs.class.getClassLoader(), new Class<?>[] {Dcs.class}, store);
    }

    @Test
    void aStoreThatDoesNotAnswerIsAwaited() {
        update(50, write -> write <= 50 ? new WriteResult.Unknown("no answer") : new WriteResult.Applied(new Revision(2)));
        assertEquals(51, writes);
    }

    @Test
    void aWriteThatIsAlwaysRejectedIsGivenUp() {
        update(0, write -> new WriteResult.Rejected("the lock is lost"));
        assertEquals(10, writes);
    }
}
