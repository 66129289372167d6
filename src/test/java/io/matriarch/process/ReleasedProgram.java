package io.matriarch.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.AgentSite;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The program of the released version beside that of today, for agents that change from one to the other.
 *
 * @param released its installation
 * @param current  that of today
 * @param launch   starts each agent by the program that its directory names
 */
record ReleasedProgram(Path released, Path current, AgentLaunch launch) {

    private static final String NAMED = "program";

    /**
     * Both where the account of the servers may read them.
     *
     * @param which a commit, which is built from the repository, or the directory of an installation
     */
    static ReleasedProgram find(String which, Path dir) throws Exception {
        Path built = Files.isDirectory(Path.of(which)) ? Path.of(which) : build(which);
        Path released = readable(built.toAbsolutePath(), dir.resolve("released"));
        Path current = readable(Path.of(System.getProperty("matriarch.home")), dir.resolve("current"));
        Path script = dir.resolve("launch");
        Files.writeString(script, "#!/bin/sh\nexec \"$(cat \"$(dirname \"$2\")/" + NAMED + "\")/bin/matriarch\" \"$@\"\n");
        run(dir, "chmod -R a+rX . && chmod a+x launch");
        return new ReleasedProgram(released, current, AgentLaunch.launcher(script));
    }

    /** The agent runs that program from its next start on. */
    static void use(AgentSite site, Path program) throws IOException {
        Path file = site.dir().resolve(NAMED);
        Files.writeString(file, program + "\n");
        ServerAccount.choose().give(file);
    }

    /** Ends the agent with its PostgreSQL, and starts it with the program of today. */
    void replace(LocalAgent agent) throws IOException {
        agent.terminate();
        assertEquals(true, agent.awaitExit(TriedAgent.STOP_SECONDS * 1000), agent::lastWords);
        use(agent.site(), current);
        agent.start();
    }

    /** Returns the installation of a commit. It is built once, and kept in {@code target/released}. */
    private static Path build(String revision) throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "rev-parse", "--verify", "--quiet", revision + "^{commit}").redirectErrorStream(true).start();
        String commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, git.waitFor(), () -> revision + " is neither a directory nor a commit of this checkout. In a shallow clone, run git fetch --unshallow. "
                + commit);
        Path sources = Path.of("target/released", commit).toAbsolutePath();
        Files.createDirectories(sources);
        buildOnce(commit, sources);
        return sources.resolve("packaging/target/matriarch");
    }

    /** Test classes run in several JVMs at once, and may need the same release. */
    private static synchronized void buildOnce(String commit, Path sources) throws IOException, InterruptedException {
        Path complete = sources.resolve("complete");
        try (FileChannel lock = FileChannel.open(sources.resolve("lock"), CREATE, WRITE); FileLock _ = lock.lock()) {
            if (Files.exists(complete)) {
                return;
            }
            run(Path.of("").toAbsolutePath(), "git archive " + commit + " | tar -x -C '" + sources + "'");
            run(sources, "sed -i 's,<arg>-Werror</arg>,,' pom.xml"); // later compilers have further warnings
            run(sources, "MAVEN_OPTS=\"-XX:TieredStopAtLevel=1 $MAVEN_OPTS\" mvn -q -B --ignore-transitive-repositories"
                    + " -pl packaging -am package -DskipTests");
            // On Java 25, the first releases mix errors about their recorded classes into the output of commands.
            run(sources, "grep -q cds=off tools/matriarch || rm -r packaging/target/matriarch/cds");
            Files.createFile(complete);
        }
    }

    /**
     * Returns the installation, or a copy if the account of the servers cannot read it. Programs start more slowly from a copy, because recorded
     * classes are bound to the place where they were recorded.
     */
    private static Path readable(Path from, Path to) throws Exception {
        if (ServerAccount.choose().canRead(from.resolve("lib"))) {
            return from;
        }
        run(from, "mkdir '" + to + "' && tar --exclude=./cds -c . | tar -x -C '" + to + "'");
        return to;
    }

    private static void run(Path directory, String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(List.of("/bin/sh", "-ec", script)).directory(directory.toFile()).inheritIO().start();
        assertEquals(0, process.waitFor(), script);
    }
}
