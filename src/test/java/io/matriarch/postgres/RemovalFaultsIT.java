package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.CustomMethod;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.config.ServerHooks;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.UpgradeStep;
import io.matriarch.ha.UpgradeFiles.Phase;
import io.matriarch.harness.LoopVolume;
import io.matriarch.postgres.copy.CopyDirectory;
import io.matriarch.postgres.upgrade.DataExchange;
import io.matriarch.postgres.upgrade.UpgradeHome;
import io.matriarch.postgres.upgrade.UpgradeHome.Marker;
import io.matriarch.removal.DataEvents;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Strikes every removal of a data directory with a fault, after the decision and before the act. Needs root. */
class RemovalFaultsIT {
    private static final String DOOMED = "doomed";
    private static final String LAST = "last-copy";

    @TempDir(factory = TestMember.InMemory.class)
    static Path directory;
    private static TestMember primary;
    private static long cluster;

    private final Deque<Path> mounted = new ArrayDeque<>();
    private final List<DataEvents.Event> events = new CopyOnWriteArrayList<>();
    private Path volume;
    private TestMember member;
    private DataDirectory live;
    private UpgradeHome upgrade;

    enum Place {
        FAILED_METHOD, STAGING, EARLIER_FAILURE, OLDER_ASIDE, REINIT_WITHOUT_ROOM, RESTORE_TEST, ABORTED_RESTORE,
        FINISHED_RESTORE, REVERTED_UPGRADE, SPENT_BY_UPGRADE, FINISHED_UPGRADE
    }

    enum Fault { NONE, MOUNT_ABOVE, MOUNT_INSIDE, READ_ERROR, FULL_DISK }

    /** A removal that is decided. A volume that arrives late has the cluster's only data at {@code shadowed}. */
    private record Removal(Path doomed, Path shadowed, Executable act) {
        Removal(Path doomed, Executable act) {
            this(doomed, doomed, act);
        }
    }

    @BeforeAll
    static void source() throws Exception {
        LoopVolume.assumeAvailable();
        TestMember.giveToPostgres(directory);
        primary = TestMember.of("a", directory);
        primary.mustRun(new Operation.Bootstrap());
        cluster = Long.parseLong(primary.ask("SELECT system_identifier FROM pg_control_system()"));
    }

    @AfterAll
    static void stopSource() {
        if (primary != null) {
            primary.close();
        }
    }

    /** The member's only method waits for a file, and then fails. */
    @BeforeEach
    void member() throws IOException {
        volume = mount(Files.createTempDirectory(directory, "volume"));
        CustomMethod failing = new CustomMethod("failing", "/bin/sh -c 'touch " + volume + ".begun; until [ -e "
                + volume + ".end ]; do sleep 0.02; done; exit 1'", Map.of("no_params", true, "no_leader", true));
        ReplicaMethods methods = new ReplicaMethods(List.of("failing"), Map.of("failing", failing));
        member = TestMember.with("b", volume, config -> config.with(ServerHooks.NONE, methods), founding -> founding);
        live = new DataDirectory(member.config.dataDir());
        upgrade = new UpgradeHome(live);
        DataEvents.sendTo(events::add);
        events.clear();
    }

    @AfterEach
    void unmount() {
        member.close();
        mounted.forEach(point -> Shell.must(List.of("umount", "--lazy", point.toString())));
    }

    private Path mount(Path point) {
        Shell.must(List.of("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", point.toString()));
        if (volume == null || point.equals(volume)) {
            mounted.push(point); // those inside go with it
        }
        return point;
    }

    private static void sh(Path place, String script) {
        Shell.must(List.of("bash", "-c", "cd \"$1\" && " + script, "sh", place.toString()));
    }

    private boolean hasTable(String rows) throws IOException {
        return tables(rows) > 0;
    }

    private int tables(String rows) throws IOException {
        int count = 0;
        try (Stream<Path> found = Files.find(volume, 8, (file, attributes) -> file.endsWith(FakeData.TABLE))) {
            for (Path table : found.toList()) {
                count += Files.readString(table).equals(rows) ? 1 : 0;
            }
        }
        return count;
    }

    private static Path doomed(Path place) throws IOException {
        return FakeData.write(place, cluster, 1, DOOMED);
    }

    private static void last(Path place) throws IOException {
        FakeData.write(place, cluster, 2, LAST);
    }

