package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose guard a guard is, and whose a program that outlived its agent: with stand-ins that have the names and the arguments. */
@Needs(Program.POSTGRES)
class LeftProgramsTest {

    private static final String READY = "echo ready; read -r line";
    private static final int PORT = 5432;

    @TempDir
    Path directory;

    private Path home;
    private Path elsewhere;
    private Path data;
    private DataDirectory dataDirectory;
    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void prepare() throws IOException {
        home = Files.createDirectory(directory.resolve("home"));
        elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Files.createDirectory(elsewhere.resolve("data"));
        data = Files.createDirectory(home.resolve("data"));
        dataDirectory = new DataDirectory(data);
    }

    @AfterEach
    void end() {
        started.forEach(Process::destroyForcibly);
    }

    private Process start(Path works, List<String> words) throws IOException {
        Process process = new ProcessBuilder(words).directory(works.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        started.add(process);
        assertEquals("ready", process.inputReader().readLine());
        return process;
    }

    /** The words of a stand-in that has open what a guard has open. */
    private static List<String> guard(String run) {
        return List.of("bash", "-c", "mkdir -p \"$2\"; cd \"$2\"; [ -p feed ] || mkfifo feed reply; exec 7<>feed 8<>reply 9>>lock; cd \"$OLDPWD\"; "
                + READY, "matriarch-guard", "--run", run, "--name", "postgres");
    }

    private Process guard(Path works, Path run) throws IOException {
        return start(works, guard(run.toString()));
    }

    /** Starts a program in a mount namespace in which {@code what} lies at {@code at}. */
    private Process inNamespace(Path what, Path at, Path works, List<String> words) throws Exception {
        assumeTrue(new ProcessBuilder("unshare", "-rm", "true").start().waitFor() == 0, "no namespaces of its own for this user");
        List<String> all = new ArrayList<>(List.of("unshare", "-rm", "sh", "-c", "mount --bind \"$0\" \"$1\" && cd \"$2\" && shift 2 && exec \"$@\"",
                what.toString(), at.toString(), works.toString()));
        all.addAll(words);
        return start(directory, all);
    }

    private GuardPlace place() {
        return new GuardPlace(dataDirectory, () -> PORT);
    }

    private List<Long> guards() throws IOException {
        return place().guards().stream().map(ProcessTable.Identity::pid).toList();
    }

    private static boolean isConnected(Process one, Process other) throws IOException {
        try (GuardChannel channel = GuardChannel.to(one.pid()).orElseThrow()) {
            return channel.leadsTo(other.pid());
        }
    }

    @Test
    void aGuardIsKnownByTheDirectoryItWorksIn() throws Exception {
        Process ours = guard(data, home.resolve("data-guard"));
        guard(elsewhere.resolve("data"), elsewhere.resolve("data-guard"));
        inNamespace(elsewhere, home, data, guard(home + "/data-guard"));
        assertEquals(List.of(ours.pid()), guards());
        assertEquals(home.toRealPath().resolve("data-guard"), place().run());
    }

    /** Each start of a hardened unit has a mount namespace of its own, and perhaps another name for the same directory. */
    @Test
    void itIsKnownFromAnotherNamespaceAndUnderAnotherPath() throws Exception {
        Path mounted = Files.createDirectory(directory.resolve("mounted"));
        Process ours = inNamespace(home, mounted, mounted.resolve("data"), guard(mounted + "/data-guard"));
        assertEquals(List.of(ours.pid()), guards());
        assertTrue(isConnected(ours, ours));
        dataDirectory = new DataDirectory(Files.createSymbolicLink(directory.resolve("link"), home).resolve("data"));
        assertEquals(List.of(ours.pid()), guards());
    }

    /** Its agent finds it under the new name, and talks to it and not to the one that came to the old place. */
    @Test
    void itIsKnownAfterItsDirectoryWasRenamed() throws Exception {
        Process ours = guard(data, home.resolve("data-guard"));
        Path renamed = Files.move(home, directory.resolve("renamed"));
        Process other = guard(Files.createDirectories(data), home.resolve("data-guard"));
        assertEquals(List.of(other.pid()), guards());
        dataDirectory = new DataDirectory(renamed.resolve("data"));
        assertEquals(List.of(ours.pid()), guards());
        assertTrue(isConnected(ours, ours));
        assertFalse(isConnected(ours, other));
    }

    /** It still holds the place where the next guard has to meet its agents, and its server the port. */
    @Test
    void theGuardOfADirectoryThatWasMovedAwayIsOursUnlessItsServerIsAnother() throws Exception {
        Files.writeString(data.resolve("postmaster.pid"), "1\n" + data + "\n0\n" + PORT + "\n");
        Process left = guard(data, home.resolve("data-guard"));
        Path moved = Files.move(data, home.resolve("moved"));
        assertEquals(List.of(left.pid()), guards());
        Files.createDirectory(data);
        assertEquals(List.of(left.pid()), guards());
        assertEquals(home.toRealPath().resolve("data-guard"), place().run());
        Files.writeString(moved.resolve("postmaster.pid"), "1\n" + data + "\n0\n" + (PORT + 1) + "\n");
        assertEquals(List.of(), guards());
        assertTrue(place().run().getFileName().toString().matches("data-guard-[0-9a-f]+-[0-9a-f]+"), "a place of its own");
        Files.delete(moved.resolve("postmaster.pid"));
        Files.delete(moved);
        assertEquals(List.of(left.pid()), guards(), "its directory was removed");
    }

    /** What lies beside it is the same directory for everybody who mounts his own data there. */
    @Test
    void guardsOfMountedDirectoriesMeetTheirAgentsApart() throws Exception {
        Files.writeString(elsewhere.resolve("data/postmaster.pid"), "1\n" + data + "\n0\n" + PORT + "\n");
        inNamespace(elsewhere.resolve("data"), data, data, guard(home + "/data-guard"));
        assertEquals(List.of(), guards());
        assertTrue(place().run().getFileName().toString().matches("data-guard-[0-9a-f]+-[0-9a-f]+"), "a place of its own");
    }

    private Orphans orphans() throws IOException {
        return new Orphans(dataDirectory, PostgresBinaries.find(Optional.empty(), Map.of(), Optional.empty()));
    }

    /** A copy of the shell under the name of a server program. */
    private String program(String name) throws IOException {
        Path copy = directory.resolve(name);
        return Files.exists(copy) ? copy.toString() : Files.copy(Path.of("/bin/bash"), copy).toString();
    }

    @ParameterizedTest
    @CsvSource({"pg_basebackup, --pgdata=%s/data.staging", "initdb, --pgdata=%s/data.staging", "pg_rewind, %s/data"})
    void aProgramLeftByAnEarlierAgentIsEndedAndThatOfAnotherMemberIsNot(String program, String argument) throws Exception {
        List<String> words = List.of(program(program), "-c", READY, "-", argument.formatted(home));
        Process other = inNamespace(elsewhere, home, directory, words);
        Process ours = start(directory, words);
        Path link = Files.createSymbolicLink(directory.resolve("link"), home);
        Process linked = start(directory, List.of(words.get(0), "-c", READY, "-", argument.formatted(link)));
        assertTrue(orphans().end(Duration.ofSeconds(20)));
        ours.waitFor();
        linked.waitFor();
        assertTrue(other.isAlive(), "it works on other files");
    }
}
