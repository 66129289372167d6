package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupInventory;
import io.matriarch.cluster.BackupSamples;
import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.config.BackupSettings;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.postgres.Backups;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRunTest {

    private static final BackupCatalog CATALOG = new BackupCatalog("42", BackupSamples.SEGMENT,
            List.of(BackupSamples.backup(1, 1, Instant.EPOCH)), List.of(), List.of(),
            Optional.of(new BackupInventory(true, List.of(), Map.of(), Map.of(), List.of())));

    @ParameterizedTest
    @CsvSource({"self, true", "successor, false"})
    void onlyTheLeaderExpiresBackups(String leaderAfterwards, boolean expires) throws Backups.Failure {
        Dcs dcs = mock(Dcs.class, method -> method.equals("view")
                ? Optional.of(view(leaderAfterwards)) : new WriteResult.Applied(new Revision(3)));
        List<String> calls = new ArrayList<>();
        Backups backups = mock(Backups.class, method -> {
            calls.add(method);
            return Optional.of(CATALOG);
        });
        ClusterView before = view("self");
        BackupRun run = new BackupRun(backups, BackupSettings.of(before.config().document()).orElseThrow(),
                new BackupKey(dcs, Optional::empty, Duration.ZERO), before.leader(), () -> Instant.EPOCH);

        run.take(before, CATALOG, true, activity -> { });

        assertEquals(expires, calls.contains("expire"));
    }

    private static ClusterView view(String leader) {
        ClusterKeys keys = ClusterKeys.of("/service", "main");
        String config = "{\"backup\": {\"repository\": {\"path\": \"/mnt/backup\"}}}";
        return ClusterDocuments.view(keys, new Revision(2), List.of(
                new StoredKey(keys.config(), config, new Revision(1), new LeaseId(0)),
                new StoredKey(keys.leader(), leader, new Revision(2), new LeaseId(7))));
    }

    private static <T> T mock(Class<T> type, Function<String, Object> answerByMethod) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
                (proxy, method, arguments) -> answerByMethod.apply(method.getName())));
    }
}
