package io.matriarch.tools.drill;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A statement that a test sends once and depends on: {@link NodeSql#ask} is for polling, and gives up silently after a second. */
public final class PatientSql {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private PatientSql() {
    }

    /** The first column of all rows, if the statement has any. A failure fails the test. */
    public static List<String> run(NodeSql server, String sql) {
        try (Connection connection = server.connectPatiently(); Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, (int) PATIENCE.toMillis());
            List<String> column = new ArrayList<>();
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    column.add(rows.getString(1));
                }
            }
            return column;
        } catch (SQLException e) {
            throw new AssertionError(sql + ": " + e.getMessage(), e);
        }
    }
}
