package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the first primary of the new version does in the background, while it serves. */
record UpgradeAftercare(Programs programs, Connections.Target primary, Path passwords) {
    private static final int KEEPS_STATISTICS = 18;
    private static final String OUTDATED = "SELECT format('ALTER EXTENSION %I UPDATE', name)"
            + " FROM pg_available_extensions WHERE installed_version <> default_version";

    /** Returns what has failed, or an empty text. */
    String run(boolean updateExtensions) throws SQLException, IOException, OperationFailedException {
        List<String> failures = new ArrayList<>();
        analyze().ifPresent(failures::add);
        if (updateExtensions) {
            failures.addAll(updateExtensions());
        }
        return String.join(" ", failures);
    }

    /** From version 18 on, only the extended statistics are lost. */
    private Optional<String> analyze() throws SQLException, IOException, OperationFailedException {
        int version = programs.binaries().majorVersion();
        Connections.Target server = ClientLogin.accepted(primary);
        List<String> arguments = new ArrayList<>(version >= KEEPS_STATISTICS
                ? List.of("--all", "--analyze-only", "--missing-stats-only") : List.of("--all", "--analyze-in-stages"));
        String command = "vacuumdb " + String.join(" ", arguments);
        arguments.addAll(ClientLogin.options(server));
        try {
            Map<String, String> environment = ClientLogin.environment(server, version, passwords);
            environment.merge("PGOPTIONS", " -c synchronous_commit=local", String::concat);
            Programs.Result result = programs.run("vacuumdb", arguments, environment, Programs.UNLIMITED);
            return result.ok() ? Optional.empty()
                    : Optional.of("The statistics are incomplete (" + result.complaint() + "). Run: " + command);
        } finally {
            Files.deleteIfExists(passwords);
        }
    }

    private List<String> updateExtensions() throws SQLException {
        List<String> databases;
        try (Connection connection = UpgradeInventory.open(primary)) {
            databases = UpgradeInventory.column(connection, "SELECT datname FROM pg_database WHERE datallowconn");
        }
        List<String> failures = new ArrayList<>();
        for (String database : databases) {
            try (Connection connection = UpgradeInventory.open(primary.in(database))) {
                for (String update : UpgradeInventory.column(connection, OUTDATED)) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(update);
                    } catch (SQLException e) {
                        failures.add(update + " has failed in " + database + ": " + e.getMessage() + ".");
                    }
                }
            }
        }
        return failures;
    }
}
