package io.matriarch.tools.deploy.setup;

import io.matriarch.tools.cli.AbortedError;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option and the question of {@code setup} for {@code synchronous_mode}. */
final class SetupSynchronousMode {

    private static final String KEY = "bootstrap.dcs.synchronous_mode";
    private static final String OFF = "off";
    private static final List<String> MODES = List.of(OFF, "on", "quorum");

    @Option(names = "--synchronous-mode", paramLabel = "off|on|quorum", description = {
        "Whether commits wait for a replica. With off, a failover may lose the last commits.",
        "Default: off; with --force, the earlier mode."})
    private Optional<String> mode = Optional.empty();

    void validate(boolean isNewCluster) {
        if (mode.isEmpty()) {
            return;
        }
        if (!MODES.contains(mode.get())) {
            throw new UsageError("Invalid value for option '--synchronous-mode': " + unknown(mode.get()));
        }
        if (!isNewCluster) {
            throw new UsageError("--synchronous-mode is only for a new cluster. Once the cluster runs, use:"
                    + " matriarch edit-config -s synchronous_mode=" + mode.get());
        }
    }

    /** Must be the last question: the answers of a script may end before it, which selects the default. */
    void ask(Terminal terminal, YamlEdit earlier) {
        String fallback = value(earlier);
        while (mode.isEmpty()) {
            String answer;
            try {
                answer = terminal.ask("Synchronous mode: off (a failover may lose the last commits), on or quorum",
                        fallback);
            } catch (AbortedError endOfInput) {
                terminal.line(fallback);
                return;
            }
            if (MODES.contains(answer) || answer.equals(fallback)) {
                mode = Optional.of(answer);
            } else {
                terminal.line(unknown(answer));
            }
        }
    }

    /** Returns a generated file with the chosen mode. */
    YamlEdit apply(YamlEdit file, YamlEdit earlier) {
        return value(earlier).equals(OFF) ? file : file.set(KEY, value(earlier));
    }

    /** Warns that a rewritten file does not change a cluster that has already been bootstrapped. */
    void report(Terminal terminal, YamlEdit earlier, String command) {
        if (earlier.get(KEY).isPresent() && !earlier.get(KEY).get().equals(value(earlier))) {
            terminal.line("If the cluster has already started, also run: " + command
                    + " edit-config -s synchronous_mode=" + value(earlier) + "\n");
        }
    }

    private String value(YamlEdit earlier) {
        return mode.orElse(earlier.get(KEY).orElse(OFF));
    }

    private static String unknown(String typed) {
        return "'" + typed + "' is not off, on or quorum";
    }
}
