package io.matriarch.etcd;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ForeignAnswer;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.fuzz.Noise;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another real etcd answers at an address of the store. */
@Needs({Program.ETCD, Program.ETCDCTL})
class ForeignEtcdIT {

    private static final ClusterKeys KEYS = ClusterKeys.of("/service", "s");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    @TempDir
    Path root;
    private RealEtcd etcd;
    private EtcdStore store;
    private List<HostPort> hosts;

    @BeforeEach
    void pin() throws Exception {
        etcd = RealEtcd.start(root, 1);
        etcd.etcdctl("put", KEYS.initialize(), "77");
        Files.createFile(Files.createDirectory(root.resolve("data")).resolve("PG_VERSION"));
        hosts = etcd.addresses();
        store = connect();
        awaitPin();
        Noise.await("the etcd is marked",
                () -> !assertDoesNotThrow(() -> etcd.etcdctl("get", KEYS.prefix() + "initialized-in")).isEmpty());
    }

    private void awaitPin() throws Exception {
        Noise.await("the pin is stored", () -> new StoreDcs(store, KEYS).view(Duration.ZERO, PATIENCE).isPresent()
                && Files.exists(root.resolve("data.etcd")));
    }

    private void restartWith(HostPort... addresses) throws IOException {
        store.close();
        Files.delete(root.resolve("data.etcd"));
        hosts = List.of(addresses);
        store = connect();
    }

    @AfterEach
    void stop() throws InterruptedException {
        store.close();
        etcd.close();
        for (Thread writer : Thread.getAllStackTraces().keySet()) {
            if (writer.getName().equals("etcd-pin")) {
                writer.join(); // before the directory is removed
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"get /empty", "put /service/s/initialize 77", "put /service/other/initialize 78"})
    void aForeignEtcdIsRefusedAlsoAfterARestartUntilTheFileIsRemoved(String content) throws Exception {
        etcd.replace("foreign", Optional.empty());
        etcd.etcdctl(content.split(" ", -1));
        String before = etcd.etcdctl("get", "--prefix", KEYS.prefix());
        assertFalse(locks(store, ATTEMPT));
        store.close();
        store = connect();
        assertFalse(locks(store, ATTEMPT));
        assertEquals(before, etcd.etcdctl("get", "--prefix", KEYS.prefix()));
        assertEquals(List.of("http://" + etcd.address(0)),
                store.foreignAnswers().stream().map(ForeignAnswer::address).toList());
        Files.delete(root.resolve("data.etcd"));
        assertTrue(locks(store, PATIENCE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneOfThreeAddressesDoesNotMakeAnEtcdTheStore(boolean pinned, @TempDir Path elsewhere) throws Exception {
        try (RealEtcd ours = RealEtcd.start(elsewhere, 2)) {
            ours.etcdctl("put", KEYS.initialize(), "77");
            etcd.kill(0);
            restartWith(etcd.address(0), ours.address(0), ours.address(1));
            if (pinned) {
                awaitPin();
            }
            ours.kill(1);
            etcd.restart(0);
            etcd.awaitReady();
            assertFalse(locks(store, ATTEMPT.multipliedBy(2)));
            store.gateway().endpoints().failed(URI.create("http://" + ours.address(0)));
            assertFalse(locks(store, ATTEMPT));
            ours.restart(1);
            ours.awaitReady();
            assertTrue(new StoreDcs(store, KEYS).view(Duration.ZERO, PATIENCE).isPresent());
            assertEquals("", etcd.etcdctl("get", KEYS.leader()));
        }
    }

    @Test
    void removingTheFileAdmitsNoEtcdAtAMinorityOfTheAddresses(@TempDir Path elsewhere) throws Exception {
        try (RealEtcd ours = RealEtcd.start(elsewhere, 1)) {
            ours.etcdctl("put", KEYS.initialize(), "77");
            restartWith(etcd.address(0), ours.address(0), new HostPort("localhost", ours.address(0).port()));
            awaitPin();
        }
        Files.delete(root.resolve("data.etcd"));
        assertFalse(locks(store, ATTEMPT.multipliedBy(3)));
        assertEquals("", etcd.etcdctl("get", KEYS.leader()));
    }

    @Test
    void aRebuiltEtcdAtAllAddressesIsUsedThoughAnotherClusterWasFaster() throws Exception {
        restartWith(etcd.address(0), new HostPort("localhost", etcd.address(0).port()));
        awaitPin();
        etcd.replace("next", Optional.empty());
        etcd.etcdctl("put", "/service/other/initialize", "78");
        assertTrue(new StoreDcs(store, KEYS).view(Duration.ZERO, PATIENCE).isPresent());
    }

    @Test
    void anAddressThatHasJustShownItsIdIsNotAskedBeforeAWrite() throws Exception {
        AtomicLong now = new AtomicLong();
        Gateway gateway = store.gateway();
        URI address = gateway.endpoints().current();
        ClusterPin pin = new ClusterPin(gateway.endpoints(), new EtcdSurvey(gateway, KEYS), Optional.empty(), now::get);
        assertEquals(Optional.empty(), pin.obstacle(address, "/v3/kv/txn", PATIENCE).join());
        etcd.replace("next", Optional.empty());
        assertEquals(Optional.empty(), pin.obstacle(address, "/v3/kv/txn", PATIENCE).join());
        now.set(ATTEMPT.toNanos());
        assertTrue(pin.obstacle(address, "/v3/kv/txn", PATIENCE).join().isPresent());
    }

    @Test
    void aRestoredEtcdIsUsed() throws Exception {
        Path snapshot = root.resolve("snapshot");
        etcd.etcdctl("snapshot", "save", snapshot.toString());
        etcd.replace("next", Optional.of(snapshot));
        assertTrue(new StoreDcs(store, KEYS).view(Duration.ZERO, PATIENCE).isPresent());
        assertTrue(locks(store, PATIENCE));
        assertEquals(List.of(), store.foreignAnswers());
    }

    @Test
    void theOriginThatMetricsNameOutlastsARestoreOfTheEtcd() throws Exception {
        String origin = store.origin().orElseThrow();
        Path snapshot = root.resolve("snapshot");
        etcd.etcdctl("snapshot", "save", snapshot.toString());
        etcd.replace("next", Optional.of(snapshot));
        restartWith(etcd.address(0));
        awaitPin();
        assertEquals(Optional.of(origin), store.origin());
    }

    @Test
    void aCommandChoosesTheEtcdThatHasTheCluster(@TempDir Path elsewhere) throws Exception {
        try (RealEtcd other = RealEtcd.start(elsewhere, 1);
             EtcdStore command = EtcdStore.connect(new EtcdConfig("etcd3", List.of(other.address(0), etcd.address(0))),
                     KEYS, Optional.empty())) {
            command.gateway().endpoints().failed(URI.create("http://" + etcd.address(0)));
            assertTrue(locks(command, PATIENCE));
            assertEquals("", other.etcdctl("get", "--prefix", KEYS.prefix()));
        }
    }

    private EtcdStore connect() throws IOException {
        return EtcdStore.connect(new EtcdConfig("etcd3", hosts), KEYS, Optional.of(root.resolve("data")));
    }

    private static boolean locks(EtcdStore through, Duration timeout) {
        return new StoreDcs(through, KEYS).acquireLock(new MemberName("a"), new LeaseId(1), PATIENCE, timeout)
                .isApplied();
    }
}
