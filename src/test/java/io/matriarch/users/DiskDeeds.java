package io.matriarch.users;

import java.nio.file.Path;
import java.util.List;

/** Events that leave members with data of different ages. */
final class DiskDeeds {

    private static final int ROWS = 500;

    private DiskDeeds() {
    }

    static List<Deed> all() {
        return List.of(
                new Deed("power cut of all", 0, Deeds::outlivesOne, DiskDeeds::powerCut),
                new Deed("rolled-back disk", 0, cluster -> Deeds.outlivesOne(cluster) && !cluster.candidates().isEmpty(), DiskDeeds::rolledBackDisk));
    }

    /** The former primary boots last, and the other two do not wait for it if one of them may lead. */
    private static void powerCut(PlayedCluster cluster, Chance chance) {
        PlayedMember former = cluster.primary();
        List<PlayedMember> replicas = cluster.replicas();
        boolean followed = !cluster.candidates().isEmpty();
        cluster.crash(former);
        replicas.forEach(cluster::crash);
        replicas.forEach(PlayedMember::start);
        try {
            if (followed) {
                cluster.awaitOtherPrimary(former);
                cluster.awaitWritesWithout();
            }
        } finally {
            former.start();
        }
    }

    /** The primary's machine is restored from a snapshot. Only the rows of the last moment before that may be lost, not all since the snapshot. */
    private static void rolledBackDisk(PlayedCluster cluster, Chance chance) {
        PlayedMember primary = cluster.primary();
        Path dir = primary.plan().dir;
        Path snapshot = dir.resolveSibling("snapshot");
        cluster.expectLoss();
        primary.freeze();
        try {
            shell("cp -a \"$1\" \"$2\" && rm \"$2/agent.log\"", dir, snapshot);
        } finally {
            cluster.expectLoss(); // large segments take longer to copy than the lease lasts
            primary.thaw();
        }
        cluster.awaitRows(ROWS, "after a snapshot");
        cluster.crash(primary);
        shell("find \"$1\" -mindepth 1 -maxdepth 1 ! -name agent.log -exec rm -rf {} + && find \"$2\" -mindepth 1 -maxdepth 1"
                + " -exec mv {} \"$1\" ';' && rmdir \"$2\"", dir, snapshot);
        primary.start();
    }

    private static void shell(String script, Path dir, Path snapshot) {
        String result = Processes.run(List.of("sh", "-c", script, "sh", dir.toString(), snapshot.toString()));
        if (!result.startsWith("0")) {
            throw new IllegalStateException(script + " failed: " + result);
        }
    }
}
