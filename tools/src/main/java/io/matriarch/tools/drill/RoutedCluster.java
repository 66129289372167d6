package io.matriarch.tools.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/** A cluster whose agents run routers. It needs a {@link NamespaceNetwork}: a router never connects by loopback. */
public final class RoutedCluster {

    public static final int PRIMARY_PORT = 5000;
    public static final int REPLICAS_PORT = 5001;

    private RoutedCluster() {
    }

    /**
     * Writes the files; starts nothing.
     *
     * @param tls whether PostgreSQL takes connections with TLS alone; needs the program openssl
     */
    public static LocalCluster create(LocalCluster.Plan plan, boolean tls) {
        LocalCluster cluster = LocalCluster.create(plan);
        Path certificate = plan.dir().resolve("server.crt");
        Path key = plan.dir().resolve("server.key");
        if (tls) {
            Shell.must(List.of("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=" + LocalCluster.SCOPE, "-keyout", key.toString(),
                    "-out", certificate.toString()));
            try {
                plan.account().give(key);
                plan.account().give(certificate);
            } catch (IOException e) {
                throw new DrillException("cannot give " + key + " to the servers: " + e.getMessage(), e);
            }
        }
        for (LocalAgent agent : cluster.agents()) {
            edit(agent, text -> text + "router: {listen: '0.0.0.0:" + PRIMARY_PORT + "', replicas: '0.0.0.0:" + REPLICAS_PORT + "', allow: ["
                    + agent.site().host() + "/24]}\n");
            if (tls) {
                edit(agent, text -> text.replace("  - host ", "  - hostssl ")
                        .replace("  parameters:\n", "  parameters:\n    ssl: 'on'\n    ssl_cert_file: " + certificate + "\n    ssl_key_file: " + key + "\n"));
            }
        }
        return cluster;
    }

    /** Changes the file of an agent. */
    public static void edit(LocalAgent agent, UnaryOperator<String> change) {
        try {
            Files.writeString(agent.site().configFile(), change.apply(Files.readString(agent.site().configFile())));
        } catch (IOException e) {
            throw new DrillException("cannot change " + agent.site().configFile() + ": " + e.getMessage(), e);
        }
    }

    /** One port of each agent's router, as {@code host:port}. */
    public static List<String> routers(LocalCluster cluster, int port) {
        return cluster.agents().stream().map(agent -> agent.site().host() + ":" + port).toList();
    }
}
