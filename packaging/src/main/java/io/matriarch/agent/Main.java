package io.matriarch.agent;

import ch.qos.logback.classic.LoggerContext;
import io.matriarch.config.HostAddresses;
import io.matriarch.config.system.ThreadDeaths;
import io.matriarch.config.system.ThreadLimit;
import io.matriarch.tools.MatriarchCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Where the process begins: {@code agent}, {@code witness} and the commands of the tools. */
public final class Main {

    private static final Set<String> SERVERS = Set.of("agent", "witness", "router", EtcdCommand.VERB);

    private Main() {
    }

    public static void main(String[] arguments) {
        if (arguments.length > 0 && arguments[0].equals("--version")) {
            Version.print();
            return;
        }
        PatroniLog.use();
        HostAddresses.shortenJavaCache();
        if (arguments.length > 0 && SERVERS.contains(arguments[0])) {
            ThreadDeaths.watch(() -> Runtime.getRuntime().halt(AgentLog.end(1)));
            ThreadLimit.prepare();
        }
        if (arguments.length > 0 && arguments[0].equals(EtcdCommand.VERB)) {
            System.exit(EtcdCommand.run(List.of(arguments).subList(1, arguments.length)));
        }
        if (arguments.length > 0 && arguments[0].equals(StandIn.VERB)) {
            System.exit(StandIn.run(List.of(arguments)));
        }
        if (arguments.length == 2 && arguments[0].equals("agent") && !arguments[1].startsWith("-")) {
            // without the parser of the command line: a lock may have to be renewed before it would have looked at this
            System.exit(AgentCommand.run(Optional.of(Path.of(arguments[1]))));
        }
        String verb = arguments.length == 0 ? "" : arguments[0];
        CommandLine line = commandLine(verb, arguments);
        boolean forAnOperator = !verb.equals("router") && Stream.of(arguments).noneMatch(Set.of("agent", "witness")::contains);
        if (forAnOperator && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            PatroniLog.ofCommands(context, System.getenv());
        }
        int code = line.execute(arguments);
        System.out.flush();
        System.exit(code);
    }

    /** Returns the parser for the command {@code verb}, or for all commands if there is no such command. */
    static CommandLine commandLine(String verb, String... arguments) {
        CommandLine line = MatriarchCommand.commandLine(arguments);
        line.getCommandSpec().version(Version.line(line.getCommandName()));
        boolean named = line.getSubcommands().containsKey(verb);
        if (verb.equals("agent") || !named) {
            line.addSubcommand("agent", new AgentCommand());
        }
        if (verb.equals("witness") || !named) {
            line.addSubcommand("witness", new WitnessCommand());
        }
        if (verb.equals("router") || !named) {
            line.addSubcommand("router", new RouterCommand());
        }
        return line;
    }
}
