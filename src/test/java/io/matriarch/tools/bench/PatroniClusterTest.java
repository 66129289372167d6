package io.matriarch.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigLoader;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.AgentSite;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniClusterTest {

    private static final PatroniPrograms OLD = new PatroniPrograms(Path.of("/usr/bin/patroni"), Path.of("/usr/bin/etcd"), "3.0.2");
    private static final PatroniPrograms NEW = new PatroniPrograms(Path.of("/usr/bin/patroni"), Path.of("/usr/bin/etcd"), "4.1.0");

    @TempDir
    private Path dir;

    @Test
    void theFilesDifferFromOursInTheStoreAlone() throws Exception {
        AgentSite site = PatroniCluster.create(plan(Replication.SYNC), OLD).agent(1).site();
        YamlSettings theirs = YamlSettings.read(site.configFile());
        String client = PatroniCluster.etcdUrl(site).getAuthority();
        assertTrue(theirs.get("etcd3.hosts").matches("\\S+," + client + ",\\S+"), theirs::text);
        assertFalse(theirs.has("raft") || theirs.has("etcd_adapter"), theirs::text);
        assertEquals("off", theirs.get("watchdog.mode"));
        assertEquals("30", theirs.get("bootstrap.dcs.ttl"));
        assertEquals("on", theirs.get("bootstrap.dcs.synchronous_mode"));
        assertEquals(List.of(),
                ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", theirs.text())).warnings());
    }

    @Test
    void quorumIsLeftToThoseThatKnowIt() {
        String refused = assertThrows(BenchException.class, () -> PatroniCluster.create(plan(Replication.QUORUM), OLD)).getMessage();
        assertTrue(refused.startsWith("Patroni 3.0.2 does not support synchronous_mode: quorum"), refused);
        assertEquals(3, PatroniCluster.create(plan(Replication.QUORUM), NEW).agents().size());
    }

    @Test
    void whatIsMissingIsNamedWithTheCommandThatInstallsIt() throws Exception {
        Path patroni = program("patroni", "echo patroni 4.0.5");
        Path etcd = program("etcd", "true");
        assertEquals("4.0.5", PatroniPrograms.at(patroni, etcd).version());
        assertTrue(refusal(dir.resolve("none"), etcd).matches("Patroni was not found at .*/none; run: .* install .*patroni.*"));
        assertTrue(refusal(patroni, dir.resolve("none")).matches("etcd was not found at .*/none; run: .* install etcd.*"));
        assertTrue(refusal(program("broken", "echo No module named patroni; exit 1"), etcd).endsWith("No module named patroni"));
    }

    private static String refusal(Path patroni, Path etcd) {
        return assertThrows(BenchException.class, () -> PatroniPrograms.at(patroni, etcd)).getMessage();
    }

    private Path program(String name, String does) throws Exception {
        Path file = Files.writeString(dir.resolve(name), "#!/bin/sh\n" + does + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private LocalCluster.Plan plan(Replication replication) {
        return ClusterBuilder.in(dir).binDir(Path.of("/usr/bin")).account(new ServerAccount(Optional.empty()))
                .launch(AgentLaunch.thisJava()).replication(replication).plan();
    }
}
