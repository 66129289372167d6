package io.matriarch.postgres;

import io.matriarch.doctor.ServerFacts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** Finds out for the doctor which settings make a replica wait for a command or a volume. Reports no command's text. */
final class WaitingSettings {

    private WaitingSettings() {
    }

    /** Returns the facts with a flag in their settings for each. */
    static ServerFacts addTo(ServerFacts facts, Connection server, RestoreGate gate) throws SQLException {
        String cleanup = show(server, "archive_cleanup_command");
        Map<String, Boolean> flags = Map.of(
                "restores_directly", gate.isBypassedBy(show(server, "restore_command")),
                "ends_recovery_by_command", !show(server, "recovery_end_command").isBlank(),
                "cleans_archive", !cleanup.isBlank() && !cleanup.startsWith("timeout "),
                "logs_elsewhere", show(server, "logging_collector").equals("on")
                        && show(server, "log_directory").startsWith("/"));
        Map<String, String> settings = new HashMap<>();
        flags.forEach((name, on) -> settings.put(name, on ? "on" : "off"));
        return facts.withSettings(settings);
    }

    private static String show(Connection server, String name) throws SQLException {
        return LocalSql.ask(server, "SHOW " + name).orElse("");
    }
}
