package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.OnDisk;
import io.matriarch.harness.Part;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica has its data and its log file behind a symbolic link to a bind mount, which goes and comes. */
@Tag(Part.CLUSTERS)
@OnDisk
class LateMountIT {

    private RunningCluster running;
    private LocalAgent member;
    private Path volume;
    private Path point;

    @Test
    void aMemberWaitsForItsVolume(@TempDir Path temporary) throws Exception {
        assumeTrue(ServerAccount.isRoot() && Files.exists(Path.of("/dev/fuse")), "needs root and FUSE");
        Path dir = temporary.toRealPath();
        volume = dir.resolve("volume");
        point = dir.resolve("point");
        try (RunningCluster started = RunningCluster.start(ClusterBuilder.in(dir))) {
            running = started;
            running.writeSlowly();
            member = running.replica();
            moveToVolume();
            startWithoutTheVolume();
            startWhileItHangs();
            loseItWhileRunningAndOverride();
            running.assertNothingLost();
        } finally {
            Shell.must(List.of("sh", "-c", "! mountpoint -q \"$0\" || umount -l \"$0\"", point.toString()));
        }
    }

    private void moveToVolume() throws IOException {
        stop();
        ServerAccount.choose().give(Files.createDirectory(volume));
        ServerAccount.choose().give(Files.createDirectory(point));
        Files.move(member.site().dataDir(), volume.resolve("data"));
        Files.createSymbolicLink(member.site().dataDir(), point.resolve("data"));
        YamlSettings.edit(member, settings -> settings.add("log", Map.of("dir", point)));
        mount();
        member.start();
        running.awaitWhole();
    }

    private void startWithoutTheVolume() throws Exception {
        stop();
        unmount();
        member.start();
        awaitReport("nothing is mounted on " + point);
        for (String command : List.of("list", "events", "doctor")) {
            String output = output(command);
            assertTrue(output.contains("To do without that volume, delete " + record()), output);
        }
        assertEquals(List.of(), List.of(point.toFile().list()));
        long logged = Files.size(volume.resolve("patroni.log"));
        mount();
        running.awaitWhole();
        assertTrue(Files.size(volume.resolve("patroni.log")) > logged);
    }

    /** A FUSE mount that no program serves blocks every access until its device is closed. */
    private void startWhileItHangs() throws Exception {
        stop();
        unmount();
        Process device = new ProcessBuilder("sh", "-c", "exec 3<>/dev/fuse; mount -i -t fuse -o"
                + " fd=3,rootmode=40000,user_id=0,group_id=0,allow_other none \"$0\" && echo && exec sleep 120",
                point.toString()).start();
        try {
            assertEquals('\n', device.getInputStream().read());
            member.start();
            awaitReport("which hangs or cannot be read");
        } finally {
            device.destroyForcibly().waitFor();
            unmount();
        }
        mount();
        running.awaitWhole();
    }

    private void loseItWhileRunningAndOverride() throws IOException {
        long postmaster = member.postmaster().orElseThrow();
        unmount();
        Shell.must(List.of("kill", "-QUIT", Long.toString(postmaster)));
        awaitReport("nothing is mounted on " + point);
        assertEquals(List.of(), List.of(point.toFile().list()));
        Files.delete(record());
        running.awaitWhole();
        assertTrue(Files.exists(point.resolve("data/PG_VERSION")) && Files.exists(volume.resolve("data/PG_VERSION")));
    }

    private Path record() {
        return member.site().dir().resolve("raft/volumes");
    }

    private String output(String command) {
        return InProcess.attempt(running.primary().site().configFile(), command).output().replaceAll("\\s+", " ");
    }

    private void awaitReport(String text) {
        running.await("the cluster shows: " + text,
                () -> running.primary().rest().get("/cluster").filter(got -> got.text().contains(text)).isPresent());
    }

    private void stop() {
        member.terminate();
        assertTrue(member.awaitExit(TimeUnit.SECONDS.toMillis(TriedAgent.STOP_SECONDS)), member.lastWords());
    }

    private void mount() {
        Shell.must(List.of("mount", "--bind", volume.toString(), point.toString()));
    }

    private void unmount() {
        Shell.must(List.of("umount", "--lazy", point.toString()));
    }
}
