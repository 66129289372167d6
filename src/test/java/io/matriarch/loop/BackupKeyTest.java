package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** A change of the backup key outlasts an outage of the store, but not a lock that is lost. */
class BackupKeyTest {

    private static final ClusterView VIEW = new ClusterView(new Revision(1), Optional.empty(), Optional.empty(), new TreeMap<>(), DynamicConfig.ABSENT,
            Optional.empty(), TimelineHistory.ABSENT, ClusterStatus.EMPTY, Optional.empty(), Map.of());

    private int reads;
    private int writes;

    private void update(int failedReads, IntFunction<WriteResult> results) {
        Dcs dcs = (Dcs) Proxy.newProxyInstance(Dcs.class.getClassLoader(), new Class<?>[] {Dcs.class}, (proxy, method, arguments) ->
                method.getName().equals("view") ? Optional.of(VIEW).filter(view -> ++reads > failedReads) : results.apply(++writes));
        new BackupKey(dcs, Optional::empty, Duration.ZERO).update(Optional.empty(), state -> state.asking("r1", BackupState.Kind.FULL));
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
