package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

class ProgramTest {

    @Test
    void theFirstExecutableFileOnThePathIsUsed(@TempDir Path dir) throws IOException {
        Files.createDirectories(dir.resolve("a/etcdctl"));
        Files.createFile(Files.createDirectory(dir.resolve("b")).resolve("etcdctl"));
        Path program = Files.createFile(Files.createDirectory(dir.resolve("c")).resolve("etcdctl"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        assertEquals(Optional.of(program), Program.ETCDCTL.find(dir + "/a::" + dir + "/b:" + dir + "/c"));
    }

    @Test
    void aMissingProgramSkipsTheTestOrFailsAStrictRun() {
        String reason = "etcd is missing. Debian: apt-get install etcd-server";
        assertEquals(reason, assertThrows(TestAbortedException.class, () -> Program.require(false, "etcd", "etcd-server", false)).getMessage());
        assertEquals(reason, assertThrows(AssertionFailedError.class, () -> Program.require(false, "etcd", "etcd-server", true)).getMessage());
    }
}
