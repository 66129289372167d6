package io.matriarch.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real agent and guard with the kernel's softdog, in a User Mode Linux guest without a network. The guest plays
 * {@code watchdog/init}, and this test reads its console.
 */
@Tag(Part.HOSTS)
@Tag(Part.RELEASE)
@Needs({Program.INSMOD, Program.IP, Program.POSTGRES, Program.USER_MODE_LINUX})
class SoftdogIT {

    private static final String GUEST = "guest: ";
    private static final String BOOTED = "booted";
    private static final String RESET = "softdog: Initiating system reboot";

    private final Path console = Path.of("target", "softdog.log");

    @TempDir
    Path temp;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theMachineIsResetOnlyWhenTheKeepalivesOfAPrimaryEnd() throws Exception {
        Process guest = boot(initdb());
        try {
            while (guest.isAlive() && !isOver(events())) {
                guest.waitFor(1, TimeUnit.SECONDS);
            }
        } finally {
            powerOff(guest);
        }

        assertEquals(List.of(BOOTED, "up while fed", "up after a clean stop",
                "up after the guard has killed the server", "freezing the agent and the guard", RESET, BOOTED),
                events(), text());
    }

    /** Runs on the host, because it takes minutes in the guest of a busy machine. */
    private Path initdb() throws IOException, InterruptedException {
        ServerAccount account = ServerAccount.choose();
        account.own(temp);
        Path data = temp.resolve("data");
        List<String> command = new ArrayList<>(account.prefix());
        command.addAll(List.of(Program.POSTGRES.path().resolveSibling("initdb").toString(), "--no-sync", "--no-locale",
                "--auth=trust", "--username=postgres", data.toString()));
        Process initdb = new ProcessBuilder(command).directory(temp.toFile()).redirectErrorStream(true)
                .redirectOutput(console.toFile()).start();
        assertEquals(0, initdb.waitFor(), text());
        return data;
    }

    /** The guest gets a session of its own, because it signals its whole process group when it ends. */
    private Process boot(Path data) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("setsid", Program.USER_MODE_LINUX.command(), "mem=768M",
                "uml_dir=" + temp, "rootfstype=hostfs", "rootflags=/", "ro", "quiet", "con=null", "con0=null,fd:1",
                "init=" + Path.of("src/test/resources/watchdog/init").toAbsolutePath(),
                "INSTALLATION=" + Path.of(System.getProperty("matriarch.home")).toAbsolutePath(),
                "DATA=" + data,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "POSTGRES_BIN=" + Program.POSTGRES.path().getParent(),
                "MODULES=/usr/lib/uml/modules");
        builder.environment().put("TMPDIR", "/dev/shm"); // the guest's memory
        return builder.redirectErrorStream(true).redirectOutput(console.toFile()).start();
    }

    private static boolean isOver(List<String> events) {
        return events.lastIndexOf(BOOTED) > 0 || events.contains("failed");
    }

    private List<String> events() throws IOException {
        List<String> events = new ArrayList<>();
        for (String line : text().lines().toList()) {
            if (line.startsWith(GUEST)) {
                events.add(line.substring(GUEST.length()));
            } else if (line.contains(RESET)) {
                events.add(RESET);
            }
        }
        return events;
    }

    private String text() throws IOException {
        return new String(Files.readAllBytes(console), StandardCharsets.UTF_8);
    }

    /** Each process of the guest is a process of the host. */
    private static void powerOff(Process guest) throws InterruptedException {
        List<ProcessHandle> processes = guest.descendants().toList();
        guest.destroy();
        guest.waitFor(10, TimeUnit.SECONDS);
        processes.forEach(ProcessHandle::destroyForcibly);
        guest.destroyForcibly().waitFor();
    }
}
