package io.matriarch.postgres;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parameters that a restart would change. PostgreSQL marks those of the file itself; those of the command line are compared here. Where
 * the server has put a value of its own in place of what it was asked for, it would do so again. Asked anew only after a reload, a
 * restart or a change of the settings or of the limits that a replica takes from its primary.
 */
final class PendingRestart {

    private static final Logger LOG = LoggerFactory.getLogger(PendingRestart.class);
    private static final Duration QUESTION = Duration.ofSeconds(1);
    /** Settings of recovery change with the role of the server and mean nothing to a primary. */
    private static final Set<String> NOT_COUNTED = Set.of("hot_standby", "primary_conninfo",
            "primary_slot_name", "restore_command", "archive_cleanup_command", "recovery_end_command",
            "recovery_min_apply_delay", "promote_trigger_file");
    /** What the files say, whoever wrote them; else the default, in the unit that people use. */
    private static final String COMING = "coalesce((SELECT f.setting FROM pg_file_settings f WHERE lower(f.name) = lower(s.name)"
            + " ORDER BY f.seqno DESC LIMIT 1), CASE WHEN unit IN ('8kB', 'kB', 'MB') AND boot_val ~ '^[1-9]'"
            + " THEN replace(pg_size_pretty(boot_val::bigint * pg_size_bytes(regexp_replace(unit, '^(?=\\D)', '1'))), ' ', '')"
            + " ELSE boot_val END, '')";
    private static final String RECOVERY_TARGET = "recovery_target";
    /** What {@code pg_settings.source} says of a value that the server has computed, asked to do so or not. */
    private static final Set<String> COMPUTED = Set.of("override", "default");

    private final Heartbeat heartbeat;
    private final ControlFile control;
    private final Supplier<ServerSettings> settings;
    private ServerSettings judged;
    private String judgedRun = "";
    private Map<String, List<String>> result = Map.of();

    PendingRestart(Heartbeat heartbeat, ControlFile control, Supplier<ServerSettings> settings) {
        this.heartbeat = heartbeat;
        this.control = control;
        this.settings = settings;
    }

    /** Name to old and new value. */
    Map<String, List<String>> of(Heartbeat.Facts facts) {
        Map<String, Integer> recorded = control.read().map(ControlFile.Contents::limits).orElse(Map.of());
        Map<String, Integer> limits = facts.inRecovery() ? recorded
                : new DataDirectory(settings.get().local().dataDir()).limitsOfPreparedTransactions(recorded, false);
        String run = facts.startTime() + "|" + facts.confLoaded() + "|" + facts.inRecovery() + "|" + limits;
        ServerSettings now = settings.get();
        if (now != judged || !run.equals(judgedRun)) {
            try {
                Parameters wanted = now.parameters(now.role(facts.inRecovery()
                        ? Optional.of(new ConfigurationFiles.Source(facts.primaryConninfo(), "")) : Optional.empty()));
                result = heartbeat.ask(open -> pending(open, wanted.controlledFor(limits), facts.inRecovery()), QUESTION);
                judged = now;
                judgedRun = run;
            } catch (SQLException e) {
                LOG.info("cannot determine which parameters wait for a restart: {}", e.getMessage());
                result = judgedRun.startsWith(facts.startTime() + "|") ? result : Map.of(); // it was about the server before this one
            }
        }
        return result;
    }

    /** @param controlled what a start now would put on the command line */
    private static Map<String, List<String>> pending(Connection connection, Map<String, String> controlled, boolean inRecovery) throws SQLException {
        Map<String, List<String>> pending = new TreeMap<>();
        try (PreparedStatement statement = connection.prepareStatement("SELECT name, setting, current_setting(name, true),"
                + " CASE WHEN pending_restart THEN " + COMING + " END, source, coalesce(boot_val, '')"
                + " FROM pg_settings s WHERE pending_restart OR name = ANY (?)")) {
            statement.setArray(1, connection.createArrayOf("text", controlled.keySet().toArray()));
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    String name = row.getString(1);
                    boolean ours = controlled.containsKey(name);
                    String shown = row.getString(ours ? 2 : 3);
                    String coming = ours ? controlled.get(name) : row.getString(4);
                    boolean counts = !NOT_COUNTED.contains(name) && (inRecovery || !name.startsWith(RECOVERY_TARGET));
                    if (counts && !coming.equals(shown) && !(COMPUTED.contains(row.getString(5)) && isComputed(coming, row.getString(6), shown))) {
                        pending.put(name, List.of(shown, coming));
                    }
                }
            }
        }
        return pending;
    }

    /** Whether the server makes of this what it shows now: a number in place of the default that leaves it the choice, or the plain form of a path. */
    private static boolean isComputed(String coming, String standard, String shown) {
        return ValueText.isNumber(coming, standard)
                || coming.contains("/") && Path.of(coming).toAbsolutePath().normalize().equals(Path.of(shown).normalize());
    }
}
