package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.harness.Part;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is found to be in the way on a host with PostgreSQL. */
@Tag(Part.DEFAULT)
class PreflightIT {

    @TempDir
    Path directory;

    private AgentConfig config(int rest, String store, String more) throws Exception {
        String yaml = "{scope: main, name: a, restapi: {listen: '127.0.0.1:" + rest + "'}, " + store + ", postgresql: {listen: '127.0.0.1:1', data_dir: "
                + directory + "/data, authentication: {superuser: {username: postgres}, replication: {username: replicator}}" + more + "}}";
        return ConfigLoader.load(Optional.of(Files.writeString(directory.resolve("a.yml"), yaml)), Map.of()).config();
    }

    @Test
    void whatIsInTheWayIsNamed() throws Exception {
        String raft = "raft: {self_addr: '127.0.0.1:2380', data_dir: " + directory + "/raft}";
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            int port = taken.getLocalPort();
            List<String> found = Preflight.obstacles(config(port, raft, ""), true);
            assertTrue(found.size() == 1 && found.get(0).startsWith("restapi.listen: cannot listen on 127.0.0.1:" + port), found.toString());
            assertEquals(List.of(), Preflight.obstacles(config(port, raft, ""), false));
            assertEquals(List.of(), Preflight.obstacles(config(port + 1, "etcd3: {host: '127.0.0.1:" + port + "'}", ""), false));
            assertEquals(List.of("nothing listens at any of etcd3.hosts: [127.0.0.1:1]"),
                    Preflight.obstacles(config(port, "etcd3: {host: '127.0.0.1:1'}", ""), false));
            found = Preflight.obstacles(config(port, raft, ", bin_dir: " + directory), false);
            assertTrue(found.size() == 1 && found.get(0).contains("PostgreSQL server programs not found; looked in " + directory), found.toString());

            Files.createDirectory(directory.resolve("data"));
            Files.createFile(directory.resolve("data/postmaster.pid"));
            assertTrue(Preflight.obstacles(config(port, raft, ""), true).stream().noneMatch(o -> o.startsWith("restapi")), "the node is in service");
        }
    }
}
