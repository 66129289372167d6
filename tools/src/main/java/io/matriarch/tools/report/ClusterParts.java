package io.matriarch.tools.report;

import io.matriarch.cluster.MemberName;
import io.matriarch.tools.cli.ClusterAccess;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlContext;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.YamlText;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Collects what the store and the members say, mostly by running other commands concurrently in this process. */
final class ClusterParts {

    private static final List<String> COMMANDS =
            List.of("list", "doctor", "explain", "explain failover", "events", "history", "raft members");
    /** A command waits for several answers in turn. */
    private static final int ANSWERS = 6;

    private record State(ClusterAccess.Known known, Map<MemberName, String> statuses) {
    }

    private final Invocation root;
    private final ReportCommand.Commands commands;
    private final List<String> rootOptions;

    ClusterParts(Invocation root, ReportCommand.Commands commands, List<String> rootOptions) {
        this.root = root;
        this.commands = commands;
        this.rootOptions = rootOptions;
    }

    void collect(Report report) {
        Duration limit = root.context().timeout().limit().multipliedBy(ANSWERS);
        CompletableFuture<State> state = Report.start(limit, this::readState);
        Map<String, CompletableFuture<String>> outputs = new TreeMap<>();
        for (String command : COMMANDS) {
            outputs.put("cluster/" + command.replace(' ', '-') + ".txt", Report.start(limit, () -> output(command)));
        }
        report.await("cluster/config.yml", state).ifPresent(read -> add(report, read));
        outputs.forEach((name, output) -> report.await(name, output).ifPresent(text -> report.addText(name, text)));
    }

    private State readState() {
        try (CtlSession session = CtlSession.open(root, Optional.empty())) {
            ClusterAccess.Known known = session.store().readKnown();
            return new State(known, session.ask(known.view(), "patroni", CommandTimeout.BRIEF));
        }
    }

    private static void add(Report report, State state) {
        report.addDocument("cluster/config.yml", state.known().view().config().document());
        if (!state.known().current()) {
            report.miss("the current state", "the store has no majority, so its last known state is used");
        }
        for (MemberName member : state.known().view().members().keySet()) {
            String name = "cluster/status-" + member.value() + ".yml";
            if (!state.statuses().containsKey(member)) {
                report.miss(name, "the member does not respond");
                continue;
            }
            try {
                report.addDocument(name, YamlText.parse(state.statuses().get(member)));
            } catch (CtlError e) {
                report.miss(name, "the answer is not a status document");
            }
        }
    }

    /** An exit code is no failure if there is output: {@code doctor} and {@code explain} report findings with it. */
    private String output(String command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Terminal terminal = new Terminal(new PrintWriter(out), new PrintWriter(err),
                new BufferedReader(Reader.nullReader()), false);
        CtlContext outer = root.context();
        CtlContext context = new CtlContext(terminal, outer.environment(), outer.configs(), outer.store(), outer.api(),
                outer.clock(), outer.group(), outer.timeout());
        String[] words = Stream.concat(rootOptions.stream(), Stream.of(command.split(" ", -1))).toArray(String[]::new);
        int code = commands.create(context, words).execute(words);
        if (code != 0 && out.toString().isEmpty()) {
            throw new CtlError(err.toString());
        }
        return out.toString() + err;
    }
}
