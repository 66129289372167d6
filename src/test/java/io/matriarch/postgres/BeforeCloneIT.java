package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.config.CustomMethod;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.config.ServerHooks;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.UpgradeFiles;
import io.matriarch.postgres.upgrade.UpgradeHome;
import io.matriarch.postgres.upgrade.UpgradeHome.Marker;
import io.matriarch.removal.DataEvents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a member checks and prepares before it gives up its data. */
class BeforeCloneIT {
    @TempDir(factory = TestMember.InMemory.class)
    static Path directory;
    private static TestMember primary;

    private Path volume;
    private TestMember member;
    private DataDirectory live;

    @BeforeAll
    static void source() throws Exception {
        TestMember.giveToPostgres(directory);
        primary = TestMember.of("a", directory);
        primary.mustRun(new Operation.Bootstrap());
    }

    @AfterAll
    static void stopSource() {
        primary.close();
    }

    @BeforeEach
    void member() throws IOException {
        volume = Files.createTempDirectory(directory, "volume");
        TestMember.giveToPostgres(volume);
        ReplicaMethods methods = new ReplicaMethods(List.of("first", "second"), Map.of(
                "first", new CustomMethod("first", "no-such-program --password=secret", Map.of()),
                "second", new CustomMethod("second", volume + "/clone", Map.of())));
        member = TestMember.with("b", volume, config -> config.with(ServerHooks.NONE, methods), founding -> founding);
        live = new DataDirectory(member.config.dataDir());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private void assertRefused(Operation operation, String cause) {
        String message = member.run(operation, () -> true).message();
        assertEquals(PostgresStatus.DataDirectory.PRESENT, live.kind(), message);
        assertTrue(message.contains(cause) && !message.contains("secret"), message);
    }

    @Test
    void aReplicaKeepsRunningIfNoMethodCanBeStarted() throws Exception {
        member.mustRun(new Operation.Reinitialize(primary.asUpstream(), true, true, true));
        Optional<Long> postmaster = live.pidFile().pid();
        Operation reinit = new Operation.Reinitialize(primary.asUpstream(), true, false, true);
        assertRefused(reinit, "no-such-program");
        Path script = Files.writeString(volume.resolve("clone"), "#!/no/such/shell -e\n");
        assertRefused(reinit, script + " is missing or not executable");
        assertTrue(script.toFile().setExecutable(true));
        assertRefused(reinit, "/no/such/shell");
        assertEquals(postmaster, live.pidFile().pid());

        Files.writeString(script, "#!/bin/sh\nexit 7\n");
        assertTrue(member.run(reinit, () -> true).message().contains("code=7"), "one method is enough");
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOVE", "SET_ASIDE", "REPLACE"})
    void dataOfAnotherVersionStaysWithoutTheBinariesForItsClone(Operation.UpgradeStep.Kind kind) throws IOException {
        FakeData.write(live.path(), 42, 1, "rows");
        new UpgradeHome(live).mark(Marker.of("u1", UpgradeFiles.Phase.RETIRED));
        member.postgres.upgradeSite().orElseThrow().expect(new UpgradeOperation.Release(99, Optional.empty()));
        assertRefused(new Operation.UpgradeStep(kind, "u1", Optional.of(primary.asUpstream())), "PostgreSQL 99");
    }

    @ParameterizedTest
    @CsvSource({"GIVE_UP, ../wal, data.restore/data", "KEEP, ../data/wal, data.kept-r1"})
    void dataThatARestoreMovesKeepsItsWal(Operation.RestoreStep.Kind kind, String target, String moved)
            throws Exception {
        FakeData.write(live.path(), 42, 1, "rows");
        Files.createFile(Files.createDirectory(live.path().resolve(target)).resolve("segment"));
        Files.createSymbolicLink(live.path().resolve("pg_wal"), Path.of(target));
        member.mustRun(new Operation.RestoreStep(kind, "r1", Timeline.UNKNOWN));
        assertTrue(Files.exists(live.path().resolveSibling(moved).resolve("pg_wal/segment")));
    }

    @Test
    void aCopyThatAnOlderVersionHasPromotedKeepsItsTablespace() throws Exception {
        Path home = live.sibling("restore");
        Path links = Files.createDirectories(FakeData.write(home.resolve("data"), 42, 1, "rows").resolve("pg_tblspc"));
        Files.createFile(Files.createDirectory(home.resolve("space")).resolve("table"));
        Files.createSymbolicLink(links.resolve("16384"), Path.of("../../space"));
        Files.writeString(home.resolve("marker"), "r1 own\n");
        Files.createFile(home.resolve("promoted"));
        member.mustRun(new Operation.RestoreStep(Operation.RestoreStep.Kind.INSTALL, "r1", Timeline.UNKNOWN));
        assertTrue(Files.exists(live.path().resolve("pg_tblspc/16384/table")));
    }

    @Test
    void theJournalNamesTheMissingProgram() throws IOException {
        List<String> texts = new CopyOnWriteArrayList<>();
        DataEvents.sendTo(event -> texts.add(event.text()));
        texts.clear();
        FakeData.write(live.path(), 42, 1, "rows");
        assertRefused(new Operation.Reinitialize(primary.asUpstream(), true, false, true), "no-such-program");
        String journal = texts.toString();
        assertTrue(journal.contains("no-such-program") && !journal.contains("secret"), journal);
    }
}
