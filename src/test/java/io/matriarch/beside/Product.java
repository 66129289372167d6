package io.matriarch.beside;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;

/** Whose agents and commands they are. */
enum Product {

    /** The programs that {@code matriarch.beside.patroni} names the directory of, with one etcd. */
    PATRONI,
    /** The installation under test. */
    MATRIARCH;

    private static final Optional<Path> PATRONI_DIRECTORY = Optional.ofNullable(System.getProperty("matriarch.beside.patroni")).map(Path::of);

    /** As short as both let it be. */
    private static final int RETRY_SECONDS = 3;

    /** A command that comes with it, such as {@code patronictl}. */
    Path program(String name) {
        return this == PATRONI ? PATRONI_DIRECTORY.orElseGet(() -> Program.PATRONI.path().getParent()).resolve(name)
                : Path.of(System.getProperty("matriarch.home"), "bin", name);
    }

    /** Name and version of the Patroni that is recorded. */
    static String recorded() throws IOException {
        Process process = new ProcessBuilder(PATRONI.program("patroni").toString(), "--version").start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private AgentLaunch launch(Path dir, ServerAccount account) throws IOException {
        if (this == MATRIARCH) {
            return AgentLaunch.find(account, dir, text -> { });
        }
        return AgentLaunch.launcher(script(dir.resolve("patroni.sh"), "exec " + program("patroni") + " \"$2\"", account));
    }

    /** Writes the configurations of members whose callbacks are written down; starts nothing. */
    LocalCluster create(int size, Path dir, RealEtcd etcd) throws IOException {
        ClusterBuilder builder = ClusterBuilder.in(dir).size(size).replication(Replication.ASYNC);
        ServerAccount account = builder.account();
        account.own(dir);
        builder.launch(launch(dir, account)).everyNode(ClusterSettings::cloneFast)
                .everyNode(settings -> ClusterSettings.tickFast(settings, RETRY_SECONDS));
        if (this == PATRONI) {
            builder.everyNode(settings -> ClusterSettings.useEtcd(settings, etcd.address(0).toString()));
        }
        LocalCluster cluster = builder.create();
        for (LocalAgent agent : cluster.agents()) {
            Path callback = script(agent.site().dir().resolve("callback.sh"), "echo \"$1 $2\" >> " + callbacks(agent), account);
            YamlSettings.edit(agent, settings -> settings.add("postgresql.callbacks", Map.of("on_start", callback,
                    "on_stop", callback, "on_restart", callback, "on_reload", callback, "on_role_change", callback)));
        }
        return cluster;
    }

    static Path callbacks(LocalAgent agent) {
        return agent.site().dir().resolve("callbacks.log");
    }

    static Path script(Path file, String command, ServerAccount account) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        account.give(file);
        return file;
    }
}
