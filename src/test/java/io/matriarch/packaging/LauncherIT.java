package io.matriarch.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher in an installed tree, with a stand-in for Java that says how it was started. */
@Tag(Part.DEFAULT)
class LauncherIT {

    private static final Path LAUNCHER = Path.of("tools/matriarch").toAbsolutePath();

    @TempDir
    private Path temp;
    private Path home;
    private Path java;

    @BeforeEach
    void install() throws IOException {
        home = Files.createDirectories(temp.toRealPath().resolve("a place/matriarch"));
        Files.createDirectories(home.resolve("lib"));
        script(home.resolve("bin/matriarch"), Files.readString(LAUNCHER));
        java = javaOf("jdk", "25.0.99");
    }

    @Test
    void agentGetsTheFlagsOfAnAgentAndItsArgumentsUntouched() throws Exception {
        List<String> arguments = run(Map.of(), "agent", "with blank.yml", "*");
        assertTrue(arguments.contains("-Xmx256m") && arguments.contains("-XX:+ExitOnOutOfMemoryError"), arguments.toString());
        assertEquals(List.of("-jar", home + "/lib/matriarch.jar", "agent", "with blank.yml", "*"),
            arguments.subList(arguments.indexOf("-jar"), arguments.size()));
        assertTrue(arguments.contains("-Dmatriarch.home=" + home));
        assertTrue(arguments.contains("malloc=2"));
    }

    @ParameterizedTest
    @CsvSource({"25.0.1, true, false", "26, true, true", "27-ea, true, true"})
    void aJavaIsToldOnlyWhatItKnows(String version, boolean memory, boolean fields) throws Exception {
        List<String> arguments = run(Map.of("JAVA_HOME", javaOf("other", version).toString()), "agent", "a.yml");
        assertEquals(memory, arguments.contains("--sun-misc-unsafe-memory-access=allow"), arguments.toString());
        assertEquals(fields, arguments.contains("--enable-final-field-mutation=ALL-UNNAMED"), arguments.toString());
    }

    @ParameterizedTest
    @CsvSource({"25.0.1, FORK", "27-ea, FORK"})
    void aForeignJavaStartsProgramsWithoutItsHelper(String version, String mechanism) throws Exception {
        List<String> arguments = run(Map.of("JAVA_HOME", javaOf("other", version).toString()), "roll");
        assertTrue(arguments.contains("-Djdk.lang.Process.launchMechanism=" + mechanism), arguments.toString());
    }

    @Test
    void asPatroniItIsAnAgent() throws Exception {
        Path link = Files.createSymbolicLink(temp.resolve("patroni"), home.resolve("bin/matriarch"));
        String output = Shell.run(Path.of("/"), Map.of("JAVA_HOME", java.toString()), List.of(link.toString(), "a.yml")).output();
        assertTrue(output.contains("-Xmx256m\n"), output);
        assertTrue(output.contains("-Dmatriarch.program=patroni\n"), output);
        assertTrue(output.contains("\nagent\na.yml\n"), output);
    }

    @Test
    void commandsGetOtherFlags() throws Exception {
        List<String> arguments = run(Map.of(), "list");
        assertFalse(arguments.contains("-Xmn6m"), arguments.toString());
    }

    @ParameterizedTest
    @CsvSource({"-Da=b", "-XX:TieredStopAtLevel=4", "-XX:-TieredCompilation"})
    void javaAcceptsTheFlagsOfAnAgentWithTheUsersChoiceOfCompilers(String option) throws Exception {
        Files.copy(Path.of(System.getProperty("java.home"), "lib/jrt-fs.jar"), home.resolve("lib/matriarch.jar"));
        String output = String.join("\n", run(Map.of("JAVA_HOME", System.getProperty("java.home"),
                "MATRIARCH_JAVA_OPTS", option + " --version"), "agent", "x"));
        assertTrue(output.contains(System.getProperty("java.version")), output);
    }

    /** Java runs its compiler on a source file, which yields about as much machine code as a young agent has. */
    @Test
    @Tag(Part.LONG)
    void compiledCodeCausesNoFullCollectionInAnAgent() throws Exception {
        Path source = Files.writeString(temp.resolve("Trial.java"), "void main() { IO.println(\"ran\"); }");
        String output = String.join("\n", run(Map.of("JAVA_HOME", System.getProperty("java.home"),
                "MATRIARCH_JAVA_OPTS", "-Xcomp -Xlog:gc " + source), "agent", "x"));
        assertTrue(output.contains("Using Serial") && output.contains("\nran"), output);
        assertFalse(output.contains("Pause Full (CodeCache"), output);
    }

