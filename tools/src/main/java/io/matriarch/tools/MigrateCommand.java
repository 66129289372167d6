package io.matriarch.tools;

import io.matriarch.config.ConfigException;
import io.matriarch.config.HostPort;
import io.matriarch.config.PostgresVersions;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tools.cli.CommandFamily;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Fields;
import io.matriarch.tools.cli.HelpOption;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.deploy.migration.SendOptions;
import io.matriarch.tools.migrate.Check;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code migrate}: from Patroni to the embedded group, and back. */
@Command(name = "migrate", synopsisSubcommandLabel = "COMMAND", sortOptions = false, description = {
    "Migrate a running cluster from Patroni, or back.",
    "PostgreSQL keeps accepting writes. Patroni's store may be etcd (v2 or v3),",
    "Consul, ZooKeeper or its own Raft. Agents that use etcd can be migrated too.",
    "",
    "Install the package on every host. Then, as root on one member's host:",
    "  matriarch migrate plan --from OLD --send      checks; changes nothing",
    "  matriarch migrate run --from OLD --send       migrates, or resumes",
    "  matriarch migrate rollback --from OLD --send  reverts, even when complete",
    "",
    "--send prepares the hosts and controls their units over SSH. Without it, write",
    "the new configuration on every host (the old one with 'raft' in place of the",
    "store), name it with -c, and start a waiting peer with it: matriarch witness",
    "FILE, or systemctl start matriarch-waiting. The peers form the new group.",
    "",
    "'run' pauses the cluster and copies the keys. Then for each member, the primary",
    "first: Patroni is stopped, then the waiting peer, and the agent is started on",
    "the same data directory and adopts the running server. Finally it resumes;",
    "with any store but etcd v3, only when Patroni is masked on every host.",
    "'rollback' stops the agent of each member, and has Patroni and the waiting peer",
    "started again. Without --send, or --stop-command and --start-command, both",
    "print what to do on which host and wait until it is done. To resume after an",
    "interruption, repeat the command."},
        footer = "%nExample: ${COMMAND-FULL-NAME} plan --from /etc/patroni/config.yml --send")
final class MigrateCommand extends CommandFamily {

    private static final int TIMES_ASKED = 4;

    MigrateCommand(Invocation root) {
        super(root);
    }

    /** Returns the command. Its rollback accepts all options of a run, but its help omits those that it ignores. */
    static CommandLine commandLine(Invocation root) {
        CommandLine line = new CommandLine(new MigrateCommand(root));
        CommandSpec rollback = line.getSubcommands().get("rollback").getCommandSpec();
        for (String name : List.of("--dir", "--raft-port", "--witness", "--without-witness",
                PostgresVersions.ALLOW_OPTION)) {
            OptionSpec option = rollback.findOption(name);
            rollback.remove(option).addOption(option.toBuilder().hidden(true).build());
        }
        return line;
    }

    /** What runs the cluster before the migration. */
    static final class FromOption {

        @Option(names = "--from", required = true, paramLabel = "FILE",
                description = "The old configuration of a member: Patroni's, with the section of its store.")
        Path file;

        @Mixin
        SendOptions sending = new SendOptions();

        @Option(names = "--unit", paramLabel = "NAME",
                description = "Patroni's systemd unit. Default: patroni, or with --send the one that runs FILE.")
        Optional<String> unit = Optional.empty();

        @Option(names = "--masked-command", paramLabel = "CMD", description = {
            "Run by sh with a member's name as $1 and its host as $2. Exits with 0 only if Patroni cannot start there.",
            "Without it, run 'migrate confirm' on every host. Not used with etcd v3."})
        Optional<String> masked = Optional.empty();

        @Option(names = PostgresVersions.ALLOW_OPTION,
                description = "Accept a PostgreSQL newer than " + PostgresVersions.NEWEST + ", with fewer guarantees.")
        boolean allowsUnknownVersion;
    }

    /** How agents are stopped and started. */
    static final class HowOptions {

        @Option(names = "--stop-command", paramLabel = "CMD",
                description = {"Run by sh to stop the agent of a member: Patroni for 'run', Matriarch for 'rollback'.",
                        "$1 is the name of the member, $2 its host. Example: ssh $2 systemctl stop patroni"})
        Optional<String> stop = Optional.empty();

        @Option(names = "--start-command", paramLabel = "CMD", description = {"Run by sh to start the replacement on that host. Example for 'run':",
            "ssh $2 systemctl start matriarch"})
        Optional<String> start = Optional.empty();