    static Stream<Arguments> strikes() {
        return Stream.of(Place.values()).flatMap(at -> Stream.of(Fault.values()).map(by -> Arguments.of(at, by)));
    }

    @ParameterizedTest
    @MethodSource("strikes")
    void noLastCopyGoes(Place place, Fault fault) throws Throwable {
        Removal removal = decide(place);
        switch (fault) {
            case NONE -> assertTrue(hasTable(DOOMED));
            case MOUNT_ABOVE -> {
                mount(volume);
                last(removal.shadowed);
                sh(removal.shadowed, "truncate -s 1G base/large");
            }
            case MOUNT_INSIDE -> last(mount(Files.createDirectory(removal.doomed.resolve("volume"))));
            // a path beyond PATH_MAX fails even for root
            case READ_ERROR -> sh(removal.doomed, "n=$(printf %0250d 0); for i in {1..17}; do mkdir $n; cd $n; done");
            case FULL_DISK -> sh(volume, "! cat /dev/zero >filler");
        }
        int lastCopies = tables(LAST);

        try {
            removal.act.execute();
        } catch (IOException refusal) {
            assertTrue(fault != Fault.NONE, refusal::toString);
        }

        assertEquals(lastCopies, tables(LAST));
        if (fault == Fault.NONE) {
            assertFalse(hasTable(DOOMED));
            assertTrue(events.stream().anyMatch(event -> event.name().equals("DATA_REMOVED")
                    && event.facts().keySet().containsAll(List.of("path", "proof", "wal_end"))), events::toString);
        } else if (fault == Fault.MOUNT_ABOVE) {
            assertTrue(Files.exists(removal.shadowed.resolve("global/pg_control")), "not even renamed");
        } else if (fault != Fault.FULL_DISK) {
            assertTrue(hasTable(DOOMED));
            assertFalse(events.stream().anyMatch(event -> event.name().equals("DATA_REMOVED")), events::toString);
        }
    }

    private Removal decide(Place place) throws Exception {
        return switch (place) {
            case FAILED_METHOD -> {
                FutureTask<Boolean> clone =
                        new FutureTask<>(() -> member.run(new Operation.CloneWithoutLeader(), () -> true).success());
                new Thread(clone).start();
                TestMember.await("the method", () -> Files.exists(Path.of(volume + ".begun")));
                yield new Removal(doomed(live.path()), () -> {
                    Files.createFile(Path.of(volume + ".end"));
                    assertFalse(clone.get());
                });
            }
            case STAGING -> {
                live.staging().prepare();
                yield new Removal(doomed(live.staging().path()), live.path(), live.staging()::clear);
            }
            case EARLIER_FAILURE -> {
                live.marks().markFounding();
                last(live.path());
                yield new Removal(doomed(live.sibling("failed")), live.path(), live.asides()::moveToFailed);
            }
            case OLDER_ASIDE -> {
                last(live.path());
                yield new Removal(doomed(live.sibling("aside-1")), () -> {
                    Files.createDirectories(live.sibling("aside-2"));
                    live.asides().prune();
                });
            }
            case REINIT_WITHOUT_ROOM -> {
                sh(doomed(live.path()), "truncate -s 1G base/large; touch " + volume + ".end");
                yield new Removal(live.path(),
                        () -> run(new Operation.Reinitialize(primary.asUpstream(), true, false, true)));
            }
            case RESTORE_TEST -> {
                last(live.path());
                CopyDirectory copy = new CopyDirectory(live, live.sibling("restore-test"));
                yield new Removal(doomed(copy.data()), live.path(), copy::remove);
            }
            case ABORTED_RESTORE -> ofRestore(live.sibling("restore").resolve("data"), RestoreSite::discardCopy);
            case FINISHED_RESTORE -> ofRestore(live.sibling("kept-r1"), RestoreSite::discardKept);
            case REVERTED_UPGRADE -> {
                Marker marker = mark(Phase.CONVERTING);
                last(upgrade.oldData());
                yield new Removal(doomed(upgrade.newData()),
                        () -> new DataExchange(upgrade).revert(marker, Phase.JOINED));
            }
            case SPENT_BY_UPGRADE -> {
                mark(Phase.CONVERTED);
                last(live.path());
                yield new Removal(doomed(upgrade.oldData()), new DataExchange(upgrade)::removeSpent);
            }
            case FINISHED_UPGRADE -> {
                mark(Phase.RETIRED);
                yield new Removal(FakeData.write(live.path(), cluster + 1, 1, DOOMED),
                        () -> run(step(UpgradeStep.Kind.REMOVE)));
            }
        };
    }

