package io.matriarch.tools;

import io.matriarch.config.TrustedLogins;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.RunningServer;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A configuration for this host to begin with: the commented one that is delivered, with the name and the address of the host and, where
 * PostgreSQL runs already, with what it has.
 */
public final class ConfigDraft {

    /** What stands in the file for a value that nobody but the operator knows. */
    private static final String UNKNOWN = "change-this";
    private static final String SAMPLE_ADDRESS = "192.0.2.11";
    /** Settings that name files or commands of a host; all others are the same on all members. */
    private static final Set<String> OF_THE_HOST = Set.of("archive_command", "restore_command", "archive_cleanup_command",
            "recovery_end_command", "ssl_passphrase_command", "hba_file", "ident_file", "external_pid_file");
    private static final Set<String> ELSEWHERE = Set.of("config_file", "data_directory", "listen_addresses", "port", "cluster_name",
            "primary_conninfo", "primary_slot_name");

    private final String text;
    private final String address;

    ConfigDraft(String delivered, String host, Optional<String> address) {
        this.address = address.orElse(SAMPLE_ADDRESS);
        text = delivered.replace(SAMPLE_ADDRESS, this.address).replace(network(SAMPLE_ADDRESS), network(this.address)).replaceFirst("(?m)^name: .*", Matcher.quoteReplacement("name: " + host));
    }

    /** For the host this runs on. */
    public static ConfigDraft ofThisHost() throws IOException {
        Path delivered = Path.of(System.getProperty("matriarch.home", "."), "etc/matriarch.yml");
        return new ConfigDraft(Files.readString(delivered), InetAddress.getLocalHost().getHostName(), ownAddress());
    }

    private static Optional<String> ownAddress() throws IOException {
        for (NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
            for (InterfaceAddress bound : card.isUp() && !card.isLoopback() ? card.getInterfaceAddresses() : List.<InterfaceAddress>of()) {
                if (bound.getAddress() instanceof Inet4Address found && !found.isLinkLocalAddress()) {
                    return Optional.of(found.getHostAddress());
                }
            }
        }
        return Optional.empty();
    }

    /** Where no server runs yet. */
    public String text() {
        return text;
    }

    /**
     * For the server that the connection string, or {@code PGHOST} and its like, lead to.
     *
     * @throws IOException with a sentence for the operator when it cannot be asked
     */
    public String ofServer(Optional<String> connection, Map<String, String> environment) throws IOException {
        Terminal terminal = Terminal.system();
        Optional<String> password = Optional.ofNullable(environment.get("PGPASSWORD")).or(() -> Optional.of(terminal)
                .filter(t -> t.screen() && connection.filter(c -> c.contains("password")).isEmpty())
                .map(t -> t.askSecret("Password of the superuser (empty: none)")).filter(typed -> !typed.isEmpty()));
        return with(RunningServer.ask(connection, password), password);
    }

    String with(RunningServer server, Optional<String> password) {
        Map<String, Object> postgresql = new TreeMap<>(Map.of("listen", listen(server), "connect_address", address + ":" + server.setting("port"),
                "data_dir", server.setting("data_directory"), "bin_dir", server.binDir(), "use_pg_rewind", true,
                "authentication", Map.of("superuser", login(server.user(), password.orElse(UNKNOWN)),
                        "replication", login(server.replicationUser().orElse("replicator"), UNKNOWN))));
        String configDir = directory(server.setting("config_file"));
        if (!configDir.equals(server.setting("data_directory"))) {
            postgresql.put("config_dir", configDir);
        }
        Map<String, Object> ofTheHost = new TreeMap<>();
        Map<String, Object> ofTheCluster = new TreeMap<>();
        server.settings().forEach((name, value) -> {
            if (!ELSEWHERE.contains(name)) {
                (OF_THE_HOST.contains(name) ? ofTheHost : ofTheCluster).put(name, value.matches("0|[1-9]\\d{0,8}") ? Integer.valueOf(value) : value);
            }
        });
        Map.of("hba_file", "pg_hba", "ident_file", "pg_ident").forEach((file, key) -> {
            if (server.setting(file).equals(configDir + "/" + key + ".conf")) { // the place that the agent writes to
                ofTheHost.remove(file);
                List<String> lines = lines(server.files().getOrDefault(key, ""));
                if (!lines.isEmpty()) {
                    postgresql.put(key, lines);
                }
            }
        });
        postgresql.put("parameters", ofTheHost);
        String named = server.setting("cluster_name").isEmpty() ? text
                : text.replaceFirst("(?m)^scope: .*", Matcher.quoteReplacement("scope: " + server.setting("cluster_name")));
        return trusted(server) + section(section(named, "postgresql", postgresql), "bootstrap",
                Map.of("dcs", Map.of("postgresql", Map.of("use_pg_rewind", true, "parameters", ofTheCluster)),
                        "initdb", List.of(Map.of("auth-local", "peer"), Map.of("auth-host", "scram-sha-256"))));
    }

    /** A comment on the lines of the server that ask for no password: whoever relies on them would be locked out by others. */
    private static String trusted(RunningServer server) {
        List<String> open = TrustedLogins.among(lines(server.files().getOrDefault("pg_hba", "")),
                Set.of(server.user(), server.replicationUser().orElse("replicator")));
        return open.isEmpty() ? "" : "# These pg_hba lines of the running server let any matching client connect as the superuser or a member without\n# a"
                + " password. Give the users passwords, then write scram-sha-256 in place of trust, or peer after local.\n#   "
                + String.join("\n#   ", open) + "\n\n";
    }

    private static String network(String address) {
        return address.substring(0, address.lastIndexOf('.') + 1);
    }

    private String listen(RunningServer server) {
        String addresses = server.setting("listen_addresses");
        boolean hidden = Set.of("", "localhost", "127.0.0.1", "::1").contains(addresses);
        return (hidden ? "localhost," + address : addresses) + ":" + server.setting("port");
    }

    private static Map<String, String> login(String user, String password) {
        return Map.of("username", user, "password", password);
    }

    private static String directory(String file) {
        return file.substring(0, Math.max(0, file.lastIndexOf('/')));
    }

    static List<String> lines(String file) {
        List<String> lines = new ArrayList<>();
        file.lines().map(line -> line.replaceFirst("^\\s*#.*", "").strip()).filter(line -> !line.isEmpty()).forEach(lines::add);
        return lines;
    }

    /** The text with another content of a section; what stands behind it begins at the margin. */
    private static String section(String text, String name, Map<String, Object> content) {
        return Pattern.compile("(?m)^" + name + ":.*\\n(?:[ \\t].*\\n|\\n(?=[ \\t]))*").matcher(text)
                .replaceFirst(Matcher.quoteReplacement(YamlText.block(Map.of(name, content))));
    }
}
