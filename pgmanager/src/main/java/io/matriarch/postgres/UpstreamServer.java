package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.config.Credentials;
import io.matriarch.config.Internal;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.PrivateName;
import io.matriarch.ha.SlotName;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.Upstream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server this member gets its WAL or its whole data from. */
@Internal
public final class UpstreamServer {

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamServer.class);
    /** Short: the loop waits for the operation that asks, and a host that drops packets never refuses. */
    private static final Duration QUESTION = Duration.ofSeconds(1);
    /** When libpq gives up connecting to a host. TCP alone tries a silent one for over two minutes. */
    private static final Duration HOST_TIMEOUT = Duration.ofSeconds(15);

    /** The size of the header of an XLogData message. */
    private static final int WAL_DATA_HEADER = 25;
    private static final String REPLICATION = "replication";
    private static final String REWIND = "rewind";

    private final Upstream upstream;
    private final ServerSettings settings;
    private final PgPass pgpass;
    /** How long an answer on the shared connection may take; empty outside a session. */
    private Optional<Duration> sharedTimeout = Optional.empty();
    private Connection shared;

    public UpstreamServer(Upstream upstream, ServerSettings settings, PgPass pgpass) {
        this.upstream = upstream;
        this.settings = settings;
        this.pgpass = pgpass;
    }

    /**
     * What the server says of itself.
     *
     * @param history of its timeline; absent on timeline 1
     * @param historyFile the same with its comments
     */
    public record Identity(String systemIdentifier, Timeline timeline, Lsn position, boolean inRecovery,
            TimelineHistory history, String historyFile) {

        Identity(String system, Timeline timeline, Lsn position, boolean inRecovery, TimelineHistory history) {
            this(system, timeline, position, inRecovery, history, "");
        }

        /** The timeline on which it has what follows a position. */
        Timeline timelineAt(Lsn point) {
            return history.entries().stream().filter(entry -> entry.switchpoint().compareTo(point) > 0).findFirst()
                    .map(entry -> new Timeline(entry.timeline())).orElse(timeline);
        }

        /** Returns where it left a timeline, or how far it is on its own; empty for a timeline outside its history. */
        Optional<Lsn> endOf(Timeline other) {
            return other.equals(timeline) ? Optional.of(position)
                    : history.entries().stream().filter(entry -> entry.timeline() == other.value()).findFirst().map(TimelineHistory.Entry::switchpoint);
        }

        /** Checks whether a timeline with this history is its own or an ancestor of it. */
        boolean contains(Timeline other, TimelineHistory itsHistory) {
            return endOf(other).isPresent() && Divergence.past(itsHistory, other).equals(Divergence.past(history, other));
        }
    }

    public String name() {
        return upstream.name().value();
    }

    /** The server whose log it only passes on. */
    Optional<Upstream> leader() {
        return upstream.leader();
    }

    /** Whether it is of another cluster, where it may itself be in recovery. */
    boolean isRemote() {
        return upstream.remote();
    }

    /** Ends the sharing of a connection. */
    interface Session extends AutoCloseable {

        @Override
        void close();
    }

    /**
     * Lets consecutive questions share one connection, since a SCRAM login costs more than all of them. Only one thread
     * may use this object meanwhile.
     *
     * @param patience for each answer, if that is longer than usual
     */
    Session session(Duration patience) {
        sharedTimeout = Optional.of(patience.compareTo(QUESTION) > 0 ? patience : QUESTION);
        return () -> {
            sharedTimeout = Optional.empty();
            disconnect();
        };
    }

    private void disconnect() {
        Connection open = shared;
        shared = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (SQLException e) {
            LOG.debug("cannot close the connection to {}", this, e);
        }
    }

    private interface Question<T> {
        T ask(Connection connection) throws SQLException;
    }

    private <T> T ask(Question<T> question) throws SQLException {
        if (sharedTimeout.isEmpty()) {
            try (Connection connection = connectForReplication()) {
                return question.ask(connection);
            }
        }
        if (shared == null) {
            shared = Connections.openReplication(target(authentication().replication()), "Matriarch", QUESTION,
                    sharedTimeout.get());
        }
        try {
            return question.ask(shared);
        } catch (SQLException e) {
            disconnect();
            throw e;
        }
    }

    boolean isInRecovery() throws OperationFailedException {
        try {
            return !ask(Connections::isWritable);
        } catch (SQLException e) {
            throw new OperationFailedException("cannot ask " + this + ": " + e.getMessage(), e);
        }
    }

    /** Asks over the replication protocol, as the replication user. */
    public Identity identify() throws OperationFailedException {
        try {
            return ask(UpstreamServer::identify);
        } catch (SQLException e) {
            throw new OperationFailedException("cannot ask " + this + ": " + e.getMessage(), e);
        }
    }

    static Identity identify(Connection connection) throws SQLException {
        // First, or a promotion in between would show a primary on its former timeline, from which nobody has diverged.
        boolean inRecovery = !Connections.isWritable(connection);
        try (Statement statement = connection.createStatement()) {
            String system;
            int timeline;
            Lsn position;
            try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
                row.next();
                system = row.getString("systemid");
                timeline = row.getInt("timeline");
                position = Lsn.parse(row.getString("xlogpos"));
            }
            TimelineHistory history = TimelineHistory.ABSENT;
            String file = "";
            if (timeline > 1) {
                try (ResultSet row = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
                    row.next();
                    file = new String(row.getBytes("content"), StandardCharsets.UTF_8);
                    history = DataDirectory.parseHistory(file);
                }
            }
            return new Identity(system, new Timeline(timeline), position, inRecovery, history, file);
        }
    }

    /** Returns some of its WAL from a position on; nothing if it does not have that WAL. */
    byte[] readWal(Timeline timeline, Lsn position) throws IOException {
        String command = "START_REPLICATION PHYSICAL " + position + " TIMELINE " + timeline;
        try {
            byte[] message = ask(open -> open.unwrap(PGConnection.class).getCopyAPI().copyDual(command).readFromCopy());
            disconnect(); // the server goes on streaming
            return message != null && message[0] == 'w' ? Arrays.copyOfRange(message, WAL_DATA_HEADER, message.length) : new byte[0];
        } catch (SQLException e) {
            String state = String.valueOf(e.getSQLState());
            boolean isDisconnected = state.startsWith("08") || state.startsWith("57P");
            if (isDisconnected) {
                throw new IOException("cannot read WAL from " + this + ": " + e.getMessage(), e);
            }
            LOG.info("{} does not send its WAL at {} on timeline {}: {}", this, position, timeline, e.getMessage());
            return new byte[0];
        }
    }

    /** A connection that understands replication commands, with the login of the replicas. */
    public Connection connectForReplication() throws SQLException {
        return Connections.openReplication(target(authentication().replication()), QUESTION);
    }

    /** An ordinary connection that may read files of the server. */
    public Connection connect() throws SQLException {
        return Connections.open(target(rewindLogin()), "Matriarch", QUESTION.plusSeconds(2), QUESTION.plusSeconds(1));
    }

    /** As {@link #connect()}, for statements that may take this long. */
    public Connection connect(Duration patience) throws SQLException {
        return Connections.open(target(rewindLogin()), "Matriarch", patience.plusSeconds(1), patience);
    }

    /** Where it has its tablespaces; nothing where it does not say. */
    public List<Path> tablespaces() {
        List<Path> places = new ArrayList<>();
        try (Connection connection = connect(); Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_tablespace_location(oid) FROM pg_tablespace")) {
            while (row.next()) {
                if (row.getString(1).startsWith("/")) {
                    places.add(Path.of(row.getString(1)));
                }
            }
        } catch (SQLException e) {
            LOG.info("{} does not report its tablespace locations, so files that an interrupted base backup leaves there must be removed manually: {}", this,
                    e.getMessage());
        }
        return places;
    }

    /** Waits until its control file is of its current timeline, by a checkpoint where allowed. */
    void awaitCheckpointOnTimeline(Work work, Duration timeout) throws OperationFailedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean forced = false;
        try (Connection connection = connect(timeout)) {
            while (!isCheckpointed(connection)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new OperationFailedException("Waiting for checkpoint on " + name() + " before rewind");
                }
                if (!forced) {
                    forced = true;
                    tryCheckpoint(connection);
                } else {
                    work.pause(Duration.ofMillis(50));
                }
            }
        } catch (SQLException e) {
            throw new OperationFailedException("cannot ask " + this + ": " + e.getMessage(), e);
        }
    }

    /**
     * Has an idle primary write something. A rewound server lets nobody in before it has replayed up to where the next record of its source
     * begins, and the last one may end before that: at the end of a page or of a segment.
     */
    void writeRecord() {
        try (Connection connection = Connections.open(target(rewindLogin()), "Matriarch", QUESTION, QUESTION)) {
            LocalSql.ask(connection, "SELECT CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END");
        } catch (SQLException e) {
            LOG.info("{} was not made to write: {}", this, e.getMessage());
        }
    }

    private static boolean isCheckpointed(Connection connection) throws SQLException {
        return LocalSql.ask(connection, "SELECT timeline_id = ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))"
                + "::bit(32)::int FROM pg_control_checkpoint()").orElse("f").equals("t");
    }

    private static void tryCheckpoint(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
        } catch (SQLException e) { // a rewind user need not be allowed to; the server will checkpoint by itself
            LOG.debug("no checkpoint on request", e);
        }
    }

    /** Writes the files with the secrets for it and returns the environment that makes programs use it. Logs in first during a password rotation. */
    Map<String, String> environment() throws OperationFailedException {
        choosePassword(authentication().replication(), login -> Connections.openReplication(target(login), QUESTION));
        choosePassword(rewindLogin(), login -> Connections.open(target(login), "Matriarch", QUESTION, QUESTION));
        return writeSecrets();
    }

    private interface Login {
        Connection open(Credentials login) throws SQLException;
    }

    private void choosePassword(Credentials login, Login attempt) {
        if (login.alternate().isEmpty()) {
            return;
        }
        Credentials chosen = pgpass.chosen(login);
        try {
            attempt.open(chosen).close();
        } catch (SQLException e) {
            if (Connections.isWrongPassword(e)) {
                LOG.info("{} rejects one of the two passwords of {}; using the other", this, login.username());
                pgpass.reject(login, chosen);
            } else {
                LOG.info("cannot check which password of {} is valid on {}: {}", login.username(), this,
                        e.getMessage());
            }
        }
    }

    private Map<String, String> writeSecrets() throws OperationFailedException {
        try {
            pgpass.write(upstream.host(), upstream.port(), List.of(authentication().replication(), rewindLogin(),
                    authentication().superuser()));
        } catch (IOException e) {
            throw new OperationFailedException(e.getMessage(), e);
        }
        try {
            Map<String, String> environment = new HashMap<>(Map.of("PGPASSFILE", pgpass.file().toString()));
            Map<String, Credentials> services = new TreeMap<>(Map.of(REPLICATION, authentication().replication(), REWIND, rewindLogin()));
            if (services.values().stream().anyMatch(ServiceFile::isNeeded)) {
                ServiceFile.write(ServiceFile.beside(pgpass.file()), services);
                environment.put(ServiceFile.VARIABLE, ServiceFile.beside(pgpass.file()).toString());
            }
            return environment;
        } catch (IOException e) {
            throw new OperationFailedException("cannot write " + ServiceFile.beside(pgpass.file()) + ": " + e, e);
        }
    }

    /** The source for a replica. Writes the password file that it names. */
    ConfigurationFiles.Source source() throws OperationFailedException {
        return source(upstream.remote() ? Optional.empty() : SourceAddress.of(upstream.host()));
    }

    ConfigurationFiles.Source source(Optional<String> address) throws OperationFailedException {
        writeSecrets();
        Map<String, String> values = conninfo(authentication().replication());
        address.ifPresent(numeric -> values.put(SourceAddress.KEY, numeric));
        values.put("passfile", pgpass.file().toString());
        values.put("application_name", upstream.remote() ? PrivateName.abroad(settings.scope(), settings.me()) : upstream.nameFor(settings.me()));
        // The WAL receiver ignores connect_timeout. This limit also ends a stream, which PostgreSQL reopens only
        // when it has replayed what it has, so a delayed standby is better off without it.
        if (hasSeveralHosts() && !isDelayed()) {
            values.put("tcp_user_timeout", Long.toString(HOST_TIMEOUT.toMillis()));
        }
        if (upstream.remote() && upstream.slot().isPresent() && hasSeveralHosts()) {
            values.put("target_session_attrs", "read-write"); // the slot is on the primary
            values.put("options", SessionOptions.WRITABLE);
        }
        String own = settings.useSlots() ? SlotName.of(settings.me()) : "";
        return new ConfigurationFiles.Source(Conninfo.format(values), upstream.remote() ? upstream.slot().orElse("") : own);
    }

    /**
     * Creates this member's slot where it is missing: the primary would do it a moment later, while PostgreSQL retries only
     * after seconds. During a password rotation it first gives the WAL receiver the password that the server accepts; the receiver
     * reads the password file at every attempt.
     */
    public void ensureSlot() throws OperationFailedException {
        if (authentication().replication().alternate().isPresent()) {
            environment();
        }
        if (!settings.useSlots() || upstream.remote()) {
            return;
        }
        String slot = SlotName.of(settings.me());
        try (Connection connection = connectForReplication(); Statement statement = connection.createStatement()) {
            statement.execute("CREATE_REPLICATION_SLOT \"" + slot + "\" PHYSICAL RESERVE_WAL"); // may begin with a digit
            LOG.info("created replication slot {} on {}", slot, name());
        } catch (SQLException e) {
            if (!"42710".equals(e.getSQLState())) { // it is there already
                LOG.info("replication slot {} on {}: {}", slot, this, e.getMessage());
            }
        }
    }

    /** The connection string of pg_basebackup. */
    String backupConninfo() {
        Map<String, String> values = copyConninfo(authentication().replication());
        values.remove("dbname");
        return Conninfo.format(values);
    }

    /** The connection string of a custom method. Scripts parse and override its host, so it has no addresses. */
    String scriptConninfo() {
        Map<String, String> values = new LinkedHashMap<>(Conninfo.parse(backupConninfo()));
        values.put("host", upstream.host());
        values.remove(SourceAddress.KEY);
        return Conninfo.format(values);
    }

    /** The connection string of pg_rewind. */
    String rewindConninfo() {
        Map<String, String> values = copyConninfo(rewindLogin());
        values.put("target_session_attrs", "read-write");
        values.put("options", SessionOptions.PLAIN + " -c statement_timeout=0");
        return Conninfo.format(values);
    }

    /**
     * By default, a copy would wait up to two hours for a source that has lost power. These settings make that two
     * minutes. Less would abort copies in a passing outage, and they cannot be resumed.
     */
    private Map<String, String> copyConninfo(Credentials login) {
        Map<String, String> values = conninfo(login);
        SourceAddress.addAll(values);
        values.put("keepalives_idle", "30");
        values.put("keepalives_interval", "10");
        values.put("tcp_user_timeout", "120000");
        values.put("connect_timeout", Long.toString(HOST_TIMEOUT.toSeconds()));
        return values;
    }

    private Map<String, String> conninfo(Credentials login) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("host", upstream.host());
        values.put("port", Integer.toString(upstream.port()));
        values.put("user", login.username());
        values.put("dbname", upstream.database().orElse(settings.tools().database()));
        values.put("sslmode", "prefer");
        values.put("gssencmode", "prefer");
        values.put("channel_binding", "prefer");
        values.putAll(login.options());
        if (ServiceFile.isNeeded(login)) {
            values.remove("sslpassword");
            values.put("service", login.equals(authentication().replication()) ? REPLICATION : REWIND);
        }
        return values;
    }

    private boolean isDelayed() {
        String delay = settings.standbyCluster().flatMap(StandbyCluster::delay)
                .orElse(settings.recoveryConf().getOrDefault("recovery_min_apply_delay", "0"));
        return delay.matches(".*[1-9].*"); // zero has any unit
    }

    private boolean hasSeveralHosts() {
        return upstream.host().indexOf(',') >= 0;
    }

    private Credentials rewindLogin() {
        return authentication().rewind().orElse(authentication().superuser());
    }

    private PostgresqlConfig.Authentication authentication() {
        return settings.authentication();
    }

    private Connections.Target target(Credentials login) {
        return new Connections.Target(upstream.host(), upstream.port(),
                upstream.database().orElse(settings.tools().database()), login);
    }

    @Override
    public String toString() {
        return name() + " at " + upstream.host() + ":" + upstream.port();
    }
}