    @Test
    void ownOptionsComeLast() throws Exception {
        List<String> arguments = run(Map.of("MATRIARCH_JAVA_OPTS", "-Xmx99m -Da=b"), "agent", "x");
        assertTrue(arguments.indexOf("-Xmx99m") > arguments.indexOf("-Xmx256m"));
        assertTrue(arguments.contains("-Da=b"));
    }

    /** Java itself heeds no signal that it was started to ignore. */
    @ParameterizedTest
    @CsvSource({"agent, 2", "witness, 2", "etcd, 1", "list, 3"})
    void theSignalsOfPatroniAndOfEtcdAreHeededWhateverStartedIt(String command, String ignored) throws Exception {
        String output = Shell.run(temp, Map.of("JAVA_HOME", java.toString()),
            List.of("sh", "-c", "trap '' HUP INT; exec \"$0\" " + command, home + "/bin/matriarch")).output();
        assertTrue(output.lines().anyMatch(line -> line.startsWith("SigIgn:") && line.endsWith(ignored)), output);
    }

    /** In any other Java writes question marks to programs, in place of all but ASCII. */
    @ParameterizedTest
    @CsvSource({"agent, '', C.UTF-8", "agent, C, C.UTF-8", "agent, xx_XX.utf8, C.UTF-8", "agent, de_DE.ISO-8859-1, ''", "list, '', C.UTF-8", "list, de_DE.UTF-8, ''"})
    void javaKnowsEveryCharacter(String command, String language, String locale) throws Exception {
        assertTrue(run(Map.of("LC_ALL", "", "LC_CTYPE", "", "LANG", language), command, "x").contains("locale=" + locale));
    }

    @Test
    void symbolicLinkLeadsHome() throws Exception {
        Path link = Files.createSymbolicLink(temp.resolve("m"), home.resolve("bin/matriarch"));
        Path second = Files.createSymbolicLink(temp.resolve("mm"), Path.of("m"));
        for (Path path : List.of(link, second)) {
            Shell.Outcome outcome = Shell.run(Path.of("/"), Map.of("JAVA_HOME", java.toString()), List.of(path.toString(), "list"));
            assertTrue(outcome.output().contains("\n-Dmatriarch.home=" + home + "\n"), outcome.output());
        }
    }

    @Test
    void recordedClassesServeOnlyTheJavaTheyWereRecordedWith() throws Exception {
        run(Map.of("MATRIARCH_RECORD_CLASSES", temp.resolve("agent.jsa").toString()), "agent", "x");
        Files.createDirectories(home.resolve("cds"));
        Files.copy(temp.resolve("agent.jsa.stamp"), home.resolve("cds/agent.stamp"));
        Files.writeString(home.resolve("cds/agent.jsa"), "classes");
        String sharing = "-XX:SharedArchiveFile=" + home + "/cds/agent.jsa";
        assertTrue(run(Map.of(), "agent", "x").contains(sharing));
        assertTrue(run(Map.of(), "witness", "x").contains(sharing));
        assertFalse(run(Map.of(), "list").contains(sharing));
        java = javaOf("other", "25.0.100");
        assertFalse(run(Map.of(), "agent", "x").contains(sharing));
    }

    @Test
    void tooOldJavaHomeIsPassedOver() throws Exception {
        Path old = javaOf("old", "24.0.2");
        String path = java.resolve("bin") + ":" + System.getenv("PATH");
        assertTrue(run(Map.of("JAVA_HOME", old.toString(), "PATH", path), "list").contains("java=" + java + "/bin/java"));
    }

    /** The machine's own Java is taken or, if it is in no usual place, the missing one is named. */
    @Test
    void tooOldJavaOnThePathIsPassedOver() throws Exception {
        Path old = javaOf("old", "24.0.2");
        Map<String, String> environment = Map.of("JAVA_HOME", "", "PATH", old.resolve("bin").toString(),
                "MATRIARCH_JAVA_OPTS", "--version");
        Files.copy(Path.of(System.getProperty("java.home"), "lib/jrt-fs.jar"), home.resolve("lib/matriarch.jar"));
        Shell.Outcome outcome = Shell.run(temp, environment, List.of(home + "/bin/matriarch", "list"));
        assertFalse(outcome.output().contains("java=" + old), outcome.output());
        assertTrue(outcome.code() == 0 || outcome.output().contains("needs Java 25 or newer"), outcome.output());
    }

