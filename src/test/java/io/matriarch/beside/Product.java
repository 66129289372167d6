package io.matriarch.beside;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/** Whose agents and commands they are. */
enum Product {

    /** The programs that {@code matriarch.beside.patroni} names the directory of, with one etcd. */
    PATRONI,
    /** The installation under test. */
    MATRIARCH;

    private static final Optional<Path> PATRONI_DIRECTORY = Optional.ofNullable(System.getProperty("matriarch.beside.patroni")).map(Path::of);

    /** As short as both let them be. */
    private static final String TIMES = "    ttl: 20\n    loop_wait: 1\n    retry_timeout: 3\n";
    private static final String USUAL_TIMES = "    ttl: 30\n    loop_wait: 10\n    retry_timeout: 10\n";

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
        LocalCluster.Plan usual = LocalCluster.Plan.usual(size, dir);
        ServerAccount account = usual.account();
        account.own(dir);
        LocalCluster cluster = LocalCluster.create(new LocalCluster.Plan(size, dir, usual.binDir(), account, launch(dir, account),
                LocalNetwork.loopback(), Replication.ASYNC, ""));
        for (LocalAgent agent : cluster.agents()) {
            Path callback = script(agent.site().dir().resolve("callback.sh"), "echo \"$1 $2\" >> " + callbacks(agent), account);
            StringBuilder section = new StringBuilder("\npostgresql:\n  basebackup:\n  - checkpoint: fast\n  callbacks:\n");
            for (String event : List.of("on_start", "on_stop", "on_restart", "on_reload", "on_role_change")) {
                section.append("    ").append(event).append(": ").append(callback).append('\n');
            }
            String text = Files.readString(agent.site().configFile()).replace("\npostgresql:\n", section).replace(USUAL_TIMES, TIMES);
            Files.writeString(agent.site().configFile(), this == MATRIARCH ? text : text.substring(0, text.indexOf("raft:\n"))
                    + "etcd3:\n  hosts: " + etcd.address(0) + "\n\n" + text.substring(text.indexOf("bootstrap:\n")));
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
