package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The process {@code matriarch witness} and its signals. */
class WitnessIT {

    private static final String PROGRAM = System.getProperty("matriarch.home") + "/bin/matriarch";
    private static final long PATIENCE_SECONDS = 60;

    @TempDir
    private Path directory;
    private Path file;
    private Path log;
    private String settings;

    @BeforeEach
    void configure() throws IOException {
        file = directory.resolve("witness.yml");
        log = directory.resolve("log");
        settings = "etcd_adapter: off\nraft: {data_dir: " + directory.resolve("raft") + ", self_addr: '" + FreeAddresses.address()
                + "'}\nlog: {format: '%(message)s', level: ";
        Files.writeString(file, settings + "INFO}\n");
    }

    /** @param beforehand what the shell does that becomes the witness */
    private Process start(String beforehand) throws IOException {
        return new ProcessBuilder("/bin/sh", "-c", beforehand + "exec \"$0\" witness \"$1\"", PROGRAM, file.toString())
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    @Test
    void hangupReadsTheSettingsOfTheLogAnewAndAPoliteEndIsZero() throws Exception {
        Process witness = start("");
        try {
            await("Witness of group /service listening for peers");
            hangUp(witness);
            await("No local configuration items changed.");
            Files.writeString(file, settings + "NONSENSE}\n");
            hangUp(witness);
            await("The configuration was not reloaded, the former one stays in effect: " + file + ":3: log.level");
            Files.writeString(file, settings + "DEBUG}\n");
            hangUp(witness);
            await("Reloaded the configuration.");
            witness.destroy();
            assertTrue(witness.waitFor(30, TimeUnit.SECONDS));
            assertEquals(0, witness.exitValue());
        } finally {
            witness.destroyForcibly();
        }
    }

    @Test
    void aHangupIsHeededByWhatNohupStarted() throws Exception {
        Process witness = start("trap '' HUP; ");
        try {
            await("Witness of group /service listening for peers");
            hangUp(witness);
            await("No local configuration items changed.");
        } finally {
            witness.destroyForcibly();
        }
    }

    /** With the memory that an agent has: what a client puts and asks for must not end it, since it would end all at once. */
    @Test
    void noClientFillsItsMemory() throws Exception {
        HostPort address = FreeAddresses.address();
        ClusterSettings.openAdapter(YamlSettings.parse(settings + "INFO}\n"), address).write(file);
        Process witness = start("");
        try {
            await("Witness of group /service listening for peers");
            awaitReads(address);
            String value = "x".repeat(1_000_000);
            int puts = 0;
            while (etcdctl(address, value, "put", "k" + puts) == 0) {
                assertTrue(++puts < 100, "there is room for everything");
            }
            String refusal = Files.readString(directory.resolve("etcdctl"));
            assertTrue(refusal.contains("database space exceeded"), refusal);
            assertTrue(puts > 1, "nothing was put");
            assertEquals(0, etcdctl(address, "", "get", "--prefix", "k"));
            assertEquals(1, etcdctl(address, "\n" + "get --prefix k\n".repeat(100) + "\n\n", "txn"), "a hundred times everything");
            assertEquals(0, etcdctl(address, "", "del", "--prefix", "k"));
            assertTrue(witness.isAlive());
        } finally {
            witness.destroyForcibly();
        }
    }

    /** The witness listens before its group has a leader. */
    private void awaitReads(HostPort address) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (etcdctl(address, "", "get", "k") != 0) {
            assertTrue(System.nanoTime() - deadline < 0, Files.readString(directory.resolve("etcdctl")));
            Poll.pause();
        }
    }

    private int etcdctl(HostPort address, String input, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--dial-timeout=20s", "--command-timeout=20s", "--endpoints=" + address));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(directory.resolve("etcdctl").toFile());
        builder.environment().put("ETCDCTL_API", "3");
        Process process = builder.start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.US_ASCII));
        }
        return process.waitFor();
    }

    private static void hangUp(Process process) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder("kill", "-HUP", Long.toString(process.pid())).start().waitFor());
    }

    /** Waits until a line of the log begins so. */
    private void await(String start) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (Files.readAllLines(log).stream().noneMatch(line -> line.startsWith(start))) {
            assertTrue(System.nanoTime() - deadline < 0, "no line '" + start + "' in: " + Files.readString(log));
            Poll.pause();
        }
    }
}