        @Option(names = "--patience", paramLabel = "SECONDS", defaultValue = "900", description = "How long one step may take; 900 by default.")
        int patience;
    }

    @Command(name = "plan", description = "Check whether the cluster can be migrated; change nothing. Exit code 1 if it cannot.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml --send")
    int plan(@Mixin HelpOption planHelp, @Mixin FromOption from) {
        List<Check> all = new ArrayList<>();
        with(from, new HowOptions(), sent -> all.addAll(sent.plan()), session -> all.addAll(session.checks(false)));
        Terminal terminal = root.context().terminal();
        print(terminal, all);
        long bad = all.stream().filter(check -> check.verdict() == Check.Verdict.BAD).count();
        if (bad == 0) {
            terminal.line("The cluster can be migrated.");
            return 0;
        }
        String refusal = "The cluster cannot be migrated: " + bad + " of " + all.size() + " checks failed.";
        terminal.line(refusal);
        terminal.result().fail(refusal);
        return 1;
    }

    static void print(Terminal terminal, List<Check> checks) {
        for (Check check : checks) {
            terminal.line(check.line());
            terminal.result().add("checks",
                    Fields.of("verdict", check.verdict(), "subject", check.subject(), "text", check.text()));
        }
    }

    @Command(name = "run", description = "Migrate the cluster, or resume an interrupted migration.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml --send")
    int migrate(@Mixin HelpOption runHelp, @Mixin FromOption from, @Mixin HowOptions how) {
        with(from, how, SentMigration::run, MigrationSession::run);
        return 0;
    }

    @Command(name = "rollback", description = "Roll back the migration from any step.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml --send")
    int rollback(@Mixin HelpOption backHelp, @Mixin FromOption from, @Mixin HowOptions how) {
        with(from, how, SentMigration::rollback, MigrationSession::rollback);
        return 0;
    }

    @Command(name = "confirm", description = "Check that Patroni's unit is masked on this host, and tell the waiting migration.",
            footer = "%nExample: ${COMMAND-FULL-NAME}")
    int confirm(@Mixin HelpOption confirmHelp) {
        root.context().terminal().line("Patroni cannot start on " + MigrationSession.confirm(root) + ".");
        return 0;
    }

    /** A subcommand with {@code --send}. */
    private interface SentWork {
        void accept(SentMigration migration) throws ConfigException;
    }

    private void with(FromOption from, HowOptions how, SentWork sent, Consumer<MigrationSession> manual) {
        try {
            if (from.sending.sends()) {
                sent.accept(new SentMigration(root, from, how));
                return;
            }
            try (MigrationSession session = MigrationSession.manual(root, from, how)) {
                manual.accept(session);
            }
        } catch (ConfigException e) {
            throw new CtlError(e.getMessage());
        }
    }

    /** Returns why the new group is not complete. */
    static Optional<String> obstacle(GroupStatus status) {
        if (status.formation() != GroupStatus.Formation.FORMED) {
            return Optional.of("the new group has not formed: " + status.explanation());
        }
        List<HostPort> silent = silent(status);
        return silent.isEmpty() ? Optional.empty() : Optional.of("these peers do not answer: " + silent);
    }

    /** @param ask asked more than once while peers are silent: those of busy hosts may be late */
    static Check group(Supplier<GroupStatus> ask) {
        try {
            GroupStatus status = ask.get();
            for (int i = 1; i < TIMES_ASKED && !silent(status).isEmpty(); i++) {
                status = ask.get();
            }
            String peers = status.peers().stream().map(p -> p.address().toString()).collect(Collectors.joining(", "));
            Optional<String> why = obstacle(status);
            if (why.isEmpty()) {
                return new Check(Check.Verdict.OK, "new group", "formed by " + peers);
            }
            return new Check(Check.Verdict.BAD, "new group",
                    why.get() + ". Start a waiting peer on every host (matriarch witness FILE)");
        } catch (CtlError e) {
            return new Check(Check.Verdict.BAD, "new group", e.getMessage() + ". Before the migration it consists of waiting peers"
                    + " (matriarch witness FILE), one on every host");
        }
    }

    private static List<HostPort> silent(GroupStatus status) {
        return status.peers().stream().filter(p -> p.role() == GroupStatus.Role.UNREACHABLE).map(GroupStatus.PeerStatus::address)
                .toList();
    }
}
