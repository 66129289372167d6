package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new primary is lost while its predecessor is being rewound from it. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class InterruptedRewindIT {

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({"QUORUM, false", "SYNC, true"})
    void theThirdMemberIsElected(Replication mode, boolean strict) throws IOException {
        try (RunningCluster running = start(mode)) {
            running.writeSlowly();
            running.changeConfig(Map.of("synchronous_mode_strict", strict,
                    "postgresql", Map.of("pre_promote", "sh -c '" + waitFor("promote") + "'")));
            running.awaitRows(40);
            LocalAgent old = running.primary();
            loseWithWalOfItsOwn(old);
            running.await("a successor has the lock", () -> running.cluster().agents().stream()
                    .anyMatch(agent -> answers(agent, "/leader")));
            old.start();
            running.await("the former primary runs as a standby", () -> answers(old, "/health"));

            Files.createFile(dir.resolve("promote"));
            LocalAgent successor = running.primary();
            running.await("the rewind has begun", () -> Files.exists(old.site().dir().resolve("rewinding")));
            successor.killNode();
            Files.createFile(dir.resolve("fail"));

            running.await("a third primary", () -> running.cluster().primary().isPresent());
            running.awaitWrites();
            running.assertNothingLost();
        }
    }

    private static void loseWithWalOfItsOwn(LocalAgent primary) {
        Freeze.processes(primary.sql().ask("select pid from pg_stat_replication").orElseThrow().stream()
                .map(Long::valueOf).toList());
        assertTrue(primary.sql().ask("select pg_create_restore_point('unsent'), pg_switch_wal()").isPresent());
        primary.killNode();
    }

    private RunningCluster start(Replication mode) throws IOException {
        return RunningCluster.start(ClusterBuilder.in(dir).replication(mode), this::replacePgRewind);
    }

    /** The substitute reports that it has begun to change files, and fails when the test says so. */
    private void replacePgRewind(LocalAgent agent) throws IOException {
        Path script = Files.writeString(agent.site().dir().resolve("pg_rewind"), """
                #!/bin/sh
                case "$*" in *--source-server*) ;; *) exit 0 ;; esac
                echo 'pg_rewind: rewinding from last common checkpoint' >&2
                touch "$(dirname "$0")/rewinding"
                """ + waitFor("fail") + "; exit 1");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        YamlSettings.edit(agent, settings -> settings.add("postgresql.bin_name", Map.of("pg_rewind", script)));
    }

    private String waitFor(String file) {
        return "until test -e " + dir.resolve(file) + "; do sleep 0.1; done";
    }

    private static boolean answers(LocalAgent agent, String path) {
        return agent.rest().get(path).filter(reply -> reply.status() == 200).isPresent();
    }
}
