package io.matriarch.tools.setup;

import io.matriarch.config.HostPort;
import io.matriarch.platform.PostgresLayout;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes out a plan as the text of each file. */
public final class ClusterFiles {

    /** Where the files of a node will be on that node. */
    public static final String PLACE = "/etc/matriarch";
    /** The default data directory, relative to the home of postgres. */
    public static final String DATA = "matriarch/main";

    private static final Pattern SERVERS = Pattern.compile("(?m)(?:^    server .*\\n)+");

    private final ClusterPlan plan;
    private final Passwords passwords;
    private final List<String> loginRules;

    /** @param addresses what a host name leads to, as seen from here */
    public ClusterFiles(ClusterPlan plan, Passwords passwords, Function<String, List<String>> addresses) {
        this.plan = plan;
        this.passwords = passwords;
        this.loginRules = new LoginRules(addresses).of(plan);
    }

    /** {@code matriarch.yml} of a node. */
    public String ofNode(Node node) {
        Map<String, String> values = ofPeer(node);
        values.put("scope", YamlScalar.of(plan.scope()));
        values.put("rest", address(node.at(ClusterPlan.REST)));
        values.put("restListen", address(node.listen(ClusterPlan.REST)));
        values.put("postgres", address(node.at(ClusterPlan.POSTGRES)));
        values.put("postgresListen", address(node.listen(ClusterPlan.POSTGRES)));
        values.put("restPassword", YamlScalar.of(passwords.rest().reveal()));
        values.put("superuserPassword", YamlScalar.of(passwords.superuser().reveal()));
        values.put("replicationPassword", YamlScalar.of(passwords.replication().reveal()));
        values.put("rewindPassword", YamlScalar.of(passwords.rewind().reveal()));
        Optional<PostgresLayout> layout = plan.postgres().flatMap(programs -> PostgresLayout.of(Path.of(programs.directory())));
        values.put("data", layout.orElse(PostgresLayout.DEBIAN).home().resolve(DATA).toString());
        values.put("bin", plan.postgres().map(programs -> "# PostgreSQL " + programs.version() + "\n  bin_dir: " + YamlScalar.of(programs.directory()))
                .orElse("# The directory of initdb and postgres. Default: PATH, then the standard locations.\n  # bin_dir: /usr/lib/postgresql/17/bin or /usr/pgsql-17/bin"));
        values.put("hba", loginRules.stream().map(line -> "\n        - " + line).collect(Collectors.joining()));
        return Template.filled(ClusterFiles.class, "matriarch.yml", values);
    }

    /** {@code witness.yml} of a machine without PostgreSQL. */
    public String ofWitness(Node witness) {
        return Template.filled(ClusterFiles.class, "witness.yml", ofPeer(witness));
    }

    private Map<String, String> ofPeer(Node node) {
        List<Node> partners = plan.voters().stream().filter(other -> !other.equals(node)).toList();
        HostPort bind = node.listen(ClusterPlan.RAFT);
        return new HashMap<>(Map.of("at", PLACE, "name", YamlScalar.of(node.name()), "raft", address(node.at(ClusterPlan.RAFT)),
                "bind", bind.isWildcard() ? "\n  bind_addr: " + address(bind) : "",
                "partners", partners.isEmpty() ? " []" : partners.stream().map(other -> "\n    - " + address(other.at(ClusterPlan.RAFT)))
                        .collect(Collectors.joining())));
    }

    /**
     * The configuration of HAProxy.
     *
     * @param shipped that of the distribution, which has other nodes and checks without TLS
     */
    public String ofHaproxy(String shipped) {
        Map<String, HostPort> servers = new LinkedHashMap<>();
        plan.nodes().forEach(node -> servers.put(node.name(), node.at(ClusterPlan.POSTGRES)));
        return withServers(shipped, servers)
                .replaceFirst("(?m)^# Change the .*\\n", "").replaceFirst("in front of three members", "in front of the members of this cluster")
                .replaceAll("(?m)^(    default-server .*)$", "$1 check-ssl verify none");
    }

    /** Replaces the server lines of a configuration of HAProxy. The map gives PostgreSQL's address for each node's name. */
    public static String withServers(String haproxy, Map<String, HostPort> servers) {
        return SERVERS.matcher(haproxy).replaceAll(Matcher.quoteReplacement(servers.entrySet().stream().map(server -> "    server " + server.getKey()
                + " " + server.getValue() + " maxconn 500 check port " + ClusterPlan.REST + "\n").collect(Collectors.joining())));
    }

    private static String address(HostPort address) {
        return YamlScalar.of(address.toString());
    }
}
