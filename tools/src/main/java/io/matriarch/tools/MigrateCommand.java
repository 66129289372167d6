package io.matriarch.tools;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.config.ClientConfig;
import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.RaftConfig;
import io.matriarch.etcd.EtcdStore;
import io.matriarch.raft.GroupStatus;
import io.matriarch.tools.migrate.Check;
import io.matriarch.tools.migrate.CommandOrders;
import io.matriarch.tools.migrate.Configurations;
import io.matriarch.tools.migrate.HttpMemberDoor;
import io.matriarch.tools.migrate.Means;
import io.matriarch.tools.migrate.Migration;
import io.matriarch.tools.migrate.MigrationException;
import io.matriarch.tools.migrate.Patience;
import io.matriarch.tools.migrate.Side;
import io.matriarch.tools.migrate.SpokenOrders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code migrate}: from Patroni on an external etcd to the embedded group, and back. */
@Command(name = "migrate", synopsisSubcommandLabel = "COMMAND", sortOptions = false, description = {
    "Migrate a running cluster from Patroni and etcd, or back.",
    "PostgreSQL keeps accepting writes. Agents that use etcd can be migrated too.",
    "",
    "On every host write the new configuration (the old one with 'raft' in place",
    "of 'etcd3') and start a waiting peer with it: matriarch witness FILE, or",
    "systemctl start matriarch-waiting. The peers form the new group; nothing else",
    "changes. Then on one host:",
    "  matriarch -c NEW migrate plan --from OLD      checks; changes nothing",
    "  matriarch -c NEW migrate run --from OLD       migrates, or resumes",
    "  matriarch -c NEW migrate rollback --from OLD  reverts, even when complete",
    "",
    "'run' pauses the cluster and copies the keys. Then for each member, the primary",
    "first: Patroni is stopped, then the waiting peer, and the agent is started on",
    "the same data directory and adopts the running server. Finally it resumes.",
    "'rollback' stops the agent of each member, the primary first, and has Patroni",
    "and the waiting peer started again. Without --stop-command and --start-command,",
    "both print what to do on which host and wait until it is done. To resume after",
    "an interruption, repeat the command."},
        footer = "%nExample: ${COMMAND-FULL-NAME} plan --from /etc/patroni/config.yml")
final class MigrateCommand implements Runnable {

    private static final Duration POLL = Duration.ofMillis(250);
    private static final int TIMES_ASKED = 4;

    private final MatriarchCommand root;

    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    MigrateCommand(MatriarchCommand root) {
        this.root = root;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command.");
    }

    /** Where the old store is. */
    static final class FromOption {

        @Option(names = "--from", required = true, paramLabel = "FILE",
                description = "The old configuration of a member: Patroni's, with its etcd3 section.")
        private Path file;
    }

    /** How agents are stopped and started. */
    static final class HowOptions {

        @Option(names = "--stop-command", paramLabel = "CMD",
                description = {"Run by sh to stop the agent of a member: Patroni for 'run', Matriarch for 'rollback'.",
                        "$1 is the name of the member, $2 its host. Example: ssh $2 systemctl stop patroni"})
        private Optional<String> stop = Optional.empty();

        @Option(names = "--start-command", paramLabel = "CMD", description = {"Run by sh to start the replacement on that host. Example for 'run':",
            "ssh $2 systemctl start matriarch"})
        private Optional<String> start = Optional.empty();

        @Option(names = "--patience", paramLabel = "SECONDS", defaultValue = "900", description = "How long one step may take; 900 by default.")
        private int patience;
    }

    @Command(name = "plan", description = "Check whether the cluster can be migrated; change nothing. Exit code 1 if it cannot.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml")
    int plan(@Mixin HelpOption planHelp, @Mixin FromOption from) {
        return with(from, new HowOptions(), session -> {
            List<Check> all = session.checks();
            all.forEach(check -> root.context().terminal().line(check.line()));
            long bad = all.stream().filter(check -> check.verdict() == Check.Verdict.BAD).count();
            root.context().terminal().line(bad == 0 ? "The cluster can be migrated." : "The cluster cannot be migrated yet: " + bad + " of " + all.size()
                    + " checks failed.");
            return bad == 0 ? 0 : 1;
        });
    }

