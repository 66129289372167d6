package io.matriarch.tools.deploy.adoption;

import io.matriarch.config.HostPort;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.hosts.HostNames;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The configuration with which a cluster continues an adopted server. Pure.
 *
 * @param memberLines precede the server's own {@code pg_hba.conf} lines
 */
record AdoptedConfiguration(AdoptedServer server, ServerSurroundings surroundings, AdoptedSettings settings,
                            AdoptedRules rules, List<String> memberLines) {

    /** Returns the initial dynamic configuration. */
    Map<String, Object> dynamic() {
        List<String> hba = new ArrayList<>();
        for (String loopback : List.of("127.0.0.1/32", "::1/128")) {
            hba.add("host all " + AdoptedServer.SUPERUSER + " " + loopback + " scram-sha-256");
        }
        hba.addAll(memberLines);
        hba.addAll(rules.lines());
        Map<String, Object> postgresql =
                new TreeMap<>(Map.of("use_pg_rewind", true, "parameters", settings.parameters(), "pg_hba", hba));
        // Without any line, the agent would leave a stale file in the data directory in force.
        postgresql.put("pg_ident", server.lines("pg_ident").isEmpty() ? List.of("# none") : server.lines("pg_ident"));
        Map<String, Object> config =
                new LinkedHashMap<>(Map.of("ttl", 30, "synchronous_mode", false, "postgresql", postgresql));
        if (!server.slots().isEmpty()) {
            config.put("slots", server.slots());
        }
        if (!server.deadSlots().isEmpty()) {
            config.put("ignore_slots", server.deadSlots().stream().map(name -> Map.of("name", name)).toList());
        }
        return config;
    }

    /**
     * Adapts the file that {@code setup} writes for a new cluster.
     *
     * @param source whether this is the node of the running server, which keeps all its listen addresses
     */
    String ofNode(String file, Path dataDirectory, String host, boolean source) {
        YamlEdit edited = new YamlEdit(file)
                .set("postgresql.listen", listen(host, source) + ":" + server.setting("port"))
                .set("postgresql.connect_address", new HostPort(host, server.number("port")).toString())
                .set("postgresql.data_dir", dataDirectory.toString())
                .set("postgresql.authentication.superuser.username", AdoptedServer.SUPERUSER)
                .set("postgresql.authentication.replication.username", AdoptedServer.REPLICATOR)
                .set("postgresql.authentication.rewind.username", AdoptedServer.REWINDER)
                .set("bootstrap.dcs", dynamic());
        if (server.hasOwnCertificate()) {
            edited = edited.set("postgresql.parameters.ssl_cert_file", settings.value("ssl_cert_file"))
                    .set("postgresql.parameters.ssl_key_file", settings.value("ssl_key_file"));
        }
        if (!surroundings.environment().isEmpty()) {
            edited = edited.set("postgresql.environment", surroundings.environment());
        }
        if (!rules.secrets().isEmpty()) {
            edited = edited.set("postgresql.pg_hba_secrets", rules.secrets());
        }
        if (surroundings.walDirectory().isPresent()) {
            String wal = surroundings.walDirectory().get().toString();
            edited = edited.set("postgresql.basebackup", Map.of("waldir", wal));
        }
        return edited.text();
    }

    /** Returns every difference between the server and the cluster that this configuration makes. */
    List<String> notes(String scope, String sourceHost) {
        List<String> notes = new ArrayList<>(settings.notes(scope, listen(sourceHost, true)));
        boolean listensAlready = NodeFiles.isWildcard(listenAddresses()) || listenAddresses().contains(sourceHost);
        if (!listensAlready) {
            notes.add("The server becomes reachable at " + sourceHost + ". Check that pg_hba.conf admits only the"
                    + " right clients from other machines.");
        }
        notes.addAll(rules.notes());
        notes.addAll(surroundings.notes());
        notes.addAll(server.notes());
        return notes;
    }

    private String listen(String host, boolean source) {
        List<String> addresses = Stream.concat(Stream.of(host), listenAddresses().stream()).distinct().toList();
        boolean keepsAll = source && HostNames.isAddress(host) && !NodeFiles.isWildcard(addresses);
        return keepsAll ? NodeFiles.joined(addresses) : NodeFiles.listen(String.join(",", addresses), host);
    }

    private List<String> listenAddresses() {
        return Arrays.stream(server.setting("listen_addresses").split(",")).map(String::strip)
                .filter(address -> !address.isEmpty()).toList();
    }
}
