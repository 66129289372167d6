package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tutorial's commands as printed. Only two paths differ: the directory is the test's own, and the launcher is
 * the built one, which never starts Maven.
 */
@Tag(Part.CLUSTERS)
class TutorialIT {

    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?");
    private static final String END_OF_STEP = "-- end of step --";

    /** Where the page shows one of these, the command must print it. Names, ports and times vary. */
    private static final List<String> TELLING = List.of("The cluster stays up", "Leader", "Quorum Standby",
            "INSERT 0 1", "No commit is lost", "Successfully switched over", "Cluster demo works",
            " tea\n coffee\n(2 rows)", "needs attention", "stopped renewing the leader lock",
            "No acknowledged commit is lost", "Configuration changed", "roll restart is complete",
            "restored, recovered and checked", "DROP TABLE", "Connect on the machine of",
            "COPY 3", " tea\n coffee\n cocoa\n(3 rows)");

    /** A block of commands, and the output that the page shows for it, or null. */
    private record Step(String commands, String shown) {

        void check(String output) {
            System.out.println(commands + output);
            if (shown != null) {
                List<String> expected = TELLING.stream().filter(shown::contains).toList();
                assertFalse(expected.isEmpty(), "add a phrase of this output to TELLING:\n" + shown);
                expected.forEach(text -> assertTrue(output.contains(text), text + " is not in:\n" + output));
            }
        }
    }

    @TempDir
    Path dir;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theCommandsPrintWhatThePageShows() throws Exception {
        Program.PGBACKREST.path();
        Path files = dir.resolve("t");
        String page = Files.readString(Path.of("packaging/docs/tutorial.md"))
                .replace("/tmp/tutorial", files.toString()).replace("tools/matriarch", RunningDemo.LAUNCHER);
        List<Step> steps = STEP.matcher(page).results().map(m -> new Step(m.group(1), m.group(2))).toList();
        int cleanUp = steps.size() - 1;
        List<ProcessHandle> agents;
        try (RunningDemo demo = new RunningDemo(dir, "bash", "-c", "exec " + steps.get(0).commands())) {
            demo.awaitOutput("Ctrl-C");
            steps.get(0).check(demo.output());
            runInOneShell(steps.subList(1, cleanUp));
            agents = demo.agents();
        }
        assertEquals(List.of(false, false, false), agents.stream().map(ProcessHandle::isAlive).toList());
        runInOneShell(List.of(steps.get(cleanUp)));
        assertFalse(Files.exists(files));
    }

    /** Stops at the first failed command. Only {@code explain} may exit with 1, which means "needs attention". */
    private void runInOneShell(List<Step> steps) throws IOException, InterruptedException {
        String script = "trap '[[ $? = 1 && $BASH_COMMAND = \"matriarch explain\" ]] || exit 1' ERR\n" + steps.stream()
                .map(step -> step.commands() + "echo " + END_OF_STEP + "\n").collect(Collectors.joining());
        Path log = dir.resolve("shell.log");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(dir.toFile())
                .redirectErrorStream(true).redirectOutput(log.toFile());
        // The reader's profile must not redirect the commands.
        builder.environment().put("PGSERVICE", "missing");
        builder.environment().put("PATRONICTL_CONFIG_FILE", dir.resolve("missing.yml").toString());
        Process shell = builder.start();
        try {
            shell.getOutputStream().close();
            assertEquals(0, shell.waitFor(), Files.readString(log));
        } finally {
            shell.descendants().forEach(ProcessHandle::destroy);
            shell.destroy();
        }
        String[] outputs = Files.readString(log).split(END_OF_STEP, -1);
        for (int i = 0; i < steps.size(); i++) {
            steps.get(i).check(outputs[i]);
        }
    }
}