    @Command(name = "run", description = "Migrate the cluster, or resume an interrupted migration.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml")
    int migrate(@Mixin HelpOption runHelp, @Mixin FromOption from, @Mixin HowOptions how) {
        return with(from, how, session -> {
            session.migration.run(session::checks);
            return 0;
        });
    }

    @Command(name = "rollback", description = "Roll back the migration from any step.", sortOptions = false,
            footer = "%nExample: ${COMMAND-FULL-NAME} --from /etc/patroni/config.yml")
    int rollback(@Mixin HelpOption backHelp, @Mixin FromOption from, @Mixin HowOptions how) {
        return with(from, how, session -> {
            session.migration.rollback();
            return 0;
        });
    }

    private int with(FromOption from, HowOptions how, Function<Session, Integer> work) {
        ClientConfig fresh = root.config();
        ClientConfig old = old(from.file);
        RaftConfig raft = fresh.raft().orElseThrow(() -> new CtlError("the configuration given with -c has no raft section; specify the new configuration"));
        EtcdConfig etcd = old.etcd().orElseThrow(() -> new CtlError(from.file + " has no etcd3 section; specify the old configuration"));
        String scope = fresh.scope().orElseThrow(UsageError::noCluster);
        Terminal terminal = root.context().terminal();
        Patience patience = new Patience(Duration.ofSeconds(how.patience), terminal::line, System::nanoTime, MigrateCommand::pause);
        try (Side before = new Side("the old store (etcd)", EtcdStore.connect(etcd), ClusterKeys.of(old.namespace(), old.scope().orElse(scope)));
             Side after = new Side("the new store (raft)", SystemContext.connect(raft), ClusterKeys.of(fresh.namespace(), scope))) {
            Means means = new Means(new HttpMemberDoor(fresh.ctl(), root.insecure()),
                    new CommandOrders(how.stop, how.start, new SpokenOrders(terminal::line)), patience, terminal::line);
            return work.apply(new Session(new Migration(before, after, means), () -> Configurations.compare(from.file, old,
                    root.file().orElseThrow(UsageError::noCluster), fresh), fresh));
        } catch (MigrationException e) {
            throw new CtlError(e.getMessage());
        } catch (IOException e) {
            throw new CtlError("the section '" + etcd.section() + "' of " + from.file + " cannot be used: " + e.getMessage());
        }
    }

    private static ClientConfig old(Path file) {
        try {
            return ConfigLoader.loadClient(Optional.of(file), java.util.Map.of()).config();
        } catch (ConfigException e) {
            throw new CtlError(e.getMessage());
        }
    }

    private static void pause() {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AbortedError();
        }
    }

    /** One call of a command. */
    private final class Session {

        private final Migration migration;
        private final Supplier<List<Check>> files;
        private final ClientConfig fresh;

        Session(Migration migration, Supplier<List<Check>> files, ClientConfig fresh) {
            this.migration = migration;
            this.files = files;
            this.fresh = fresh;
        }

        /** The files first, then the new group; what lies in the stores only when there is a group to ask. */
        List<Check> checks() {
            List<Check> all = new ArrayList<>(files.get());
            Check group = group(() -> root.context().group().ask(fresh));
            all.add(group);
            if (group.verdict() != Check.Verdict.BAD) {
                all.addAll(migration.plan());
            }
            return all;
        }

    }

    /** @param ask asked more than once while peers are silent: those of busy hosts may be late */
    static Check group(Supplier<GroupStatus> ask) {
        try {
            GroupStatus status = ask.get();
            for (int i = 1; i < TIMES_ASKED && !silent(status).isEmpty(); i++) {
                status = ask.get();
            }
            String peers = status.peers().stream().map(p -> p.address().toString()).collect(Collectors.joining(", "));
            boolean formed = status.formation() == GroupStatus.Formation.FORMED;
            String why = !formed ? "the new group has not formed: " + status.explanation()
                    : "these peers do not answer: " + silent(status);
            boolean good = formed && silent(status).isEmpty();
            return new Check(good ? Check.Verdict.OK : Check.Verdict.BAD, "new group", good ? "formed by " + peers : why
                    + ". Start a waiting peer on every host (matriarch witness FILE)");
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
