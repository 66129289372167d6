package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.SettingsTree;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The clusters that Debian's tools know. A purge of a version's packages deletes the data directory of each, whichever
 * version that directory has by then.
 *
 * @param root has a directory for each version, and in it one for each cluster
 */
record DebianClusters(Path root) {

    static final DebianClusters LOCAL = new DebianClusters(Path.of("/etc/postgresql"));

    /** Checks whether a purge of the version could delete the directory, which is given by its real path. */
    boolean mayDelete(int version, Path data) throws IOException {
        if (data.toString().contains("/postgresql/" + version + "/")) {
            return true;
        }
        try {
            for (Path cluster : DataDirectory.entries(root.resolve(Integer.toString(version)))) {
                if (mayOwn(cluster, data)) {
                    return true;
                }
            }
            return false;
        } catch (AccessDeniedException e) {
            return true; // the purge runs as root, and may find what the agent cannot read
        }
    }

    private static boolean mayOwn(Path cluster, Path data) throws IOException {
        Path settings = cluster.resolve("postgresql.conf");
        if (!Files.isDirectory(cluster) || Files.notExists(settings)) {
            return false;
        }
        if (!Files.isReadable(settings)) {
            return true;
        }
        String named = SettingsTree.read(settings).get("data_directory");
        if (named != null) {
            return leadsTo(cluster.resolve(named), data);
        }
        return leadsTo(cluster.resolve("pgdata"), data) || leadsTo(cluster, data);
    }

    private static boolean leadsTo(Path path, Path data) {
        return new DataDirectory(path).realPath().equals(data);
    }
}
