package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.doctor.Failure;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A data directory with a mode that PostgreSQL refuses. */
@Needs(Program.POSTGRES)
class DataModeIT extends TwoMembers {

    private static void chmod(Path path, String mode) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(TestMember member) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(member.config.dataDir(), "unix:mode") & 07777);
    }

    @Test
    void aRestartRemovesOnlyTheRefusedBits() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        for (List<String> change : List.of(List.of("775", "750"), List.of("2770", "2750"), List.of("707", "700"))) {
            chmod(a.config.dataDir(), change.get(0));
            a.mustRun(new Operation.Restart(START));
            assertEquals(change.get(1), mode(a));
            assertEquals("1", a.ask("SELECT 1"));
        }
    }

    @Test
    void aCrashedPrimaryIsRewoundAndNotCloned() throws Exception {
        pair();
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        a.sql("INSERT INTO t VALUES (7)");
        b.mustRun(new Operation.Promote());
        assertTrue(a.postgres.fence(START));
        Path data = a.config.dataDir();
        for (Path entry : DataDirectory.below(data)) { // as Kubernetes does for fsGroup
            chmod(entry, Files.isDirectory(entry) ? "2770" : "660");
        }
        chmod(data, "2770");
        Object inode = Files.getAttribute(data.resolve("base"), "unix:ino");
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        assertEquals(inode, Files.getAttribute(data.resolve("base"), "unix:ino"));
        assertEquals("2750", mode(a));
    }

    @Test
    void aDirectoryOfAnotherUserGetsTheCommandThatCuresIt() throws Exception {
        assumeTrue(LocalPostgres.rootComplaint().isPresent(), "only root can give a directory away");
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Path data = a.config.dataDir();
        Files.setAttribute(data, "unix:uid", 0);
        chmod(data, "775");
        String diagnosis = DataAccess.foreignOwner(data, a.home).orElseThrow();
        assertTrue(diagnosis.contains(data + " has mode 0775 and belongs to the user root"), diagnosis);
        String command = diagnosis.substring(diagnosis.indexOf("chown"));
        assertEquals(0, new ProcessBuilder("/bin/sh", "-c", command).start().waitFor());
        assertEquals(Optional.empty(), DataAccess.foreignOwner(data, a.home));
        a.mustRun(new Operation.StartPrimary(START));
    }

    @Test
    @Needs(Program.OPENSSL)
    void aKeyThatTheGroupMayWriteGetsItsCure() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Path data = a.config.dataDir();
        assertEquals(0, new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                "-keyout", "server.key", "-out", "server.crt").directory(data.toFile()).start().waitFor());
        DurableFiles.giveToOwnerOfDirectory(data.resolve("server.crt"));
        DurableFiles.giveToOwnerOfDirectory(data.resolve("server.key"));
        chmod(data.resolve("server.key"), "660");
        Files.writeString(data.resolve("postgresql.auto.conf"), "ssl = on\n");
        assertFalse(a.run(new Operation.StartPrimary(START), () -> true).success());
        Failure failure = a.postgres.facts().server().whyDown().orElseThrow();
        assertTrue(failure.known().filter(cause -> cause.cure().contains("chmod 0600")).isPresent(), failure.error());
        chmod(data.resolve("server.key"), "600");
        a.mustRun(new Operation.StartPrimary(START));
    }
}
