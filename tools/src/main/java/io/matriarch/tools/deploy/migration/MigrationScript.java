package io.matriarch.tools.deploy.migration;

import io.matriarch.config.HostPort;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.Hosts;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Calls the functions of {@code migration-host.sh} on a host. Each call is one SSH session.
 *
 * @param unit   Patroni's unit, without {@code .service}
 * @param source Patroni's configuration, for a host whose unit does not name one
 */
record MigrationScript(Shell shell, String unit, Path source) {

    static final String THIS_HOST = "localhost";
    private static final String FUNCTIONS = functions();

    /** Runs a script as root on a host, and returns its output. */
    interface Shell {
        String run(String host, String script, String input);

        static Shell of(Hosts hosts) {
            // Only a node's address matters for running a script.
            return (host, script, input) -> hosts.query(new ClusterNode(new Node(host, List.of(host)),
                    new HostPort(host, 1), ClusterNode.Kind.VOTER), script, input).orElseThrow();
        }
    }

    private static String functions() {
        try (InputStream script = MigrationScript.class.getResourceAsStream("migration-host.sh")) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^#.*\n", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String words(Collection<?> values) {
        return values.stream().map(value -> ShellWord.of(value.toString())).collect(Collectors.joining(" "));
    }

    HostSurvey survey(String host) {
        return new HostSurvey(call(host, "survey"));
    }

    String call(String host, String calls) {
        return call(host, calls, "");
    }

    String call(String host, String calls, String input) {
        return shell.run(host, "unit=" + ShellWord.of(unit) + "\nsource=" + ShellWord.of(source.toString()) + "\n"
                + FUNCTIONS + calls, input);
    }
}
