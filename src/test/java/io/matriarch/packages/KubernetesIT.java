package io.matriarch.packages;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code src/test/kubernetes/scenario} with the chart, and with an image of this build. */
@Tag(Part.KUBERNETES)
@Needs({Program.CURL, Program.DPKG_DEB, Program.IP, Program.MMDEBSTRAP, Program.OPENSSL, Program.RCLONE})
class KubernetesIT {

    private static final String SCRIPTS = "src/test/kubernetes/";

    private Path work;

    /** Not in {@code /tmp}, which may be in memory: each node unpacks the image. */
    @BeforeEach
    void createDirectory() throws IOException {
        work = Files.createTempDirectory(Path.of("/var/tmp"), "matriarch-kubernetes.");
    }

    @AfterEach
    void removeTheBed() throws IOException, InterruptedException {
        TestHosts.execute("kubernetes-end", Map.of(), SCRIPTS + "bed", work.resolve("bed").toString(), "down");
        TestHosts.execute("kubernetes-end", Map.of(), "rm", "-rf", "--one-file-system", work.toString());
    }

    @Test
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    void aReleaseKeepsEveryAcknowledgedRowThroughFaultsAndProcedures() throws Exception {
        String packages = work.resolve("packages").toString();
        String image = work.resolve("image.tar").toString();
        TestHosts.execute("kubernetes-packages",
                Map.of("JAVA_HOME", System.getProperty("java.home"), "MATRIARCH_DEB_COMPRESSION", "gzip"),
                "packaging/deb/build-packages", System.getProperty("matriarch.home"), "1.0", packages);
        TestHosts.execute("kubernetes-image", Map.of(), SCRIPTS + "image", packages, image);

        System.out.println(TestHosts.execute("kubernetes", Map.of(), SCRIPTS + "scenario", image, work.toString()));
    }
}
