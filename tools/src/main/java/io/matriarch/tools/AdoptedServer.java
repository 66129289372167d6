package io.matriarch.tools;

import io.matriarch.config.HostPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a running server reports of itself, and the configuration with which a cluster continues it. Pure.
 *
 * @param facts the result of {@link #QUERY}
 */
record AdoptedServer(Map<?, ?> facts) {

    /** The agents get roles of their own, so that no existing password changes. */
    static final String SUPERUSER = "matriarch";
    static final String REPLICATOR = "matriarch_replicator";
    static final String REWINDER = "matriarch_rewinder";
    static final String BASE_HEADER = "# The settings that this server had when Matriarch adopted it. Override them with: matriarch edit-config\n";
    private static final String ROLE_COMMENT = "Used by Matriarch";

    static final String QUERY = """
            SELECT json_build_object('standby', pg_is_in_recovery(), 'bindir', (SELECT setting FROM pg_config WHERE name = 'BINDIR'),
              'settings', (SELECT json_object_agg(name, setting) FROM pg_settings),
              'configured', (SELECT json_object_agg(lower(name), setting ORDER BY seqno) FROM pg_file_settings WHERE sourcefile !~ '/postgresql.auto.conf$'),
              'arguments', (SELECT json_object_agg(lower(name), current_setting(name)) FROM pg_settings WHERE source = 'command line'),
              'altered', ARRAY(SELECT lower(name) FROM pg_file_settings WHERE sourcefile ~ '/postgresql.auto.conf$'),
              'errors', ARRAY(SELECT concat(sourcefile, ':', sourceline, ': ', error) FROM pg_file_settings WHERE error IS NOT NULL
                UNION ALL SELECT concat('pg_hba.conf:', line_number, ': ', error) FROM pg_hba_file_rules WHERE error IS NOT NULL),
              'pg_hba', pg_read_file(current_setting('hba_file')), 'pg_ident', pg_read_file(current_setting('ident_file'), 0, 1000000, true),
              'roles', ARRAY(SELECT rolname FROM pg_roles WHERE rolname IN ('%s', '%s', '%s') AND shobj_description(oid, 'pg_authid') IS DISTINCT FROM '%s'),
              'standbys', ARRAY(SELECT application_name FROM pg_stat_replication),
              'slots', (SELECT json_object_agg(slot_name, json_strip_nulls(json_build_object('type', slot_type, 'database', database, 'plugin', plugin)))
                FROM pg_replication_slots s WHERE NOT temporary AND NOT coalesce((to_jsonb(s) ->> 'failover')::bool, false)),
              'system', (SELECT system_identifier::text FROM pg_control_system()))""".formatted(SUPERUSER, REPLICATOR, REWINDER, ROLE_COMMENT);

    /** Creates the missing roles, with the privileges that a bootstrap gives them. */
    static final String CREATE_ROLES = Stream.of(SUPERUSER + " LOGIN SUPERUSER", REPLICATOR + " LOGIN REPLICATION", REWINDER + " LOGIN")
            .map(role -> "DO $$BEGIN CREATE ROLE %s; COMMENT ON ROLE %s IS '%s'; EXCEPTION WHEN duplicate_object THEN NULL; END$$;\n"
                    .formatted(role, role.substring(0, role.indexOf(' ')), ROLE_COMMENT)).collect(Collectors.joining())
            + "GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),"
            + " pg_read_binary_file(text, bigint, bigint, boolean) TO " + REWINDER + ";\n"
            + "GRANT CONNECT ON DATABASE postgres TO " + REWINDER + ";\n";

    /** The agent sets these, or they name files of the former service. */
    private static final Set<String> DROPPED = Set.of("data_directory", "config_file", "hba_file", "ident_file", "external_pid_file", "stats_temp_directory",
            "cluster_name", "listen_addresses", "port", "primary_conninfo", "primary_slot_name", "promote_trigger_file");
    /** Limits that only the dynamic configuration can set, with the lowest values that the agent accepts. */
    private static final Map<String, Integer> LIMITS = Map.of("max_connections", 25, "max_prepared_transactions", 0, "max_locks_per_transaction", 32,
            "max_worker_processes", 2);
    /** With the kernel's defaults, the session of a client whose host has failed keeps its locks for two hours. */
    private static final Map<String, Integer> KEEPALIVES = Map.of("tcp_keepalives_idle", 60, "tcp_keepalives_interval", 10, "tcp_keepalives_count", 3);
    private static final int DEFAULT_SENDERS = 10;
    /** For a base backup, the drain flag and further nodes. */
    private static final int SPARE_SENDERS = 5;

    String setting(String name) {
        return Objects.toString(map("settings").get(name), "");
    }

    String binDir() {
        return String.valueOf(facts.get("bindir"));
    }

    String systemIdentifier() {
        return String.valueOf(facts.get("system"));
    }

    /** Returns the reasons why the server cannot be adopted as it is. */
    List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        if (Boolean.TRUE.equals(facts.get("standby"))) {
            refusals.add("the server is a standby; adopt its primary");
        }
        list("errors").forEach(error -> refusals.add(error + "; correct or revert that line, or restart the server if it waits for a restart"));
        list("roles").forEach(role -> refusals.add("the role " + role + " exists, and Matriarch needs its name; rename it"));
        if (!setting("synchronous_standby_names").isEmpty()) {
            refusals.add("synchronous_standby_names is set, so commits would wait for those standbys after a failover; clear it, and set"
                    + " synchronous_mode after the adoption");
        }
        if (!setting("ssl").equals("on") && list("altered").contains("ssl")) {
            refusals.add("ALTER SYSTEM has turned ssl off, and the members connect with TLS; run: ALTER SYSTEM RESET ssl");
        }
        for (String file : List.of("pg_hba", "pg_ident")) {
            lines(file).stream().filter(line -> line.matches("include\\w*\\s.*|[^#]*[\\s,]@.*")).forEach(line ->
                    refusals.add(file + ".conf refers to a file that the other nodes lack; write its content in place of: " + line));
        }
        return refusals;
    }

    /** Returns what changes for the administrator, or must be ensured on the other nodes. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!setting("archive_mode").equals("off")) {
            notes.add("Archiving is kept, and runs on whichever node is the primary. Make sure that archive_command works on every node and writes to"
                    + " the same archive. It cannot use sudo without the drop-in sudo.conf.");
        }
        notes.add((map("slots").isEmpty() ? "" : "These replication slots are kept, and maintained on all members: "
                + String.join(", ", ConfigEdits.map(map("slots")).keySet()) + ". ")
                + "The agents drop a slot that is created later, unless you list it in slots or ignore_slots.");
        if (!list("standbys").isEmpty()) {
            notes.add("These replication clients do not follow a failover unless they connect through HAProxy or a router: " + String.join(", ", list("standbys")));
        }
        if (lacksKeepalives()) {
            notes.add("The tcp_keepalives settings, which the server does not set, are set so that a failed client host is detected within 90 s.");
        }
        notes.add(hasOwnCertificate() ? "PostgreSQL keeps its certificate, which must be valid for clients on every node."
                : "PostgreSQL gets a certificate from the cluster's CA.");
        return notes;
    }

    private boolean lacksKeepalives() {
        return KEEPALIVES.keySet().stream()
                .noneMatch(name -> map("configured").containsKey(name) || map("arguments").containsKey(name) || list("altered").contains(name));
    }

    private boolean hasOwnCertificate() {
        return setting("ssl").equals("on") && !setting("ssl_cert_file").contains("snakeoil");
    }

    /** Returns {@code postgresql.base.conf}: the settings of all configuration files, without includes. Those of ALTER SYSTEM stay in their file. */
    String baseConfiguration() {
        Map<String, Object> settings = new TreeMap<>(ConfigEdits.map(map("configured")));
        settings.putAll(ConfigEdits.map(map("arguments")));
        settings.keySet().removeIf(name -> DROPPED.contains(name) || name.startsWith("recovery_target"));
        StringBuilder text = new StringBuilder(BASE_HEADER);
        settings.forEach((name, value) -> text.append(name).append(" = '")
                .append(String.valueOf(value).replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n")).append("'\n"));
        return text.toString();
    }

    /**
     * Returns the initial dynamic configuration.
     *
     * @param memberLines precede the server's own {@code pg_hba.conf} lines
     * @param clientLines follow them
     */
    Map<String, Object> dynamicConfiguration(int nodes, List<String> memberLines, List<String> clientLines) {
        Map<String, Object> parameters = new TreeMap<>();
        LIMITS.forEach((name, least) -> parameters.put(name, Math.max(least, number(name))));
        parameters.put("max_wal_senders", Math.max(Math.max(DEFAULT_SENDERS, number("max_wal_senders")), list("standbys").size() + nodes + SPARE_SENDERS));
        parameters.put("max_replication_slots", Math.max(Math.max(DEFAULT_SENDERS, number("max_replication_slots")), map("slots").size() + nodes + SPARE_SENDERS));
        parameters.put("wal_level", setting("wal_level").equals("logical") ? "logical" : "replica");
        parameters.put("track_commit_timestamp", setting("track_commit_timestamp"));
        parameters.put("wal_keep_size", Math.max(128, number("wal_keep_size")) + "MB");
        if (lacksKeepalives()) {
            parameters.putAll(KEEPALIVES);
        }
        Stream<String> loopback = Stream.of("127.0.0.1/32", "::1/128").map(address -> "host all " + SUPERUSER + " " + address + " scram-sha-256");
        Map<String, Object> postgresql = new TreeMap<>(Map.of("use_pg_rewind", true, "parameters", parameters,
                "pg_hba", Stream.of(loopback, memberLines.stream(), lines("pg_hba").stream(), clientLines.stream()).flatMap(lines -> lines).toList()));
        if (!lines("pg_ident").isEmpty()) {
            postgresql.put("pg_ident", lines("pg_ident"));
        }
        Map<String, Object> config = new LinkedHashMap<>(Map.of("ttl", 30, "synchronous_mode", false, "postgresql", postgresql));
        if (!map("slots").isEmpty()) {
            config.put("slots", map("slots"));
        }
        return config;
    }

    /**
     * Adapts the file that {@code setup} writes for a new cluster.
     *
     * @param source whether this is the node of the running server, which keeps all its listen addresses
     */
    String configure(String file, String dataDirectory, String host, boolean source, Map<String, Object> dynamic) {
        List<String> addresses = Stream.concat(Stream.of(host), Arrays.stream(setting("listen_addresses").split(",")).map(String::strip))
                .filter(address -> !address.isEmpty()).distinct().toList();
        String listen = source && NodeFiles.isAddress(host) && !NodeFiles.isWildcard(addresses) ? NodeFiles.joined(addresses)
                : NodeFiles.listen(String.join(",", addresses), host);
        YamlEdit edited = new YamlEdit(file).set("postgresql.listen", listen + ":" + setting("port"))
                .set("postgresql.connect_address", new HostPort(host, number("port")).toString())
                .set("postgresql.data_dir", dataDirectory).set("postgresql.authentication.superuser.username", SUPERUSER)
                .set("postgresql.authentication.replication.username", REPLICATOR).set("postgresql.authentication.rewind.username", REWINDER)
                .set("bootstrap.dcs", dynamic);
        if (hasOwnCertificate()) {
            edited = edited.set("postgresql.parameters.ssl_cert_file", setting("ssl_cert_file")).set("postgresql.parameters.ssl_key_file", setting("ssl_key_file"));
        }
        return edited.text();
    }

    private int number(String name) {
        return Integer.parseInt(setting(name));
    }

    private List<String> lines(String file) {
        return ConfigDraft.lines(Objects.toString(facts.get(file), "").replaceAll("\\\\\\r?\\n", ""));
    }

    private Map<?, ?> map(String key) {
        return facts.get(key) instanceof Map<?, ?> map ? map : Map.of();
    }

    private List<String> list(String key) {
        return facts.get(key) instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of();
    }
}
