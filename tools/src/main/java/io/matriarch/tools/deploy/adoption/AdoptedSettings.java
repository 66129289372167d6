package io.matriarch.tools.deploy.adoption;

import io.matriarch.config.ServerParameter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Decides which settings of an adopted server the cluster keeps, changes or drops, and says so. Pure. */
final class AdoptedSettings {

    static final String BASE_HEADER = "# The settings that this server had when Matriarch adopted it."
            + " Override them with: matriarch edit-config\n";

    private static final Set<String> FILES_OF_SERVICE =
            Set.of("hba_file", "ident_file", "external_pid_file", "stats_temp_directory");
    /** These do nothing on a primary. On a replica they would delete, fetch, delay or skip WAL. */
    private static final Set<String> OF_RECOVERY = Set.of("archive_cleanup_command", "restore_command",
            "recovery_end_command", "recovery_min_apply_delay", "ignore_invalid_pages", "primary_conninfo",
            "primary_slot_name");
    private static final String OF_REPLICAS = "hot_standby_feedback|max_standby_.*|wal_receiver_.*"
            + "|wal_retrieve_retry_interval|sync_replication_slots";
    /** Limits that only the dynamic configuration can set, with the lowest values that the agent accepts. */
    private static final Map<String, Integer> LIMITS = Map.of("max_connections", 25, "max_prepared_transactions", 0,
            "max_locks_per_transaction", 32, "max_worker_processes", 2);
    /** With the kernel's defaults, the session of a client whose host has failed keeps its locks for two hours. */
    private static final Map<String, Integer> KEEPALIVES =
            Map.of("tcp_keepalives_idle", 60, "tcp_keepalives_interval", 10, "tcp_keepalives_count", 3);
    private static final int DEFAULT_SENDERS = 10;
    /** For a base backup, the drain flag and further nodes. */
    private static final int SPARE_SENDERS = 5;
    private static final int KEPT_WAL_MEGABYTES = 128;

    private final AdoptedServer server;
    private final int nodes;
    /** A value may be in any encoding, and need not be valid in that of the server. */
    private final Map<String, byte[]> given;
    private final Map<String, String> changed = new TreeMap<>();

    AdoptedSettings(AdoptedServer server, ServerSurroundings surroundings, int nodes) {
        this.server = server;
        this.nodes = nodes;
        given = server.configured();
        surroundings.arguments().forEach((name, value) -> given.put(name, value.getBytes(StandardCharsets.UTF_8)));
        // pg_basebackup does not copy links.
        for (String name : server.pathSettings()) {
            surroundings.behindLink(server.setting(name)).ifPresent(target -> changed.put(name, target.toString()));
        }
        if (server.setting("archive_mode").equals("always")) {
            changed.put("archive_mode", "on");
        }
    }

    /** Returns whether the value of the setting in a file does not matter under the agent. */
    static boolean isReplaced(String name) {
        return ServerParameter.isOfTheAgent(name) || FILES_OF_SERVICE.contains(name) || OF_RECOVERY.contains(name);
    }

    /** Returns the value that a setting of {@link #baseConfiguration} has in the cluster. */
    String value(String name) {
        return changed.getOrDefault(name, server.setting(name));
    }

    private boolean isDormant(String name) {
        boolean ofUnusedTls = name.startsWith("ssl_") && !server.hasTls();
        return OF_RECOVERY.contains(name) || ServerParameter.endsRecovery(name) || ofUnusedTls;
    }

    /** Returns {@code postgresql.base.conf}: the settings of all files, ALTER SYSTEM and the command line. */
    String baseConfiguration() {
        SortedMap<String, byte[]> kept = new TreeMap<>(given);
        changed.forEach((name, value) -> kept.put(name, value.getBytes(StandardCharsets.UTF_8)));
        kept.keySet().removeIf(name -> isReplaced(name) || isDormant(name));
        StringBuilder text = new StringBuilder(BASE_HEADER);
        kept.forEach((name, value) -> text.append(name).append(" = '").append(escaped(value)).append("'\n"));
        return text.toString();
    }

