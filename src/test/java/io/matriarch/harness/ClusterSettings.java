package io.matriarch.harness;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.YamlSettings;
import java.util.List;
import java.util.Map;

/** Changes of a node's settings that several tests need. */
public final class ClusterSettings {

    private static final String LOGINS = "postgresql.authentication";

    private ClusterSettings() {
    }

    /** Replaces the embedded store with an external etcd, whose addresses are separated by commas. */
    public static YamlSettings useEtcd(YamlSettings settings, String hosts) {
        return settings.remove("raft").remove("etcd_adapter").add("etcd3", Map.of("hosts", hosts));
    }

    /** Lets any client of etcd write to the embedded store. */
    public static YamlSettings openAdapter(YamlSettings settings, Object address) {
        return settings.change("etcd_adapter", Map.of("listen", address, "open_writes", true));
    }

    /** Makes a clone begin without waiting for a spread checkpoint. */
    public static YamlSettings cloneFast(YamlSettings settings) {
        return settings.add("postgresql.basebackup", List.of(Map.of("checkpoint", "fast")));
    }

    /** Sets the shortest {@code ttl} and {@code loop_wait} that Patroni accepts. */
    public static YamlSettings tickFast(YamlSettings settings, int retrySeconds) {
        return settings.change("bootstrap.dcs.ttl", 20).change("bootstrap.dcs.loop_wait", 1)
                .change("bootstrap.dcs.retry_timeout", retrySeconds);
    }

    /** Takes the database users and passwords of a node in another cluster. */
    public static YamlSettings copyLogins(YamlSettings settings, LocalAgent source) {
        return settings.change(LOGINS, YamlSettings.of(source).section(LOGINS));
    }

    /** Returns the password of {@code superuser}, {@code replication} or {@code rewind}. */
    public static String password(LocalAgent agent, String user) {
        return YamlSettings.of(agent).get(LOGINS + "." + user + ".password");
    }

    /** Changes the host of the addresses with these keys, and keeps their ports. */
    public static YamlSettings changeHost(YamlSettings settings, String host, String... paths) {
        for (String path : paths) {
            String address = settings.get(path);
            settings.change(path, host + address.substring(address.lastIndexOf(':')));
        }
        return settings;
    }

    /** Gives the REST API and PostgreSQL the addresses of a node. */
    public static YamlSettings listenAs(YamlSettings settings, LocalAgent node) {
        String rest = node.site().host() + ":" + node.site().restPort();
        String postgres = node.site().host() + ":" + node.site().postgresPort();
        return settings.change("restapi.listen", rest).change("restapi.connect_address", rest)
                .change("postgresql.listen", postgres).change("postgresql.connect_address", postgres);
    }
}
