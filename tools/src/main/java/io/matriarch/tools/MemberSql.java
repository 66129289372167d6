package io.matriarch.tools;

import io.matriarch.config.Credentials;
import io.matriarch.config.Secret;
import io.matriarch.tools.cli.CommandTimeout;
import java.math.BigDecimal;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;

/** Connects to the PostgreSQL of members, as PostgreSQL's own tools would where the operator says nothing. One thread. */
final class MemberSql {

    private static final Set<String> JSON = Set.of("json", "jsonb");
    private static final Pattern FRACTION = Pattern.compile("-?\\d+(\\.\\d+)?(e[-+]\\d+)?");
    /** What PostgreSQL's own tools take from the environment, by the names that the driver has for it. */
    private static final Map<String, String> VARIABLES = Map.of("PGSSLMODE", "sslmode", "PGSSLROOTCERT", "sslrootcert", "PGSSLCERT", "sslcert",
            "PGSSLKEY", "sslkey", "PGOPTIONS", "options");

    private final Map<String, String> environment;
    private final Optional<String> user;
    private final Optional<String> password;
    private final Optional<String> database;
    private Duration connectTime = CommandTimeout.BRIEF;

    MemberSql(Map<String, String> environment, Optional<String> user, Optional<String> password, Optional<String> database) {
        this.environment = environment;
        this.user = user;
        this.password = password;
        this.database = database;
    }

    /** Returns a login with configured credentials, whose TLS options take precedence over the environment. */
    static MemberSql of(Map<String, String> environment, Credentials login, String database) {
        Map<String, String> merged = new HashMap<>(environment);
        VARIABLES.forEach((variable, option) -> Optional.ofNullable(login.options().get(option)).ifPresent(value -> merged.put(variable, value)));
        return new MemberSql(merged, Optional.of(login.username()), login.password().map(Secret::reveal), Optional.of(database));
    }

    /** PostgreSQL did not carry a query out; the message is its code, or what went wrong. */
    static class Refused extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message, null, false, false);
        }
    }

    /** The statement has succeeded without a result, which {@code patronictl} reports as an error. */
    static final class NoRows extends Refused {

        private static final long serialVersionUID = 1L;

        NoRows() {
            super("no results to fetch");
        }
    }

    /**
     * Asks one member.
     *
     * @param address    {@code host} and {@code port}
     * @param recovering what it must be found to be, when that matters
     * @return empty when it is not what it must be
     * @throws Refused without a connection, or when the query fails
     */
    Optional<QueryRows> ask(Map<String, Object> address, Optional<Boolean> recovering, String sql) {
        try (Connection connection = connect(address)) {
            connection.setNetworkTimeout(Runnable::run, 0); // a query takes as long as it likes
            return isWanted(connection, recovering) ? Optional.of(rows(connection, sql)) : Optional.empty();
        } catch (SQLException e) {
            throw new Refused("connection to server at \"" + address.get("host") + "\", port " + address.get("port") + " failed: "
                    + (e.getCause() instanceof SocketTimeoutException ? "Connection attempt timed out." : String.valueOf(e.getMessage()).replace('\n', ' ')));
        }
    }

    private Connection connect(Map<String, Object> address) throws SQLException {
        Properties properties = properties();
        String base = database.orElseGet(() -> environment.getOrDefault("PGDATABASE", properties.getProperty("user")));
        String host = String.valueOf(address.get("host"));
        return DriverManager.getConnection("jdbc:postgresql://" + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":"
                + address.get("port") + "/" + java.net.URLEncoder.encode(base, java.nio.charset.StandardCharsets.UTF_8), properties);
    }

    void connectWithin(CommandTimeout timeout) {
        connectTime = timeout.orElse(CommandTimeout.BRIEF);
    }

    Properties properties() {
        Properties properties = new Properties();
        properties.setProperty("user", user.orElseGet(() -> environment.getOrDefault("PGUSER", System.getProperty("user.name"))));
        password.or(() -> Optional.ofNullable(environment.get("PGPASSWORD"))).ifPresent(p -> properties.setProperty("password", p));
        VARIABLES.forEach((variable, property) -> Optional.ofNullable(environment.get(variable)).filter(value -> !value.isEmpty())
                .ifPresent(value -> properties.setProperty(property, value)));
        properties.setProperty("ApplicationName", environment.getOrDefault("PGAPPNAME", "Patroni ctl"));
        properties.setProperty("connectTimeout", Long.toString(connectTime.toSeconds()));
        // Not loginTimeout: it also counts the time that this process takes to load the driver, which is seconds on a saturated machine.
        properties.setProperty("socketTimeout", Long.toString(connectTime.toSeconds()));
        properties.setProperty("preferQueryMode", "simple");
        return properties;
    }

    private static boolean isWanted(Connection connection, Optional<Boolean> recovering) throws SQLException {
        if (recovering.isEmpty()) {
            return true;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_catalog.pg_is_in_recovery()")) {
            return row.next() && row.getBoolean(1) == recovering.get();
        }
    }

    private static QueryRows rows(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            QueryRows last = null;
            boolean rows = statement.execute(sql);
            while (rows || statement.getUpdateCount() >= 0) {
                last = rows ? read(statement.getResultSet()) : null;
                rows = statement.getMoreResults();
            }
            if (last == null) {
                throw new NoRows();
            }
            return last;
        } catch (SQLException e) {
            throw new Refused(e.getSQLState() == null ? String.valueOf(e.getMessage()).replace('\n', ' ') : e.getSQLState());
        }
    }

    private static QueryRows read(ResultSet from) throws SQLException {
        ResultSetMetaData about = from.getMetaData();
        List<String> columns = new ArrayList<>();
        for (int c = 1; c <= about.getColumnCount(); c++) {
            columns.add(about.getColumnLabel(c));
        }
        List<List<Object>> rows = new ArrayList<>();
        while (from.next()) {
            List<Object> row = new ArrayList<>();
            for (int c = 1; c <= columns.size(); c++) {
                row.add(value(from, about, c));
            }
            rows.add(row);
        }
        return new QueryRows(columns, rows);
    }

    /** The driver has one type for truth values and strings of bits, and one for fractions and money: the text tells them apart. */
    private static Object value(ResultSet from, ResultSetMetaData about, int column) throws SQLException {
        String text = from.getString(column);
        if (text == null) {
            return null;
        }
        return switch (about.getColumnType(column)) {
            case Types.BIT, Types.BOOLEAN -> text.equals("t") ? Boolean.TRUE : text.equals("f") ? Boolean.FALSE : text;
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT -> Long.valueOf(text);
            case Types.REAL, Types.DOUBLE -> fraction(text);
            case Types.OTHER -> JSON.contains(about.getColumnTypeName(column)) ? JsonCell.of(text) : text;
            default -> text;
        };
    }

    /** A number that is written as a fraction; what is no number stays a text. */
    static Object fraction(String text) {
        return FRACTION.matcher(text).matches() ? new BigDecimal(text) : text;
    }
}
