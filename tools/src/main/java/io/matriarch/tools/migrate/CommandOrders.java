package io.matriarch.tools.migrate;

import io.matriarch.cluster.MemberName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs commands by the shell; {@code $1} is the name of the member and {@code $2} its host. What has no command is told. */
public final class CommandOrders implements Orders {

    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final Optional<String> stop;
    private final Optional<String> start;
    private final Orders otherwise;

    public CommandOrders(Optional<String> stop, Optional<String> start, Orders otherwise) {
        this.stop = stop;
        this.start = start;
        this.otherwise = otherwise;
    }

    @Override
    public void stop(MemberName member, String host, Agent agent) {
        if (stop.isPresent()) {
            run("--stop-command", stop.get(), member, host);
        } else {
            otherwise.stop(member, host, agent);
        }
    }

    @Override
    public void start(MemberName member, String host, Agent agent) {
        if (start.isPresent()) {
            run("--start-command", start.get(), member, host);
        } else {
            otherwise.start(member, host, agent);
        }
    }

    /** Its output is not waited for, since a program that it starts in the background may keep it open. */
    private static void run(String option, String command, MemberName member, String host) {
        try {
            Process process = new ProcessBuilder(List.of("/bin/sh", "-c", command, "sh", member.value(), host))
                    .redirectErrorStream(true).redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null"))).start();
            if (!process.waitFor(LONGEST.toSeconds(), TimeUnit.SECONDS)) {
                process.destroy();
                throw new MigrationException("the " + option + " for " + member + " did not exit in time");
            }
            if (process.exitValue() != 0) {
                byte[] output = process.getInputStream().readNBytes(Math.min(2000, process.getInputStream().available()));
                throw new MigrationException("the " + option + " for " + member + " exited with code " + process.exitValue() + ": "
                        + new String(output, StandardCharsets.UTF_8).strip());
            }
        } catch (IOException e) {
            throw new MigrationException("the " + option + " cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MigrationException("interrupted");
        }
    }
}
