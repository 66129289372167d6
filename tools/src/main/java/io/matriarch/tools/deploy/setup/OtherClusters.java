package io.matriarch.tools.deploy.setup;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.HostPort;
import io.matriarch.config.WatchdogConfig;
import io.matriarch.platform.Instance;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds what an agent would share with the other agents of its host, also with those that are stopped. */
final class OtherClusters {

    private OtherClusters() {
    }

    /** Compares a file with those of the enabled units, which excludes unused samples and copies. */
    static List<String> conflicts(Path file, AgentConfig own, Consumer<String> warnings) {
        List<String> findings = new ArrayList<>();
        Path etc = file.getParent().getParent();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(etc, "{matriarch,matriarch-*}")) {
            for (Path directory : directories) {
                Path other = directory.resolve("matriarch.yml");
                if (other.equals(file) || !isEnabled(etc, other)) {
                    continue;
                }
                try {
                    AgentConfig config = ConfigLoader.loadCopy(Optional.of(other), Map.of());
                    shared(own, config).forEach(what -> findings.add(what + " is also used by " + other
                            + "; change it in one of the files"));
                } catch (ConfigException e) {
                    warnings.accept(other + " was not compared with this cluster: " + e.getMessage());
                }
            }
        } catch (IOException e) {
            warnings.accept("The other clusters of this host are unknown: " + e);
        }
        return findings;
    }

    private static boolean isEnabled(Path etc, Path file) {
        Path installed = Path.of("/etc").resolve(etc.relativize(file));
        Instance instance = Instance.ofFile(installed);
        Path link = etc.resolve("systemd/system/multi-user.target.wants/" + instance.unit() + ".service");
        return installed.equals(instance.agentFile()) && Files.isSymbolicLink(link);
    }

    private static List<String> shared(AgentConfig own, AgentConfig other) {
        List<String> shared = new ArrayList<>();
        addresses(own).forEach((key, address) -> {
            if (addresses(other).values().stream().anyMatch(taken -> overlap(address, taken))) {
                shared.add(key + ": port " + address.port());
            }
        });
        paths(own).forEach((key, path) -> {
            if (paths(other).values().stream().anyMatch(taken -> taken.startsWith(path) || path.startsWith(taken))) {
                shared.add(key + ": " + path);
            }
        });
        // The scope is the stanza of the backups, and the name by which a command confirms its cluster.
        if (own.scope().equals(other.scope())) {
            shared.add("scope: " + own.scope());
        }
        return shared;
    }

    private static boolean overlap(HostPort one, HostPort other) {
        return one.port() == other.port() && (one.isWildcard() || other.isWildcard() || one.equals(other));
    }

    private static Map<String, HostPort> addresses(AgentConfig config) {
        Map<String, HostPort> addresses = new TreeMap<>();
        // PostgreSQL's Unix socket is named after the port, whatever the address.
        addresses.put("postgresql.listen", new HostPort("*", config.postgresql().listenPort()));
        addresses.put("restapi.listen", config.restapi().listen());
        if (config.etcdAdapter().enabled()) {
            addresses.put("etcd_adapter.listen", config.etcdAdapter().listen());
        }
        config.raft().ifPresent(raft ->
                raft.bindAddr().or(raft::selfAddr).ifPresent(address -> addresses.put("raft.self_addr", address)));
        config.router().ifPresent(router -> {
            addresses.put("router.listen", router.listen());
            router.replicas().ifPresent(address -> addresses.put("router.replicas", address));
        });
        return addresses;
    }

    private static Map<String, Path> paths(AgentConfig config) {
        Map<String, Path> paths = new TreeMap<>();
        paths.put("postgresql.data_dir", config.postgresql().dataDir());
        config.postgresql().pgpass().ifPresent(path -> paths.put("postgresql.pgpass", path));
        config.raft().ifPresent(raft -> paths.put("raft.data_dir", raft.dataDir()));
        if (config.watchdog().mode() != WatchdogConfig.Mode.OFF) {
            paths.put("watchdog.device", Path.of(config.watchdog().device()));
        }
        return paths;
    }
}