    private boolean run(Operation operation) {
        return member.run(operation, () -> true).success();
    }

    private static UpgradeStep step(UpgradeStep.Kind kind) {
        return new UpgradeStep(kind, "u1", Optional.of(primary.asUpstream()));
    }

    private Marker mark(Phase phase) throws IOException {
        Marker marker = Marker.of("u1", phase);
        upgrade.mark(marker);
        return marker;
    }

    private Removal ofRestore(Path data, Consumer<RestoreSite> discard) throws Exception {
        last(live.path());
        doomed(data);
        member.postgres.restoreSite().orElseThrow().files();
        awaitWorker("restore");
        return new Removal(data, () -> {
            discard.accept(member.postgres.restoreSite().orElseThrow());
            awaitWorker("restore");
        });
    }

    private static void awaitWorker(String name) throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals(name)) {
                thread.join();
            }
        }
    }

    @Test
    void aTablespaceThatIsMountedDuringACloneIsNotEmptied() throws IOException {
        Path tablespace = Files.createDirectories(volume.resolve("other/tablespace"));
        live.staging().prepare();
        live.outer().expect(List.of(tablespace));
        mount(tablespace.getParent());
        last(tablespace);

        new DataDirectory(live.path()).staging().clear();

        assertTrue(hasTable(LAST));
    }

    @Test
    void aCloneLeavesTheWalAndTablespacesOfKeptData() throws Exception {
        Path own = Files.createDirectory(volume.resolve("own"));
        last(own);
        Files.writeString(volume.resolve(".own.owner"), "member b of cluster test\n");
        Files.createSymbolicLink(doomed(live.sibling("kept-r1")).resolve("pg_tblspc/16384"), own);
        ServerSettings settings = new ServerSettings(member.config, "test", new MemberName("b"), member.dynamic);
        UpstreamServer source = new UpstreamServer(primary.asUpstream(), settings, new PgPass(volume.resolve("pass")));

        OperationFailedException refusal = assertThrows(OperationFailedException.class,
                () -> new AbandonedDirectories(live, settings).setAside(source, List.of("--waldir=" + own)));

        assertTrue(refusal.getMessage().contains("data that is kept"), refusal::getMessage);
        assertTrue(Files.exists(own.resolve(FakeData.TABLE)));
    }

    @Test
    void aSecondRestoreLeavesWhatTheFirstDidNotChange() throws Exception {
        last(live.path());
        RestoreSite site = member.postgres.restoreSite().orElseThrow();
        site.files();
        assertTrue(run(new Operation.RestoreStep(Operation.RestoreStep.Kind.GIVE_UP, "r1", Timeline.UNKNOWN)));

        site.prepare("r2", new Order(new Target(TargetKind.LATEST, ""), Timeline.UNKNOWN, "", new MemberName("b"),
                true, false, false));
        awaitWorker("restore");

        assertTrue(hasTable(LAST));
        assertTrue(site.files().copy().orElseThrow().error().orElseThrow().contains("last copy"));
    }

    @Test
    void withoutRoomTheDataOfAnUndoGoesOnlyOnAnOrder() throws IOException {
        mark(Phase.RETIRED);
        sh(FakeData.write(live.path(), cluster + 1, 1, LAST), "truncate -s 1G base/large");

        assertFalse(run(step(UpgradeStep.Kind.SET_ASIDE)));
        assertTrue(hasTable(LAST));

        assertTrue(run(step(UpgradeStep.Kind.REPLACE)));
        assertFalse(hasTable(LAST));
    }

    @Test
    void aFailedReadAfterPgUpgradeRemovesNeitherVersion() throws Exception {
        mark(Phase.CONVERTED);
        last(upgrade.oldData());
        Files.delete(doomed(upgrade.newData()).resolve("global/pg_control"));
        boolean isSetAside = member.postgres.upgradeSite().orElseThrow().files().isSetAside();

        member.postgres.upgradeSite().orElseThrow().perform(Effect.UpgradeChore.Chore.CLEAR);
        awaitWorker("upgrade");

        assertTrue(hasTable(LAST) && hasTable(DOOMED));
        assertTrue(isSetAside);
        doomed(upgrade.newData());
        assertTrue(member.postgres.upgradeSite().orElseThrow().files().converted().isPresent(), "read again");
    }
}
