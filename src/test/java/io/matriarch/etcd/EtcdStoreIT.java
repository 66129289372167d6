package io.matriarch.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.Secret;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.fuzz.Noise;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.store.Bytes;
import io.matriarch.store.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What goes wrong with a real etcd cluster. */
@Needs({Program.ETCD, Program.ETCDCTL})
class EtcdStoreIT {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration ATTEMPT = Duration.ofMillis(1500);
    private static final Duration LEASE = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private RealEtcd etcd;

    @BeforeEach
    void start() throws Exception {
        etcd = RealEtcd.start(root, 3);
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    private static void write(StoreDcs dcs, int value) throws InterruptedException {
        Noise.await("a write comes through", () -> dcs.writeConfig(Map.of("x", value), Optional.empty(), ATTEMPT).isApplied());
    }

    private static Object written(StoreDcs dcs) {
        return dcs.view(Duration.ZERO, PATIENCE).map(view -> view.config().document().get("x")).orElse(null);
    }

    /** Only one address is configured; the others are found. Each member in turn is killed or frozen, under a lock and a watch. */
    @Test
    void membersOfEtcdFailOneAfterTheOther() throws Exception {
        MemberName me = new MemberName("a");
        Set<Long> seen = new ConcurrentSkipListSet<>();
        try (EtcdStore store = EtcdStore.connect(new EtcdConfig("etcd3", List.of(etcd.address(0))));
             StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("/service", "s"));
             ReplicatedStore.Watch watch = store.watch(Bytes.of("/service/s/config"), Bytes.EMPTY, 0, new Listening(seen, new AtomicLong()))) {
            write(dcs, 0);
            Noise.await("the watch has begun", () -> {
                dcs.writeConfig(Map.of("x", 0), Optional.empty(), PATIENCE);
                return !seen.isEmpty();
            });
            LeaseId lease = new LeaseId(4711);
            WriteResult acquired = dcs.acquireLock(me, lease, LEASE, PATIENCE);
            LeaderLock lock = new LeaderLock(me, lease, assertInstanceOf(WriteResult.Applied.class, acquired).revision());
            for (int which = 0; which < 3; which++) {
                if (which == 1) {
                    etcd.signal(which, "STOP");
                } else {
                    etcd.kill(which);
                }
                int value = which + 1;
                write(dcs, value);
                assertEquals(value, written(dcs));
                long revision = dcs.view(Duration.ZERO, PATIENCE).orElseThrow().config().modified().value();
                Noise.await("the watch goes on", () -> seen.contains(revision));
                Noise.await("the lock is renewed", () -> dcs.renewLock(lease, Lsn.ZERO, LEASE, ATTEMPT).join().isApplied());
                assertEquals(Optional.of(lock), dcs.view(Duration.ZERO, PATIENCE).flatMap(ClusterView::leader));
                if (which == 1) {
                    etcd.signal(which, "CONT");
                } else {
                    etcd.restart(which);
                }
                etcd.awaitReady();
            }
        }
    }

