package io.matriarch.tools;

import io.matriarch.removal.MountTable;
import io.matriarch.removal.Proof;
import io.matriarch.removal.Removals;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.Closing;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.DrillException;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.PostgresInstall;
import io.matriarch.tools.drill.PostgresPrograms;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Everything a drill stands on: PostgreSQL, the user to run as, a directory, and the promise that nothing is left behind,
 * also when the operator interrupts.
 */
final class DrillGround implements AutoCloseable {

    private final Narrator narrator;
    private final PostgresPrograms programs;
    private final ServerAccount account;
    private final Path dir;
    private final Thread atExit = new Thread(this::interrupted, "drill-exit");
    private boolean keepFiles;
    private AgentLaunch launch;
    private final List<LocalCluster> clusters = new ArrayList<>();
    private int counted;

    private DrillGround(Narrator narrator, PostgresPrograms programs, ServerAccount account, Path dir, boolean keepFiles) {
        this.narrator = narrator;
        this.programs = programs;
        this.account = account;
        this.dir = dir;
        this.keepFiles = keepFiles;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Prepares a ground, runs the drill on it and cleans up. Returns the drill's exit code, or 1 if it fails. */
    static int use(Narrator narrator, Optional<Path> dir, Optional<Path> binDir, ToIntFunction<DrillGround> drill) {
        try (DrillGround ground = prepare(narrator, dir, binDir)) {
            try {
                return drill.applyAsInt(ground);
            } catch (DrillException e) {
                ground.failed(e);
                return 1;
            }
        } catch (DrillException e) {
            return narrator.failed(e);
        }
    }

    /** @throws DrillException when something is missing, with the way out */
    private static DrillGround prepare(Narrator narrator, Optional<Path> dir, Optional<Path> binDir) {
        PostgresPrograms programs = binDir.isPresent()
                ? PostgresPrograms.at(binDir.get().toAbsolutePath()).orElseThrow(() -> new DrillException(
                "PostgreSQL 13 or newer was not found in " + binDir.get()))
                : new PostgresInstall(narrator::say).find();
        narrator.say("PostgreSQL " + programs.version() + " from " + programs.binDir());
        ServerAccount account = ServerAccount.choose();
        account.dropTo().ifPresent(user -> narrator.say("PostgreSQL refuses to run as root, so agents and servers run as user "
                + user));
        Path place = directory(account, dir);
        narrator.say("The files of this run are in " + place);
        return new DrillGround(narrator, programs, account, place, dir.isPresent());
    }

    /** A new cluster, not started yet. It is stopped at the end, unless that was done before. */
    synchronized LocalCluster cluster(int size, LocalNetwork network, Replication replication) {
        return cluster(size, network, replication, LocalCluster::create);
    }

    /** The same, made by somebody else from the plan of an ordinary one. */
    synchronized LocalCluster cluster(int size, LocalNetwork network, Replication replication, Function<LocalCluster.Plan, LocalCluster> maker) {
        try {
            launch = launch == null ? AgentLaunch.find(account, dir, narrator::say) : launch;
            Path place = Files.createDirectory(dir.resolve("run" + ++counted));
            LocalCluster cluster = maker.apply(ClusterBuilder.in(place).size(size).binDir(programs.binDir())
                    .account(account).launch(launch).network(network).replication(replication).plan());
            clusters.removeIf(LocalCluster::isStopped);
            clusters.add(cluster);
            return cluster;
        } catch (IOException e) {
            throw new DrillException("cannot create a directory in " + dir + ": " + e.getMessage(), e);
        }
    }

    /** PostgreSQL's programs. */
    Path binDir() {
        return programs.binDir();
    }

    /** For files beside those of the clusters. */
    Path place() {
        return dir;
    }

    /** Tells of a failure and keeps the files, which show what happened. */
    synchronized void failed(DrillException e) {
        narrator.failed(e);
        narrator.say("The files of this run are kept in " + dir);
        keepFiles = true;
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // The operator has interrupted; the hook does the rest.
            return;
        }
        stop();
    }

    private void interrupted() {
        narrator.say("");
        narrator.step("stopping everything");
        narrator.hush();
        try {
            stop();
        } catch (DrillException e) {
            System.err.println("Error: " + e.getMessage());
        }
    }

    private synchronized void stop() {
        Closing.all(clusters);
        if (!keepFiles) {
            delete(dir);
        }
    }

    private static Path directory(ServerAccount account, Optional<Path> wanted) {
        try {
            if (wanted.isPresent()) {
                Path dir = Files.createDirectories(wanted.get().toAbsolutePath().normalize());
                try (Stream<Path> content = Files.list(dir)) {
                    if (content.findAny().isPresent()) {
                        throw new DrillException(dir + " is not empty; name another directory with --dir");
                    }
                }
                account.own(dir);
                return dir.toRealPath();
            }
            for (String parent : List.of(System.getProperty("java.io.tmpdir"), "/tmp", "/var/tmp")) {
                Path dir = Files.createTempDirectory(Path.of(parent), "matriarch-");
                account.own(dir);
                if (account.canRead(dir)) {
                    return dir.toRealPath();
                }
                Files.delete(dir);
            }
            throw new DrillException("no directory is accessible to the servers; specify one with --dir");
        } catch (IOException e) {
            throw new DrillException("cannot create a directory: " + e.getMessage(), e);
        }
    }

    private static void delete(Path dir) {
        try {
            Proof proof = Proof.ownCopy("the drill has ended", MountTable.read());
            if (proof.mounts().isMountPoint(dir)) {
                try (Stream<Path> content = Files.list(dir)) {
                    Removals.remove(dir, content.toList(), proof, Map.of());
                }
            } else {
                Removals.remove(dir, proof);
            }
        } catch (IOException e) {
            throw new DrillException("cannot remove " + dir + ": " + e.getMessage(), e);
        }
    }
}
