package io.matriarch.chaos;

import io.matriarch.tools.drill.Shell;
import io.matriarch.users.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Clusters at the same addresses share their certificates, each of which costs a start of keytool. One thread. */
final class KeptCertificates {

    private static final Map<List<String>, Path> ARCHIVES = new HashMap<>();

    private KeptCertificates() {
    }

    /** Runs the preparations of a plan, which create the directory {@code tls} only if it is missing. */
    static void prepare(ClusterPlan plan) throws IOException {
        List<String> hosts = plan.members.stream().map(member -> member.host).toList();
        Path kept = ARCHIVES.get(hosts);
        if (kept != null) {
            Shell.must(List.of("tar", "-C", plan.dir.toString(), "-xpf", kept.toString()));
        }
        plan.preparations.forEach(Runnable::run);
        if (kept == null) {
            Path archive = Files.createTempFile("matriarch-certificates", ".tar");
            archive.toFile().deleteOnExit();
            Shell.must(List.of("tar", "-C", plan.dir.toString(), "-cf", archive.toString(), "tls"));
            ARCHIVES.put(hosts, archive);
        }
    }
}
