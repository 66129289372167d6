package io.matriarch.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.matriarch.harness.HangingProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes java.home")
class HangingKeytoolTest {

    @Test
    void aHangingKeytoolIsEndedAndLeavesNoKey(@TempDir Path directory) throws Exception {
        // Java loads its security settings and its launcher of processes from java.home, at their first use.
        CertificateAuthority.create(directory.resolve("first.crt"), directory.resolve("first.key"), "first", 1);
        Path key = directory.resolve("ca.key");
        String home = System.setProperty("java.home", directory.toString());
        try (HangingProgram keytool = HangingProgram.at(directory.resolve("bin/keytool"))) {
            assertInstanceOf(TlsException.class,
                    keytool.interrupt(() -> CertificateAuthority.create(directory.resolve("ca.crt"), key, "ca", 1)));
            assertFalse(keytool.childRuns() || Files.exists(key));
        } finally {
            System.setProperty("java.home", home);
        }
    }
}
