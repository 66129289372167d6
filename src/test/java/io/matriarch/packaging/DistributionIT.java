package io.matriarch.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.architecture.Pages;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the package phase leaves: a directory to run from and the same as a file. */
@Tag(Part.DEFAULT)
class DistributionIT {

    private static final Path BUILT = Path.of("packaging/target/matriarch").toAbsolutePath();

    @TempDir
    private Path temp;

    @Test
    void everythingAnOperatorNeedsIsThere() throws IOException {
        for (String file : List.of("bin/matriarch", "bin/patronictl", "bin/patroni", "docs/compatibility.md", "bin/record-classes", "lib/matriarch.jar", "etc/matriarch.yml", "etc/witness.yml",
            "etc/haproxy.cfg", "etc/monitoring/alerts.yml", "systemd/matriarch.service", "systemd/matriarch-waiting.service", "systemd/matriarch-witness.service",
            "README.md")) {
            assertTrue(Files.isReadable(BUILT.resolve(file)), file);
        }
        assertTrue(Files.isExecutable(BUILT.resolve("bin/matriarch")));
        assertEquals(List.of(), Pages.deadLinks(BUILT.resolve("README.md"), BUILT.resolve("docs")));
    }

    @Test
    void theDrillsHaveAJarOfTheirOwnThatTheMainJarNames() throws IOException {
        URL[] main = {BUILT.resolve("lib/matriarch.jar").toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(main, null)) {
            for (String file : List.of("drill/LocalCluster.class", "bench/LoadBench.class", "bench/load.py.txt")) {
                List<URL> found = Collections.list(loader.getResources("io/matriarch/tools/" + file));
                assertEquals(1, found.size(), file + " is in " + found);
                assertTrue(found.get(0).getPath().contains("-drills.jar!"), found::toString);
            }
        }
    }

    @Test
    void aCopyNeedsClassArchivesOfItsOwn() throws Exception {
        Path copy = temp.resolve("copy");
        assertEquals(0, Shell.run(temp, Map.of(), List.of("cp", "-a", BUILT.toString(), copy.toString())).code());
        Map<String, String> cannotRecord = Map.of("TMPDIR", temp.resolve("missing").toString());
        String output = Shell.run(temp, cannotRecord, List.of(copy + "/bin/record-classes")).output();
        assertTrue(output.contains("cannot create a temporary directory"), output);
    }

    @Test
    @Tag(Part.LONG)
    void anOlderJarNeedsNewClassArchives() throws Exception {
        String script = """
                cp -a "$0" copy && sed -i "s#$0#$(pwd -P)/copy#" $(find copy/cds -name path -o -name jars)
                copy/bin/record-classes
                touch -d 2020-01-01 copy/lib/matriarch.jar
                copy/bin/record-classes
                """;
        Map<String, String> cannotRecord = Map.of("TMPDIR", temp.resolve("missing").toString());
        String output = Shell.run(temp, cannotRecord, List.of("sh", "-c", script, BUILT.toString())).output();
        assertTrue(output.matches("(?s).*already has the class archives.*cannot create a temporary.*"), output);
    }

    @Test
    @Tag(Part.LONG)
    void theVersionIsThatOfThePomAndTheCommitStaysOutOfStandardOutput() throws Exception {
        String version = "matriarch " + Files.readString(Path.of("pom.xml")).split("</?version>", 3)[1] + "\n";
        String commit = Files.exists(Path.of(".git")) ? "commit [0-9a-f]{8,}(\\.dirty)?\n" : "";
        String both = Shell.run(temp, Map.of(), List.of(BUILT + "/bin/matriarch", "--version")).output();
        assertTrue(both.matches(version + commit), both);
        assertEquals(version, Shell.run(temp, Map.of(), List.of("sh", "-c", "\"$0\" --version 2>/dev/null", BUILT + "/bin/matriarch")).output());
        assertEquals(version, Shell.run(temp, Map.of(), List.of(BUILT + "/bin/patronictl", "--version")).output());
    }

    @Test
    @Tag(Part.LONG)
    void theNamesOfPatroniAreAnsweredTo() throws Exception {
        assertEquals("patroni 4.1.4", Shell.run(temp, Map.of(), List.of(BUILT + "/bin/patroni", "--version")).output().strip());
        assertEquals("patronictl version 4.1.4", Shell.run(temp, Map.of(), List.of(BUILT + "/bin/patronictl", "version")).output().strip());
        Path link = Files.createSymbolicLink(temp.resolve("patronictl"), BUILT.resolve("bin/matriarch"));
        Shell.Outcome wrong = Shell.run(temp, Map.of(), List.of(link.toString(), "list", "--no-such-option"));
        assertEquals(2, wrong.code());
        assertTrue(wrong.output().contains("Try 'patronictl list --help' for help."), wrong.output());
        Shell.Outcome agent = Shell.run(temp, Map.of(), List.of(BUILT + "/bin/patroni", "--validate-config", "/no/such/file.yml"));
        assertEquals(1, agent.code(), agent.output());
    }

