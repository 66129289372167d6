package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.cluster.Revision;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two members on one machine with one table of processes, whose data lie under the same path, each in its own mount namespace. */
class SamePathIT {

    private static final Duration START = Duration.ofSeconds(30);

    @TempDir(factory = TestMember.InMemory.class)
    Path here;

    @TempDir(factory = TestMember.InMemory.class)
    Path there;

    private TestMember a;

    @BeforeEach
    void namespaces() throws Exception {
        assumeTrue(LocalPostgres.rootComplaint().isPresent() && run("unshare", "--mount", "true") == 0, "no mount namespaces for this user");
        TestMember.giveToPostgres(here);
        TestMember.giveToPostgres(there);
    }

    @AfterEach
    void end() {
        if (a != null) {
            a.close();
        }
    }

    private static int run(String... words) throws IOException, InterruptedException {
        return new ProcessBuilder(words).inheritIO().start().waitFor();
    }

    private void member(String guard) throws IOException {
        Path home = GuardFiles.copy(here, List.of(guard));
        GuardFiles.copy(there, List.of(guard));
        Program.require(Files.exists(home.resolve(guard)), "the compiled guard", "gcc libc6-dev");
        a = TestMember.of("a", here);
        a.mustRun(new Operation.Bootstrap());
    }

    /** Each ends all that it can find of its own; the other one's server goes on, and obeys its own agent alone. */
    private void mustLeaveEachOtherAlone(MemberElsewhere other, String itsServer) throws Exception {
        assertEquals("armed true", other.tell("arm"));
        long pid = a.postmasterPid();
        assertTrue(MemberElsewhere.armForever(a, 9));
        assertTrue(a.postgres.fence(Duration.ofSeconds(10)));
        assertTrue(ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());
        a.postgres.clearRuins();
        assertEquals("start " + itsServer, "start " + other.tell("arm").replace("armed true", itsServer), "it still has its guard");
        assertTrue(isAlive(itsServer), "the other member's server was killed");
        a.mustRun(new Operation.StartPrimary(START));
        assertTrue(isAlive(itsServer), "the other member's server was killed by a start");
        assertEquals("fence 0", other.tell("fence"));
        assertTrue(a.look().isRunningPrimary(), "killed by the other member");
    }

    private static boolean isAlive(String pid) {
        return ProcessTable.look(Long.parseLong(pid)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {GuardFiles.BINARY, GuardFiles.SHELL})
    void neitherEndsTheServerOfTheOther(String guard) throws Exception {
        member(guard);
        try (MemberElsewhere other = new MemberElsewhere(there, here, here)) {
            mustLeaveEachOtherAlone(other, other.tell("found").replace("found ", ""));
        }
    }

    /** As after each restart of a hardened unit; and the data directory may have got another name meanwhile. */
    @ParameterizedTest
    @ValueSource(strings = GuardFiles.BINARY)
    void theNextAgentFindsItsServerFromAnotherNamespaceAndUnderAnotherPath(String guard) throws Exception {
        GuardFiles.copy(there, List.of(guard));
        Program.require(Files.exists(there.resolve("guard-programs").resolve(guard)), "the compiled guard", "gcc libc6-dev");
        String server;
        try (MemberElsewhere before = new MemberElsewhere(there, here, here)) {
            server = before.tell("found").replace("found ", "");
            assertEquals("armed true", before.tell("arm"));
            assertNull(before.tell("leave"));
        }
        a = TestMember.again("a", there);
        mustHave(server, 9);
        a.postgres.close();
        Files.move(there.resolve("a"), there.resolve("renamed"));
        a = TestMember.again("renamed", there);
        mustHave(server, 11);
        assertTrue(a.postgres.fence(Duration.ofSeconds(10)));
        assertFalse(isAlive(server));
    }

    private void mustHave(String server, long epoch) throws IOException {
        assertTrue(a.look().alive());
        assertEquals(server, Long.toString(a.postmasterPid()));
        assertTrue(MemberElsewhere.armForever(a, epoch));
        assertEquals(GuardState.armed(new Revision(epoch)), a.look().guard());
        assertTrue(a.postgres.disarm());
    }

    /** What lies beside the data directory is the same for both. */
    @ParameterizedTest
    @ValueSource(strings = GuardFiles.BINARY)
    void neitherDoesWhenTheDataDirectoryAloneIsMounted(String guard) throws Exception {
        member(guard);
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        assertEquals(0, run("cp", "-a", a.config.dataDir().toString(), there.resolve("data").toString()));
        a.mustRun(new Operation.StartPrimary(START));
        try (MemberElsewhere other = new MemberElsewhere(there.resolve("data"), a.config.dataDir(), here)) {
            mustLeaveEachOtherAlone(other, other.tell("start").replace("start ", ""));
        }
        assertTrue(a.awaitStatus("primary", PostgresStatus::isRunningPrimary).mayWrite());
    }
}
