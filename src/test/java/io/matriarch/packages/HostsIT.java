package io.matriarch.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code packaging/day-two.bash} with a package of this build, on machines with systemd and ssh. */
@Tag(Part.HOSTS)
@Needs({Program.DPKG_DEB, Program.IP, Program.MMDEBSTRAP, Program.SSH_KEYGEN, Program.SYSTEMD_NSPAWN})
class HostsIT {

    private static final Path LOG = Path.of("target/hosts.log");

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void anAdoptedServerServesItsApplicationWhileNodesAndSecretsChange(@TempDir Path packages) throws Exception {
        run(Map.of("JAVA_HOME", System.getProperty("java.home"), "MATRIARCH_DEB_COMPRESSION", "none"),
                "packaging/deb/build-packages", System.getProperty("matriarch.home"), "1.0", packages.toString());
        // An empty name selects a temporary directory.
        String work = System.getProperty("matriarch.test.hosts", "");
        run(Map.of("BUSY", "1"), "packaging/three-nodes", packages.toString(), work, "day-two");
    }

    private static void run(Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(LOG.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            int status = process.waitFor();
            assertEquals(0, status, new String(Files.readAllBytes(LOG), StandardCharsets.UTF_8));
        } finally {
            // After a timeout, SIGTERM makes the script remove its machines.
            process.destroy();
            process.waitFor(1, TimeUnit.MINUTES);
        }
    }
}
