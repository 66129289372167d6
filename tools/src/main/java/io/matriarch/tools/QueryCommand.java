package io.matriarch.tools;

import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.OutputFormat;
import io.matriarch.tools.cli.UsageError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code query}: asks the PostgreSQL of a member. */
@Command(name = "query", description = "Run a query on a member.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} --command 'SELECT pg_is_in_recovery()'")
final class QueryCommand extends ClusterCommand implements Runnable {

    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    @Option(names = {"-c", "--command"}, paramLabel = "SQL", description = "The query to run.")
    private Optional<String> command;

    @Option(names = {"-f", "--file"}, paramLabel = "FILE", description = "A file with the query, - for standard input.")
    private Optional<String> file;

    @Option(names = {"-d", "--dbname"}, paramLabel = "NAME", description = "The database.")
    private Optional<String> database;

    @Option(names = {"-U", "--username"}, paramLabel = "NAME", description = "The user.")
    private Optional<String> user;

    @Option(names = "--password", description = "Prompt for the password.")
    private boolean password;

    @Option(names = "--superuser", description = "Log in with postgresql.authentication.superuser of the agent's configuration file.")
    private boolean superuser;

    @Option(names = "--strict", description = "Exit with code 1 if there is no connection or the query fails.")
    private boolean strict;

    @Option(names = {"--role", "-r"}, paramLabel = "ROLE", converter = MemberRole.Converter.class,
            description = "A member of this role: leader, primary, standby-leader, replica, standby or any.")
    private Optional<MemberRole> role;

    @Option(names = {"-m", "--member"}, paramLabel = "NAME", description = "This member.")
    private Optional<String> member;

    @Option(names = "--format", paramLabel = "FORMAT", converter = OutputFormat.Converter.class, defaultValue = "tsv", description = "Output format: pretty, tsv, json or yaml.")
    private OutputFormat format;

    @Option(names = "--delimiter", paramLabel = "TEXT", defaultValue = "\t", description = "The column delimiter.")
    private String delimiter;

    @Mixin
    private Repeat repeat;

    QueryCommand(Invocation root) {
        super(root);
    }

    @Override
    public void run() {
        DsnCommand.requireOne(role, member);
        if (file.isPresent() == command.isPresent()) {
            throw new CtlError(file.isPresent() ? "--file and --command are mutually exclusive options"
                    : "You need to specify either --command or --file");
        }
        if (superuser && (user.isPresent() || password)) {
            throw new CtlError("--superuser excludes --username and --password");
        }
        file.ifPresent(QueryCommand::requireReadable);
        try (CtlSession session = openSession()) {
            Optional<String> secret = password ? Optional.of(session.terminal().askSecret("Password")) : Optional.empty();
            String sql = command.orElseGet(() -> session.terminal().content(file.orElseThrow()));
            MemberSql login = superuser ? asSuperuser() : new MemberSql(root.context().environment(), user, secret, database);
            login.connectWithin(root.context().timeout());
            repeat.runOn(() -> session.terminal().printVerbatim(rows(session, login, sql).render(format, delimiter)));
        }
    }

    private MemberSql asSuperuser() {
        try {
            PostgresqlConfig postgres = ConfigLoader.loadCopy(root.file(), root.context().environment()).postgresql();
            if (postgres.authentication().superuser().password().isEmpty()) { // fails if its file is unreadable
                postgres = ConfigLoader.load(root.file(), root.context().environment()).config().postgresql();
            }
            return MemberSql.of(root.context().environment(), postgres.authentication().superuser(), database.orElse(postgres.tools().database()));
        } catch (ConfigException e) {
            throw new CtlError("--superuser needs the configuration file of an agent: " + e.problems().get(0)
                    + ". Run the command on a database node, or use --username and --password");
        }
    }

    private static void requireReadable(String file) {
        Path path = Path.of(file);
        if (!file.equals("-") && (Files.isDirectory(path) || !Files.isReadable(path))) {
            throw new UsageError("Invalid value for '--file' / '-f': '" + file + "': " + (Files.isDirectory(path) ? "Is a directory"
                    : Files.exists(path) ? "Permission denied" : "No such file or directory"));
        }
    }

    private QueryRows rows(CtlSession session, MemberSql login, String sql) {
        Optional<Map<String, Object>> address = DsnCommand.address(session.store().read(), role, member);
        boolean sure = role.isEmpty() || role.get() == MemberRole.ANY || role.get() == MemberRole.LEADER;
        Optional<Boolean> recovering = sure ? Optional.empty()
                : Optional.of(role.get() == MemberRole.REPLICA || role.get() == MemberRole.STANDBY || role.get() == MemberRole.STANDBY_LEADER);
        try {
            Optional<QueryRows> rows = address.flatMap(a -> login.ask(a, recovering, sql));
            return rows.orElseGet(() -> failure(nobody()));
        } catch (MemberSql.Refused e) {
            if (strict && e instanceof MemberSql.NoRows) {
                return QueryRows.message(stamp(), "OK");
            }
            return failure("ERROR, SQLSTATE: " + e.getMessage());
        }
    }

    /** Returns an error as a row, as {@code patronictl} does, unless the query is strict. */
    private QueryRows failure(String message) {
        if (strict) {
            throw new CtlError(message);
        }
        return QueryRows.message(stamp(), message);
    }

    private String nobody() {
        return member.map(m -> "No connection to member " + m + " is available")
                .or(() -> role.map(r -> "No connection to role '" + r.text() + "' is available")).orElse("No connection is available");
    }

    private String stamp() {
        return LocalDateTime.now(root.context().clock()).format(SECONDS);
    }
}
