package io.matriarch.tools.deploy.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.PostgresState;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.Procedure;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import io.matriarch.tools.setup.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordRotationTest {

    private static final String REST = "restapi.authentication";
    private static final String SUPERUSER = "postgresql.authentication.superuser";

    @TempDir
    private Path directory;

    private static Function<Deployment, Procedure> rotation(String password) {
        return deployment -> new PasswordRotation(deployment).plan(Passwords.generated(() -> password));
    }

    /** After every change, each agent must be able to log in to each server and each other agent. */
    private FakeDeployment cluster() throws IOException {
        FakeDeployment cluster = new FakeDeployment(directory);
        cluster.invariant = () -> cluster.loaded.keySet().forEach(agent -> cluster.loaded.keySet().forEach(other -> {
            assertTrue(cluster.held(agent, SUPERUSER).contains(cluster.passwords.get(other)), agent + " cannot log in to the server of " + other);
            assertTrue(cluster.held(other, REST).contains(cluster.held(agent, REST).get(0)), other + " rejects the agent of " + agent);
        }));
        return cluster;
    }

    @Test
    void locksNoAgentOutWhereverItIsKilledAndFinishesAfterAFailover() throws IOException {
        int point = 1;
        for (FakeDeployment cluster = cluster(); cluster.killAfter(point, rotation("Hunter2"));
                cluster = cluster(), point += Effort.stride(5)) {
            cluster.world.leader = Optional.of("b");
            cluster.run(false, rotation("unused"));
            assertEquals(Set.of("Hunter2"), Set.copyOf(cluster.passwords.values()));
            for (String node : List.of("a", "b", "c")) {
                assertEquals(List.of("Hunter2"), cluster.held(node, REST));
                assertEquals(List.of("Hunter2"), cluster.held(node, "postgresql.authentication.rewind"));
                assertEquals(cluster.files.get(node), Files.readString(directory.resolve(node).resolve("matriarch.yml")));
            }
            assertFalse(cluster.out.toString().contains("Hunter2"));
        }
        assertTrue(point > 18, "only " + point + " points");
    }

    @Test
    void keepsTheOperatorsChangesAndUpdatesTheClientPassword() throws IOException {
        FakeDeployment cluster = cluster();
        cluster.files.put("b", cluster.files.get("b").replace("\nctl:\n", "\n# mine\nctl:\n  authentication: {username: matriarch, password: old}\n"));
        cluster.run(false, rotation("new"));
        assertTrue(cluster.files.get("b").contains("# mine\nctl:\n  authentication: {username: matriarch, password: \"new\"}\n"), cluster.files.get("b"));
    }

    @Test
    void changesNothingInAPlanOrIfAMemberIsDownOrTheDirectoryIsStale() throws IOException {
        FakeDeployment cluster = cluster();
        cluster.run(true, rotation("new"));
        cluster.dead.add("c");
        assertTrue(assertThrows(CtlError.class, () -> cluster.run(false, rotation("new"))).getMessage().startsWith("c is not in the member list"));
        cluster.dead.clear();
        cluster.passwords.put("a", "changed manually");
        assertTrue(assertThrows(CtlError.class, () -> cluster.run(false, rotation("new"))).getMessage().contains("If the passwords were changed manually"));
        assertEquals(0, cluster.changes);
        assertEquals(cluster.files.get("a"), Files.readString(directory.resolve("a/matriarch.yml")));
    }

    @Test
    void refusesPasswordsFromFilesThatThisMachineLacks() throws IOException {
        FakeDeployment cluster = cluster();
        for (String node : List.of("a", "b", "c")) {
            String text = new YamlEdit(cluster.files.get(node)).remove(REST + ".password")
                    .set(REST + ".password_file", "/only/on/the/node").text();
            cluster.files.put(node, text);
            Files.writeString(directory.resolve(node).resolve("matriarch.yml"), text);
        }
        assertTrue(refusal(cluster).startsWith(REST + ".password_file is set"), refusal(cluster));
        assertEquals(0, cluster.changes);
    }

    private static String refusal(FakeDeployment cluster) {
        return assertThrows(CtlError.class, () -> cluster.run(false, rotation("new"))).getMessage();
    }

    @Test
    void advisesNoRemovalOfAMemberThatIsBeingRewoundOrIsAbsent() throws IOException {
        FakeDeployment cluster = cluster();
        cluster.states.put("c", PostgresState.STOPPED);
        assertEquals("c reports the state 'stopped', and would miss the new passwords. Repeat the command when it is"
                + " running. See: matriarch explain c", refusal(cluster));
        cluster.dead.add("c");
        assertFalse(refusal(cluster).contains("remove"));
    }

    @Test
    @Tag(Part.LONG)
    void namesTheDelayOfAReplicaAndFinishesAfterIt() throws IOException {
        FakeDeployment cluster = cluster();
        cluster.world.published.put("c", Map.of(MemberRecord.APPLY_DELAY, 14_400_000));
        cluster.behind.add("c");
        String refusal = refusal(cluster);
        assertTrue(refusal.contains("c applies WAL with a delay of 4 h (recovery_min_apply_delay)"), refusal);
        assertTrue(cluster.out.toString().contains("Both passwords"), cluster.out::toString);
        cluster.behind.clear();
        cluster.run(false, rotation("unused"));
        assertEquals(Set.of("new"), Set.copyOf(cluster.passwords.values()));
    }
}