    @Test
    void theSourcesAreBuiltWithTheJavaThatWasFound() throws Exception {
        Path sources = temp.toRealPath().resolve("sources");
        script(sources.resolve("tools/matriarch"), Files.readString(LAUNCHER));
        Files.createFile(Files.createDirectory(sources.resolve("packaging")).resolve("pom.xml"));
        script(java.resolve("bin/mvn"), "#!/bin/sh\necho \"built with $JAVA_HOME\"\nexit 1\n");
        Map<String, String> environment = Map.of("JAVA_HOME", javaOf("old", "24.0.2").toString(),
                "PATH", java.resolve("bin").toString());
        Shell.Outcome outcome = Shell.run(temp, environment, List.of(sources + "/tools/matriarch", "list"));
        assertEquals(1, outcome.code());
        assertTrue(outcome.output().contains("built with " + java + "\n"), outcome.output());
        assertTrue(outcome.output().contains("It needs Maven 3.10 or newer"), outcome.output());
    }

    @Test
    void laterJavaIsToldWhatItWouldWarnOf() throws Exception {
        java = javaOf("later", "25");
        assertTrue(run(Map.of(), "list").contains("--enable-native-access=ALL-UNNAMED"));
    }

    @Test
    void exitCodeIsThatOfTheProgram() throws Exception {
        assertEquals(7, Shell.run(temp, Map.of("JAVA_HOME", java.toString()), List.of(home + "/bin/matriarch", "fail")).code());
    }

    /** As in a container: orphans are taken in, signals passed on, and the exit code is that of the program. */
    @Test
    void asTheFirstProcessItIsInit() throws Exception {
        assumeTrue(Files.isWritable(Path.of("/proc/sys/kernel/hostname")), "only root can begin a namespace of processes");
        script(java.resolve("bin/java"), """
            #!/bin/sh
            [ $$ -ne 1 ] || echo "nobody takes in orphans"
            (sleep 0.1 &)
            sleep 0.5
            echo "ended orphans that stay: $(cat /proc/[0-9]*/stat 2>/dev/null | grep -c '(sleep) Z')"
            trap 'echo told to end; exit 7' TERM
            kill -TERM 1
            sleep 20 &
            wait
            """);
        Shell.Outcome outcome = Shell.run(temp, Map.of("JAVA_HOME", java.toString()),
            List.of("unshare", "--pid", "--fork", "--mount-proc", home + "/bin/matriarch", "agent", "x"));
        assertEquals("ended orphans that stay: 0\ntold to end\n", outcome.output());
        assertEquals(7, outcome.code());
    }

    @Test
    void launcherWithoutAProgramSaysWhereItLooked() throws Exception {
        Path lonely = temp.toRealPath().resolve("lonely/bin/matriarch");
        script(lonely, Files.readString(LAUNCHER));
        Shell.Outcome outcome = Shell.run(temp, Map.of(), List.of(lonely.toString(), "list"));
        assertEquals(1, outcome.code());
        Path lonelyHome = lonely.getParent().getParent();
        assertEquals("matriarch: no installation found next to " + lonely + ": neither " + lonelyHome + "/lib nor " + lonelyHome
            + "/packaging exists\n", outcome.output());
    }

    /** The arguments Java was started with, one each, preceded by what it saw of its environment. */
    private List<String> run(Map<String, String> changes, String... arguments) throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>(Map.of("JAVA_HOME", java.toString()));
        environment.putAll(changes);
        List<String> command = new ArrayList<>(List.of(home + "/bin/matriarch"));
        command.addAll(List.of(arguments));
        Shell.Outcome outcome = Shell.run(temp, environment, command);
        assertEquals(0, outcome.code(), outcome.output());
        return outcome.output().lines().toList();
    }

    private Path javaOf(String name, String version) throws IOException {
        Path directory = temp.toRealPath().resolve(name);
        script(directory.resolve("bin/java"), """
            #!/bin/sh
            echo "java=$0"
            echo "malloc=$MALLOC_ARENA_MAX"
            echo "locale=$LC_ALL"
            grep SigIgn /proc/self/status
            for argument; do printf '%s\\n' "$argument"; done
            if [ "$argument" = fail ]; then exit 7; fi
            """);
        Files.writeString(directory.resolve("release"), "IMPLEMENTOR=\"Someone\"\nJAVA_VERSION=\"" + version + "\"\nOS_ARCH=\"x86_64\"\n");
        return directory;
    }

    private static void script(Path path, String text) throws IOException {
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
