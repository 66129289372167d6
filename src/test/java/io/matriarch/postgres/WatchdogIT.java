package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.config.WatchdogConfig;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Tick;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The watchdog device under the compiled guard: a real one that is none, and a stand-in that answers as a real one does. */
@Needs(Program.CC)
class WatchdogIT {

    private static final Duration START = Duration.ofSeconds(30);

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private Path device;
    private TestMember a;

    @BeforeEach
    void build() throws Exception {
        TestMember.giveToPostgres(directory);
        device = directory.resolve("device");
        Path home = Files.createDirectory(directory.resolve("guard-programs"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        Path program = home.resolve(GuardFiles.BINARY);
        assertEquals(0, new ProcessBuilder("cc", "-o", program.toString(), "packaging/guard/matriarch-guard.c",
                "src/test/resources/guard/watchdog-device.c").inheritIO().start().waitFor());
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        shared(device, "");
        shared(directory.resolve("device.watchdog"), "10 100 60\n");
    }

    @AfterEach
    void end() {
        if (a != null) {
            a.close();
        }
    }

    private static void shared(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    private void primary(WatchdogConfig.Mode mode, String path) throws IOException {
        a = TestMember.of("a", directory, true, Optional.empty(), GuardFiles.of(directory.resolve("guard-programs"), mode, path));
        a.mustRun(new Operation.Bootstrap());
    }

    private boolean arm(long epoch) {
        a.postgres.feed(new LeaderLock(new MemberName("a"), new LeaseId(epoch), new Revision(epoch)),
                new Tick(TimeUnit.MILLISECONDS.toNanos(Uptime.millis() + 60_000)));
        return a.postgres.arm(new LeaseId(epoch), new Revision(epoch));
    }

    private int timeout() throws IOException {
        return Integer.parseInt(Files.readString(directory.resolve("device.watchdog")).strip().split(" ", -1)[2]);
    }

    private String trouble() {
        return a.look().guard().trouble().orElse("");
    }

    @Test
    void aChangedTtlReachesTheDevice() throws Exception {
        primary(WatchdogConfig.Mode.REQUIRED, device.toString());
        assertTrue(arm(5));
        assertEquals(25, timeout(), "ttl less safety_margin");
        assertEquals(GuardState.armed(new Revision(5)), a.look().guard());
        for (int ttl : new int[] {60, 20, 30}) {
            assertTrue(a.postgres.applySettings(Map.of("ttl", ttl)));
            assertEquals(GuardState.armed(new Revision(5)), a.look().guard());
            assertEquals(ttl - 5, timeout());
        }
        assertTrue(a.postgres.disarm());
        assertTrue(Files.readString(device).endsWith("V"), "stopped");
        assertTrue(a.postgres.applySettings(Map.of("ttl", 40)));
        assertTrue(arm(6));
        assertEquals(35, timeout(), "changed while nobody watched");
    }

    @Test
    void aTimeoutThatTheDeviceRefusesIsNoneOrItsOwnShorterOne() throws Exception {
        shared(directory.resolve("device.watchdog"), "18 100 60\n");
        primary(WatchdogConfig.Mode.REQUIRED, device.toString());
        assertTrue(a.postgres.applySettings(Map.of("ttl", 300)));
        assertTrue(arm(5), "60 s are sooner than 295");
        assertEquals(60, timeout());
        assertTrue(a.postgres.applySettings(Map.of("ttl", 20))); // 15 s for the device
        assertEquals(GuardState.armed(new Revision(5)), a.look().guard(), "it is held on");
        assertFalse(arm(6), "the machine would be reset too late");
        assertTrue(trouble().startsWith("Watchdog device is not usable: " + device + ": its timeout cannot be set so low"), this::trouble);
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        assertFalse(arm(6));
        assertFalse(a.run(new Operation.StartPrimary(START), () -> true).success());
        assertFalse(a.look().alive());
    }

    /** As one that another process holds: only who opens it finds out. */
    @Test
    void aDeviceThatCannotBeOpenedIsNamedWithTheReason() throws Exception {
        primary(WatchdogConfig.Mode.REQUIRED, device.toString());
        Files.setPosixFilePermissions(device, PosixFilePermissions.fromString("r--r--r--"));
        assertFalse(arm(5));
        assertTrue(trouble().startsWith("Watchdog device is not usable: " + device + ": Permission denied; "), this::trouble);
        Files.setPosixFilePermissions(device, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertTrue(arm(5), "mended");
        assertEquals("", trouble());
    }

    @Test
    void whatCanOnlyBeWrittenToIsNoWatchdog() throws Exception {
        primary(WatchdogConfig.Mode.REQUIRED, "/dev/null");
        assertTrue(trouble().startsWith("Watchdog device is not usable: /dev/null: it is not a watchdog device; "), this::trouble);
        assertFalse(arm(5));
        assertTrue(a.look().guard().epoch().isEmpty());
        a.postgres.close();
        a.postgres = a.reopen(GuardFiles.of(directory.resolve("guard-programs"), WatchdogConfig.Mode.AUTOMATIC, "/dev/null"));
        assertTrue(arm(6), "automatic goes on without");
        assertEquals(GuardState.armed(new Revision(6)), a.look().guard());
    }
}