    @Test
    @Needs(Program.POSTGRES)
    @Tag(Part.LONG)
    void whatAgentsCouldNotUseInTheFirstDynamicConfigurationIsAnError() throws Exception {
        Path file = temp.resolve("sample.yml");
        assertEquals(0, Shell.run(temp, Map.of(), List.of(BUILT + "/bin/patroni", "--generate-sample-config", file.toString())).code());
        Files.writeString(file, Files.readString(file).replace(": /var/lib/", ": " + temp + "/")); // an ordinary user may not write there
        List<String> check = List.of(BUILT + "/bin/patroni", "--validate-config", "-i", file.toString());
        Shell.Outcome sample = Shell.run(temp, Map.of(), check);
        assertEquals(0, sample.code(), sample.output());
        Files.writeString(file, Files.readString(file).replace("\n  dcs:\n", "\n  dcs:\n    synchronous_node_count: 0\n"));
        Shell.Outcome wrong = Shell.run(temp, Map.of(), check);
        assertEquals(1, wrong.code());
        assertTrue(wrong.output().contains("bootstrap.dcs.synchronous_node_count: '0' is not valid"), wrong.output());
    }

    @Test
    void theGuardIsThereAsSourceForTheShellAndWhereThereIsACompilerBuilt() throws Exception {
        assertTrue(Files.isReadable(BUILT.resolve("guard/matriarch-guard.c")));
        Shell.Outcome shell = Shell.run(temp, Map.of(), List.of("/bin/bash", BUILT + "/guard/matriarch-guard.sh", "--version"));
        assertEquals("matriarch-guard 1 shell", shell.output().strip());
        boolean compiler = Shell.run(temp, Map.of(), List.of("/bin/sh", "-c", "command -v cc || command -v gcc || command -v clang")).code() == 0;
        assertEquals(compiler, Files.isExecutable(BUILT.resolve("guard/matriarch-guard")));
        if (compiler) {
            assertEquals("matriarch-guard 1 binary", Shell.run(temp, Map.of(), List.of(BUILT + "/guard/matriarch-guard",
                "--version")).output().strip());
        }
    }

    /** After a freeze everything wants the processor at once, clients' backends too. */
    @Test
    void theGuardRunsBeforeAllThatItWatches() throws Exception {
        Path guard = BUILT.resolve("guard/matriarch-guard");
        Program.require(Files.isExecutable(guard), "the compiled guard", "gcc libc6-dev");
        assumeTrue(Shell.run(temp, Map.of(), List.of("chrt", "--rr", "1", "true")).code() == 0, "real-time scheduling needs root");
        String policies = Shell.run(temp, Map.of(), List.of(guard.toString(), "--run", temp.resolve("run").toString(), "--name", "sh", "--",
                "/bin/sh", "-c", "chrt -p $PPID; chrt -p $$")).output();
        assertEquals(List.of("SCHED_RR|SCHED_RESET_ON_FORK", "SCHED_OTHER"),
                policies.lines().filter(line -> line.contains("policy: ")).map(line -> line.replaceFirst(".*: ", "")).toList(), policies);
    }

    @Test
    void classesWereRecordedAndAreUsed() throws Exception {
        for (String archive : List.of("agent", "cli")) {
            assertTrue(Files.exists(BUILT.resolve("cds/" + archive + ".jsa")), archive);
        }
        Path loaded = temp.resolve("loaded.txt");
        Shell.run(temp, Map.of("MATRIARCH_JAVA_OPTS", "-Xlog:class+load:file=" + loaded), List.of(BUILT + "/bin/matriarch", "list"));
        long shared = lines(loaded, "shared objects file (top)");
        // Classes as old as those of picocli cannot be recorded.
        long own = lines(loaded, BUILT + "/lib/") - lines(loaded, BUILT + "/lib/picocli");
        assertTrue(shared > 10 * own, shared + " classes came from the archive, " + own + " from the jars");
    }

    @Test
    @Tag(Part.LONG)
    void fileUnpacksToARunnableProgram() throws Exception {
        Path file;
        try (Stream<Path> files = Files.list(BUILT.getParent())) {
            file = files.filter(f -> f.getFileName().toString().matches("matriarch-[0-9.]+\\.tar\\.gz")).findFirst().orElseThrow();
        }
        assertEquals(0, Shell.run(temp, Map.of(), List.of("tar", "xzf", file.toString())).code());
        Path unpacked = temp.resolve(file.getFileName().toString().replace(".tar.gz", ""));
        assertTrue(Files.isExecutable(unpacked.resolve("bin/matriarch")));
        assertFalse(Files.exists(unpacked.resolve("cds")), "recorded classes are bound to a path");
        Shell.Outcome here = Shell.run(temp, Map.of(), List.of(BUILT + "/bin/matriarch", "--help"));
        Shell.Outcome there = Shell.run(Path.of("/"), Map.of(), List.of(unpacked + "/bin/matriarch", "--help"));
        assertEquals(here, there);
        assertFalse(here.output().isBlank());
    }

    private static long lines(Path file, String text) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.filter(l -> l.contains(text)).count();
        }
    }
}
