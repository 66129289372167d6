package io.matriarch.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Machines at 192.0.2.1 and up, on a private network, with stand-ins for ssh and systemd. Needs root. */
final class Machines implements AutoCloseable {

    private final Path directory;
    private final Process network;

    Machines(Path directory, int count) throws IOException {
        this.directory = directory;
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String script : List.of("network", "ssh", "systemctl")) {
            try (InputStream text = Machines.class.getResourceAsStream("/adoption/" + script)) {
                Files.copy(text, bin.resolve(script));
            }
            Files.setPosixFilePermissions(bin.resolve(script), Files.getPosixFilePermissions(directory));
        }
        network = builder("unshare", "--net", "--mount-proc", "--pid", "--kill-child", "bin/network",
                System.getProperty("matriarch.home"), String.valueOf(count)).start();
        assertEquals("ready", network.inputReader(StandardCharsets.UTF_8).readLine());
    }

    private ProcessBuilder builder(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", "/mnt/bin:" + System.getProperty("java.home") + "/bin:/usr/sbin:/usr/bin");
        return builder;
    }

    /** Runs a script as root, and returns its output, a character for each byte. Every command must succeed. */
    String run(int machine, String script) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Files.deleteIfExists(output);
        Files.writeString(directory.resolve("script"), "cd /srv; trap 'echo \"failed: $BASH_COMMAND\"' ERR\n"
                + script + "\n");
        String first = String.valueOf(network.children().findFirst().orElseThrow().pid());
        int code = builder("nsenter", "--target", first, "--pid", "--mount", "/mnt/bin/ssh", "root@192.0.2." + machine,
                "bash -e /mnt/script </dev/null").redirectOutput(output.toFile()).start().waitFor();
        String text = Files.readString(output, StandardCharsets.ISO_8859_1).strip();
        assertEquals(0, code, text + "\nLog of the machine:\n" + log(machine));
        return text;
    }

    /** Repeats a command until it succeeds. */
    void await(int machine, String command) throws IOException, InterruptedException {
        run(machine, "until { " + command + "; } >/run/attempt 2>&1; do\n"
                + "  test $SECONDS -lt 150 || { cat /run/attempt; exit 1; }; sleep 0.5\ndone");
    }

    /** Returns what Matriarch's services have logged. */
    String log(int machine) throws IOException {
        Path file = directory.resolve(machine + "/log/matriarch.log");
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    @Override
    public void close() throws IOException {
        network.getOutputStream().close();
        assertEquals(0, network.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue());
    }
}
