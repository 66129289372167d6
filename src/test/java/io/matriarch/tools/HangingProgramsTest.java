package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.harness.HangingProgram;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.PostgresSetupException;
import io.matriarch.tools.host.HostException;
import io.matriarch.tools.host.Subprocess;
import io.matriarch.tools.migrate.CommandOrders;
import io.matriarch.tools.migrate.MigrationException;
import io.matriarch.tools.migrate.Orders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No caller blocks on the output of a program. {@code ProgramRunTest} tests the limit that they share. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HangingProgramsTest {

    @TempDir
    Path directory;

    @Test
    void aSubprocessEndsAlthoughItsChildKeepsTheOutputOpen() throws Exception {
        try (HangingProgram program = HangingProgram.leavingItsChild(directory.resolve("program"), "done")) {
            assertEquals("done\n", Subprocess.must(List.of(program.path())));
        }
    }

    @Test
    void aHangingSubprocessIsEndedWithItsChild() throws Exception {
        try (HangingProgram program = HangingProgram.at(directory.resolve("program"))) {
            assertInstanceOf(HostException.class, program.interrupt(() -> Subprocess.output(List.of(program.path()))));
            assertFalse(program.childRuns());
        }
    }

    @Test
    void theVersionIsFoundAlthoughAChildKeepsTheOutputOpen() throws Exception {
        try (HangingProgram program =
                     HangingProgram.leavingItsChild(directory.resolve("postgres"), "postgres (PostgreSQL) 17.2")) {
            assertEquals(17, findBinaries().majorVersion());
            assertTrue(program.childRuns());
        }
    }

    @Test
    void aHangingQueryOfTheVersionIsEnded() throws Exception {
        try (HangingProgram program = HangingProgram.at(directory.resolve("postgres"))) {
            assertInstanceOf(PostgresSetupException.class, program.interrupt(this::findBinaries));
            assertFalse(program.childRuns());
        }
    }

    private PostgresBinaries findBinaries() throws Exception {
        for (String name : List.of("initdb", "pg_controldata", "pg_basebackup")) {
            Files.createFile(directory.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        return PostgresBinaries.find(Optional.of(directory), Map.of());
    }

    @Test
    void aCommandOfAMigrationMayPrintMoreThanAPipeHolds() {
        MigrationException failure = assertThrows(MigrationException.class, () -> start("seq 100000; exit 7"));
        assertTrue(failure.getMessage().startsWith("the --start-command for a exited with code 7: "));
        assertTrue(failure.getMessage().endsWith("\n100000") && failure.getMessage().length() < 2100);
    }

    /** What the command has started may be an agent with its PostgreSQL. */
    @Test
    void aCommandOfAMigrationKeepsWhatItHasStarted() throws Exception {
        try (HangingProgram ending = HangingProgram.leavingItsChild(directory.resolve("ending"), "started");
             HangingProgram hanging = HangingProgram.at(directory.resolve("hanging"))) {
            start(ending.path());
            assertInstanceOf(MigrationException.class, hanging.interrupt(() -> {
                start(hanging.path());
                return "started";
            }));
            assertTrue(ending.childRuns() && hanging.childRuns());
        }
    }

    private static void start(String command) {
        new CommandOrders(Optional.empty(), Optional.of(command), null)
                .start(new MemberName("a"), "127.0.0.1", Orders.Agent.OURS);
    }
}