    @Test
    void withoutAQuorumNothingIsKnownAndNothingIsProven() throws Exception {
        MemberName me = new MemberName("a");
        try (EtcdStore store = EtcdStore.connect(new EtcdConfig("etcd3", etcd.addresses()));
             StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("/service", "s"))) {
            LeaseId lease = new LeaseId(4711);
            assertTrue(dcs.acquireLock(me, lease, LEASE, PATIENCE).isApplied());
            etcd.kill(0);
            etcd.kill(1);
            Duration brief = Duration.ofSeconds(1);
            Noise.await("the last member has noticed", () -> !dcs.renewLock(lease, Lsn.ZERO, LEASE, brief).join().isApplied());
            assertInstanceOf(WriteResult.Unknown.class, dcs.renewLock(lease, Lsn.ZERO, LEASE, brief).join());
            assertInstanceOf(WriteResult.Unknown.class, dcs.writeConfig(Map.of(), Optional.empty(), brief));
            assertEquals(Optional.empty(), dcs.view(Duration.ZERO, brief));
        }
    }

    @Test
    void theLockGoesToALeaseOfAnotherDuration() throws Exception {
        MemberName me = new MemberName("a");
        Duration shorter = Duration.ofSeconds(20);
        try (EtcdStore store = EtcdStore.connect(new EtcdConfig("etcd3", etcd.addresses()));
             StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("/service", "s"))) {
            LeaseId lease = new LeaseId(4711);
            LeaderLock lock = new LeaderLock(me, lease, assertInstanceOf(WriteResult.Applied.class, dcs.acquireLock(me, lease, LEASE, PATIENCE)).revision());
            assertTrue(dcs.renewLock(lease, Lsn.ZERO, LEASE.minusMillis(200), PATIENCE).join().isApplied());
            assertFalse(dcs.lastsOtherwise(lease, LEASE));
            assertTrue(dcs.renewLock(lease, Lsn.ZERO, shorter, PATIENCE).join().isApplied());
            assertTrue(dcs.lastsOtherwise(lease, shorter));

            LeaseId next = new LeaseId(4712);
            WriteResult changed = dcs.changeLease(lock, next, shorter, PATIENCE);
            assertEquals(changed, dcs.changeLease(lock, next, shorter, PATIENCE), "a repetition finds it done");
            LeaderLock now = new LeaderLock(me, next, assertInstanceOf(WriteResult.Applied.class, changed).revision());
            assertEquals(Optional.of(now), dcs.lock(PATIENCE));
            assertTrue(dcs.renewLock(next, Lsn.ZERO, shorter, PATIENCE).join().isApplied());
            assertFalse(dcs.lastsOtherwise(next, shorter));
            assertTrue(etcd.etcdctl("lease", "timetolive", "1268").contains("TTL(20s)"), "4712 in etcdctl's notation");
            assertInstanceOf(WriteResult.Rejected.class, dcs.changeLease(lock, new LeaseId(4713), shorter, PATIENCE));
        }
    }

    @Test
    void aWatchThatWasLeftBehindSaysSo() throws Exception {
        try (EtcdStore store = EtcdStore.connect(new EtcdConfig("etcd3", etcd.addresses()));
             StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("/service", "s"))) {
            for (int i = 0; i < 5; i++) {
                write(dcs, i);
            }
            long now = dcs.view(Duration.ZERO, PATIENCE).orElseThrow().revision().value();
            etcd.etcdctl("compact", String.valueOf(now));
            AtomicLong compacted = new AtomicLong();
            Set<Long> seen = new ConcurrentSkipListSet<>();
            try (ReplicatedStore.Watch watch = store.watch(Bytes.of("/service/s/config"), Bytes.EMPTY, 2, new Listening(seen, compacted))) {
                Noise.await("it is told", () -> compacted.get() == now);
                assertEquals(Set.of(), seen);
            }
        }
    }

    /** The tokens of etcd are forgotten when it starts again; the login is repeated. */
    @Test
    void aLoginIsRepeatedWhenItsTokenIsNoLongerTaken() throws Exception {
        etcd.etcdctl("user", "add", "root:secret-of-root");
        etcd.etcdctl("user", "grant-role", "root", "root");
        try (EtcdStore early = connect(Optional.of("root"), "secret-of-root");
             StoreDcs dcs = new StoreDcs(early, ClusterKeys.of("/service", "s"))) {
            write(dcs, 1);
            etcd.etcdctl("auth", "enable");
            write(dcs, 2);
            etcd.kill(0);
            etcd.restart(0);
            Noise.await("it answers again", () -> Integer.valueOf(2).equals(written(dcs)));
            write(dcs, 3);
        }
        try (EtcdStore wrong = connect(Optional.of("root"), "a guess");
             StoreDcs dcs = new StoreDcs(wrong, ClusterKeys.of("/service", "s"))) {
            awaitRefusal(dcs, "authentication failed, invalid user ID or password");
        }
        try (EtcdStore nobody = connect(Optional.empty(), "");
             StoreDcs dcs = new StoreDcs(nobody, ClusterKeys.of("/service", "s"))) {
            awaitRefusal(dcs, "user name is empty");
        }
    }

    /** On a busy machine, etcd may need longer to check a password than one attempt waits. */
    private static void awaitRefusal(StoreDcs dcs, String reason) throws Exception {
        Noise.await(reason, () -> {
            WriteResult result = dcs.writeConfig(Map.of("x", 4), Optional.empty(), Duration.ofSeconds(3));
            assertTrue(!result.isApplied(), result.toString());
            return result.toString().contains(reason);
        });
    }

    private EtcdStore connect(Optional<String> user, String password) throws Exception {
        List<HostPort> first = List.of(etcd.address(0));
        return EtcdStore.connect(new EtcdConfig("etcd3", first, Optional.empty(), user, user.map(u -> new Secret(password)), true,
                Optional.empty()));
    }

    private record Listening(Set<Long> seen, AtomicLong compactedAt) implements ReplicatedStore.WatchListener {

        @Override
        public void changed(long revision, List<Event> events) {
            assertTrue(seen.add(revision), "told twice");
        }

        @Override
        public void compacted(long compactRevision) {
            compactedAt.set(compactRevision);
        }
    }
}
