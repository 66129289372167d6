package io.matriarch.packages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A view of this Debian system in which packages can be installed and servers run, and nothing of it reaches the system: what is
 * written stays in memory, processes and network are its own, and all ends with it. It has no Java, and a name that
 * nothing resolves.
 */
final class CopyOfThisSystem implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 120;

    private static final String SETUP = """
            set -e
            mount --make-rprivate /
            mount -t tmpfs -o size=3g tmpfs "$1"
            mkdir "$1/upper" "$1/work" "$1/root"
            mount -t overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" overlay "$1/root"
            mount -t proc proc "$1/root/proc"
            mount --rbind /dev "$1/root/dev"
            mount -t tmpfs tmpfs "$1/root/run"
            mount -t tmpfs -o mode=1777 tmpfs "$1/root/tmp"
            if [ -d "$1/root/usr/lib/jvm" ]; then mount -t tmpfs tmpfs "$1/root/usr/lib/jvm"; fi
            rm -f "$1/root/var/lib/man-db/auto-update" # or each installation would index all manual pages of the system
            ip link set lo up
            hostname stranger
            mkdir "$1/root/run/packages"
            mount --bind "$2" "$1/root/run/packages"
            echo ready
            exec chroot "$1/root" bash -c 'sleep infinity & wait' # which takes note of the end of orphans
            """;

    /** What a command left, both outputs together. */
    record Outcome(int code, String output) {
    }

    private final Process process;
    private final long inside;

    private CopyOfThisSystem(Process process, long inside) {
        this.process = process;
        this.inside = inside;
    }

    /**
     * Skips the test where such a view cannot be made: that takes root, a Debian, and a kernel that lets a layer be put on its root.
     *
     * @param packages a directory that is seen as /run/packages
     */
    static CopyOfThisSystem start(Path directory, Path packages) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Process process = new ProcessBuilder("unshare", "--mount", "--pid", "--fork", "--net", "--uts", "--kill-child", "bash", "-c", SETUP, "setup",
                directory.toString(), packages.toAbsolutePath().toString()).redirectErrorStream(true).start();
        String said = process.inputReader().readLine();
        assumeTrue("ready".equals(said), "no view of this system can be made: " + said);
        return new CopyOfThisSystem(process, process.children().findFirst().orElseThrow().pid());
    }

    /** Runs a line of the shell to its end, as root. */
    Outcome run(String line) throws IOException, InterruptedException {
        Path output = Files.createTempFile("matriarch-packages", ".txt");
        try {
            Process command = shell(line).redirectErrorStream(true).redirectOutput(output.toFile()).start();
            if (!command.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                command.destroyForcibly();
                throw new AssertionError("did not end: " + line + "\n" + Files.readString(output));
            }
            return new Outcome(command.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
        } finally {
            Files.delete(output);
        }
    }

    /** The output of a command that has to succeed. */
    String succeed(String line) throws IOException, InterruptedException {
        Outcome outcome = run(line);
        if (outcome.code() != 0) {
            throw new AssertionError(line + " ended with " + outcome.code() + ":\n" + outcome.output());
        }
        return outcome.output().strip();
    }

    private ProcessBuilder shell(String line) {
        ProcessBuilder builder = new ProcessBuilder(List.of("nsenter", "--target", Long.toString(inside), "--mount", "--pid", "--net", "--uts", "--root", "--wd",
                "/bin/bash", "-c", line));
        // what the build has in its environment is not what a stranger has
        builder.environment().keySet().removeAll(builder.environment().keySet().stream()
                .filter(name -> name.matches("JAVA_.*|MAVEN_.*|(MATRIARCH|PATRONI)_.*")).collect(Collectors.toSet()));
        builder.environment().put("DEBIAN_FRONTEND", "noninteractive");
        return builder;
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
