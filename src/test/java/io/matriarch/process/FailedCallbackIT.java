package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A callback fails on a replica, and the commands run on another member. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class FailedCallbackIT {

    private static final String ERROR = "on_restart exited with code 3 (Permission denied)";
    /** Leaves a process behind that writes to standard error after the agent has died. */
    private static final String SCRIPT = """
            cd "${0%/*}"
            test -e repaired && exit 0
            (while test -e callback -a ! -e killed; do sleep 0.2; done
             for i in 1 2 3; do echo "late line $i" >&2; sleep 0.2; done; touch survived) &
            echo 's3cret: Permission denied' >&2
            exit 3
            """;

    @Test
    void itIsReportedUntilItSucceeds(@TempDir Path dir) throws IOException {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir), FailedCallbackIT::configure)) {
            running.writeSlowly();
            LocalAgent other = running.primary();
            LocalAgent replica = running.replica();
            Path home = replica.site().dir();

            replica.rest().post("/restart", Map.of());
            for (String command : List.of("events", "doctor", "explain")) {
                running.await(command + " names the failure", () -> output(other, command).contains(ERROR));
            }
            for (String route : List.of("/doctor", "/events", "/patroni", "/cluster")) {
                assertFalse(get(replica, route).contains("s3cret"), route);
            }

            replica.kill9();
            Files.createFile(home.resolve("killed"));
            running.await("the callback's process survives", () -> Files.exists(home.resolve("survived")));
            assertTrue(Files.readString(replica.site().log()).contains("late line 2"));
            replica.start();
            running.await("the next agent knows the failure", () -> output(other, "doctor").contains(ERROR));

            running.awaitWhole(); // the store may still describe the killed agent
            running.await("the next agent has seen its server",
                    () -> replica.rest().get("/replica").filter(reply -> reply.status() == 200).isPresent());
            Files.createFile(home.resolve("repaired"));
            replica.rest().post("/restart", Map.of());
            running.await("the success", () -> output(other, "events").contains("on_restart succeeded"));
            running.await("the finding ends", () -> replica.rest().get("/doctor")
                    .filter(reply -> reply.text().matches("(?s).*\"failed_hooks\": ?\\[].*")).isPresent());
        }
    }

    /** On a busy machine, the doctor needs more than the two seconds that a drill waits for an answer. */
    private static String get(LocalAgent agent, String route) throws IOException {
        URLConnection connection = URI.create(agent.site().restUrl() + route).toURL().openConnection();
        connection.setReadTimeout(60_000);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String output(LocalAgent agent, String command) {
        return InProcess.attempt(agent.site().configFile(), command).output();
    }

    private static void configure(LocalAgent agent) throws IOException {
        Path script = Files.writeString(agent.site().dir().resolve("callback"), SCRIPT);
        YamlSettings.edit(agent,
                settings -> settings.add("postgresql.callbacks", Map.of("on_restart", "sh " + script)));
    }
}
