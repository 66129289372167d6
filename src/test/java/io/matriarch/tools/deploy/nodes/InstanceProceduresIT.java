package io.matriarch.tools.deploy.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.platform.Instance;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.InstanceFile;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.deploy.rotation.PasswordRotation;
import io.matriarch.tools.setup.Passwords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code node} and {@code rotate} for an instance leave the other cluster of the hosts alone. */
class InstanceProceduresIT {

    @TempDir
    private Path directory;

    @Test
    void noScriptOrFileNamesThePlainUnitOrItsPaths() throws Exception {
        ClusterCertificates.create(directory).node("a", List.of("10.0.0.1"), List.of(), 1);
        FakeDeployment cluster = new FakeDeployment(directory);
        InstanceFile.write(directory, new Instance("shop"));
        cluster.files.replaceAll((name, text) -> text.replace("/matriarch/", "/matriarch-shop/"));
        cluster.files.forEach((name, text) -> ClusterDirectory.write(directory.resolve(name + "/matriarch.yml"), text));
        cluster.failing.add("/etc/matriarch/");

        cluster.run(false, deployment -> changes(deployment).add(FakeDeployment.node("d"), Kind.VOTER, true));
        cluster.run(false, deployment -> new PasswordRotation(deployment).plan(Passwords.generated(() -> "new")));
        cluster.run(false, deployment -> changes(deployment).remove("d", true));
        cluster.run(false, deployment -> changes(deployment).add(FakeDeployment.node("e"), Kind.WITNESS, true));

        String all = String.join("\n", cluster.scripts) + "\n" + String.join("\n", cluster.files.values());
        assertTrue(all.contains("--now matriarch-witness@shop") && all.contains("reload matriarch@shop"), all);
        String plain = ".*(/matriarch(/|\\.service)|systemctl[\\w -]* matriarch(-witness)?(?![@-])).*";
        assertEquals(List.of(), all.lines().filter(line -> line.matches(plain)).toList());
    }

    private static NodeChanges changes(Deployment deployment) {
        return new NodeChanges(deployment, Optional.empty());
    }

    @Test
    void theConfigurationFileSelectsTheDirectory() throws Exception {
        Files.createFile(directory.resolve("ca.key"));
        Files.createFile(directory.resolve("raft-ca.key"));
        String command = "-c /etc/matriarch-absent/matriarch.yml rotate certificates --plan";
        FakeWorld world = new FakeWorld();
        assertEquals(1, world.run("", command.split(" ")));
        assertTrue(world.err().contains("matriarch-cluster-absent"), world::err);
        assertEquals(1, world.run("", (command + " --dir " + directory).split(" ")));
        assertTrue(world.err().contains("belongs to the unit matriarch, but"), world::err);
    }
}