    private static String escaped(byte[] value) {
        StringBuilder text = new StringBuilder();
        for (byte b : value) {
            if (b == '\'' || b == '\\') {
                text.append((char) b);
            }
            boolean printable = b >= ' ';
            text.append(printable ? String.valueOf((char) b) : "\\%03o".formatted(Byte.toUnsignedInt(b)));
        }
        return text.toString();
    }

    /** Returns {@code postgresql.parameters} of the dynamic configuration. */
    Map<String, Object> parameters() {
        Map<String, Object> parameters = new TreeMap<>();
        LIMITS.forEach((name, least) -> parameters.put(name, Math.max(least, server.number(name))));
        parameters.put("max_wal_senders", withRoom("max_wal_senders", server.standbys().size()));
        parameters.put("max_replication_slots", withRoom("max_replication_slots", server.slotNames().size()));
        parameters.put("wal_level", server.setting("wal_level").equals("logical") ? "logical" : "replica");
        parameters.put("track_commit_timestamp", server.setting("track_commit_timestamp"));
        parameters.put("wal_keep_size", Math.max(KEPT_WAL_MEGABYTES, server.number("wal_keep_size")) + "MB");
        if (KEEPALIVES.keySet().stream().noneMatch(given::containsKey)) {
            parameters.putAll(KEEPALIVES);
        }
        return parameters;
    }

    private int withRoom(String limit, int used) {
        return Math.max(Math.max(DEFAULT_SENDERS, server.number(limit)), used + nodes + SPARE_SENDERS);
    }

    /** Returns the notes of the plan. They show no value of a command or a connection, which may have a password. */
    List<String> notes(String scope, String listenAddresses) {
        List<String> notes = new ArrayList<>();
        notes.add("These settings change:" + changes(scope, listenAddresses));
        note(notes, "These settings have no effect now, but would act in the cluster, so they are dropped: ",
                name -> isDormant(name) && given.get(name).length > 0);
        note(notes, "These settings are kept, and take effect on the replicas: ", name -> name.matches(OF_REPLICAS));
        note(notes, "These values of ALTER SYSTEM move to postgresql.base.conf, so that edit-config can change them: ",
                name -> server.altered().contains(name) && !isReplaced(name) && !isDormant(name));
        notes.add("config_file, hba_file and ident_file are in the data directory, and external_pid_file is not"
                + " written." + (given.containsKey("stats_temp_directory") ? " stats_temp_directory is reset." : ""));
        notes.add("To shorten a failover, the agent may set recovery_init_sync_method to syncfs, and limits DNS queries"
                + " to two attempts of 1 s with RES_OPTIONS. Your own values take precedence.");
        notes.add(server.hasOwnCertificate()
                ? "PostgreSQL keeps its certificate, which must be valid for clients on every node."
                : "PostgreSQL gets a certificate from the cluster's CA (ssl_cert_file, ssl_key_file).");
        return notes;
    }

    private String changes(String scope, String listenAddresses) {
        Map<String, Object> after = parameters();
        after.putAll(changed);
        after.putAll(Map.of("cluster_name", scope, "listen_addresses", listenAddresses, "hot_standby", "on",
                "wal_log_hints", "on", "ssl", "on"));
        if (server.hasLogicalSlot()) {
            after.put("hot_standby_feedback", "on");
        }
        StringBuilder text = new StringBuilder();
        after.forEach((name, value) -> {
            String before = server.setting(name) + (name.equals("wal_keep_size") ? "MB" : "");
            if (!before.equals(value.toString())) {
                text.append("\n  %s: '%s' to '%s'".formatted(name, before, value));
            }
        });
        return text.toString();
    }

    private void note(List<String> notes, String heading, Predicate<String> concerned) {
        List<String> names = given.keySet().stream().filter(concerned).toList();
        if (!names.isEmpty()) {
            notes.add(heading + String.join(", ", names));
        }
    }
}
