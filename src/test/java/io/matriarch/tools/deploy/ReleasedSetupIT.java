package io.matriarch.tools.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.HostPort;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.harness.Releases;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands go on with a directory that {@code setup} of a released version wrote. */
@Needs(Program.XZ)
@ParameterizedClass
@MethodSource("io.matriarch.harness.Releases#withBackups")
class ReleasedSetupIT {

    private static final ClusterNode FIRST = node("node1", "10.0.0.11", Kind.VOTER);
    private static final ClusterNode SECOND = node("node2", "10.0.0.12", Kind.VOTER);
    private static final ClusterNode WITNESS = node("witness", "10.0.0.13", Kind.WITNESS);

    private final String release;

    @TempDir
    private Path path;
    private ClusterDirectory directory;

    ReleasedSetupIT(String release) {
        this.release = release;
    }

    private static ClusterNode node(String name, String host, Kind kind) {
        return new ClusterNode(new Node(name, List.of(host)), new HostPort(host, 2380), kind);
    }

    @BeforeEach
    void unpack() throws Exception {
        Releases.unpack(release + "-setup.tar.xz", path);
        directory = new ClusterDirectory(path);
    }

    @Test
    void theNodesAndTheirSettingsAreRead() {
        assertEquals(List.of(FIRST, SECOND, WITNESS), directory.nodes());
        assertEquals(List.of("db.example.org"), directory.proxyNames(FIRST));
        Map<String, Object> dynamic = directory.config(SECOND).bootstrap().dcs();
        assertEquals("/mnt/backup/main", BackupSettings.of(dynamic).orElseThrow().location());
    }

    @Test
    void aNodeIsAddedWithCertificatesOfTheRecordedAuthorities() throws Exception {
        X509Certificate authority = ClusterDirectory.certificate(path.resolve("ca.crt"));
        X509Certificate raftAuthority = ClusterDirectory.certificate(path.resolve("raft-ca.crt"));
        ClusterNode added = node("node3", "10.0.0.14", Kind.VOTER);

        directory.issue(added, directory.proxyNames(FIRST), 1);
        String model = Files.readString(directory.file(FIRST));
        ClusterDirectory.write(directory.file(added), NodeFiles.derive(model, added, List.of("10.0.0.11:2380")));
        directory.writeHaproxy(directory.nodes());

        ClusterDirectory.certificate(directory.file(added, "node.crt")).verify(authority.getPublicKey());
        ClusterDirectory.certificate(directory.file(added, "raft.crt")).verify(raftAuthority.getPublicKey());
        assertEquals(List.of(FIRST, SECOND, added, WITNESS), directory.nodes());
        assertEquals(secrets(FIRST), secrets(added));
        assertTrue(Files.readString(directory.haproxy()).contains("server node3 10.0.0.14:5432"));
    }

    @Test
    void aRewriteKeepsThePasswordsThePassphraseAndTheAuthority() throws Exception {
        List<String> secrets = secrets(FIRST);
        String authority = Files.readString(path.resolve("ca.key"));
        String before = Files.readString(directory.file(FIRST));
        FakeWorld world = new FakeWorld();

        assertEquals(0, world.run("", "setup", "--force", "--dir", path.toString(), "--node", "node1=10.0.0.11",
                "--node", "node2=10.0.0.12", "--witness", "witness=10.0.0.13", "--client", "10.0.2.0/24"), world::err);

        assertNotEquals(before, Files.readString(directory.file(FIRST)));
        assertEquals(secrets, secrets(FIRST));
        assertEquals(authority, Files.readString(path.resolve("ca.key")));
    }

    private List<String> secrets(ClusterNode node) {
        AgentConfig config = directory.config(node);
        return List.of(config.postgresql().authentication().superuser().password().orElseThrow().reveal(),
                config.postgresql().authentication().replication().password().orElseThrow().reveal(),
                config.postgresql().backup().passphrase().orElseThrow().reveal());
    }
}
