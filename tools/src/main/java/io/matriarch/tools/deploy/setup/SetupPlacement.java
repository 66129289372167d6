package io.matriarch.tools.deploy.setup;

import io.matriarch.platform.Instance;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import io.matriarch.tools.setup.ClusterFiles;
import io.matriarch.tools.setup.Placement;
import io.matriarch.tools.setup.Placement.Port;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code setup} for the instance and the ports. */
final class SetupPlacement {

    /** The units have no capability to bind lower ports. */
    private static final int LOWEST_PORT = 1024;
    private static final int HIGHEST_PORT = 65535;
    /** Within these limits, two different offsets never give the same port. */
    private static final int OFFSET_STEP = 10;
    private static final int HIGHEST_OFFSET = 1000;
    private static final Pattern ADDRESS = Pattern.compile(".*:(\\d{1,5})");
    private static final Map<Port, String> KEYS = Map.of(Port.POSTGRES, "postgresql.listen",
            Port.REST, "restapi.listen", Port.RAFT, "raft.self_addr", Port.ETCD, "etcd_adapter.listen");

    @Option(names = "--instance", paramLabel = "NAME", description = "For a further cluster on the same hosts: use"
            + " the unit matriarch@NAME and /etc/matriarch-NAME. Needs --port-offset.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--port-offset", paramLabel = "N", description = "Add N, a multiple of 10, to the default ports.")
    private Optional<Integer> offset = Optional.empty();

    @Option(names = "--port", paramLabel = "KIND=PORT", description = "Set one port: postgres (5432), rest (8008),"
            + " raft (2380), etcd (2379), or the proxy's primary (5000) or replicas (5001). May be repeated.")
    private List<String> single = new ArrayList<>();

    boolean namesPorts() {
        return offset.isPresent() || !single.isEmpty();
    }

    Instance instance() {
        if (name.isPresent() && !Instance.isName(name.get())) {
            throw new UsageError("Invalid value for option '--instance': '" + name.get()
                    + "' must be up to 32 lowercase letters, digits, _ and -, and begin with a letter or a digit");
        }
        return new Instance(name.orElse(""));
    }

    /** Returns the placement. The ports of an earlier run are kept, because a cluster may be using them. */
    Placement choose(Path directory) {
        YamlEdit earlier = SetupBackup.earlier(directory);
        boolean isNew = earlier.text().isEmpty();
        if (isNew && name.isPresent() && offset.isEmpty()) {
            throw new UsageError("--instance needs --port-offset, because clusters on a host cannot share ports."
                    + " Use 10 for the second cluster, 20 for the third, or 0 if the default ports are free.");
        }
        Placement placement =
                new Placement(instance(), offset.isPresent() ? shifted(offset.get()) : kept(directory, earlier));
        for (String typed : single) {
            placement = withPort(placement, typed);
        }
        requireDistinct(placement);
        return placement;
    }

    private static Map<Port, Integer> shifted(int by) {
        if (by < 0 || by > HIGHEST_OFFSET || by % OFFSET_STEP != 0) {
            throw new UsageError("Invalid value for option '--port-offset': " + by + " is not a multiple of 10 from"
                    + " 0 to 1000. For a single port, add for example --port postgres=5433");
        }
        Map<Port, Integer> ports = new EnumMap<>(Port.class);
        for (Port port : Port.values()) {
            ports.put(port, Placement.USUAL.port(port) + by);
        }
        return ports;
    }

    private static Map<Port, Integer> kept(Path directory, YamlEdit earlier) {
        Map<Port, Integer> ports = new EnumMap<>(Port.class);
        KEYS.forEach((port, key) -> {
            Matcher address = ADDRESS.matcher(earlier.get(key).orElse(""));
            if (address.matches()) {
                ports.put(port, Integer.valueOf(address.group(1)));
            }
        });
        Path haproxy = directory.resolve("haproxy.cfg");
        if (Files.exists(haproxy)) {
            ports.putAll(ClusterFiles.proxyPorts(ClusterDirectory.read(haproxy)));
        }
        return ports;
    }

    private static Placement withPort(Placement placement, String typed) {
        for (Port port : Port.values()) {
            if (typed.matches(port.word() + "=\\d{1,5}")) {
                int number = Integer.parseInt(typed.substring(typed.indexOf('=') + 1));
                if (number >= LOWEST_PORT && number <= HIGHEST_PORT) {
                    return placement.with(port, number);
                }
            }
        }
        throw new UsageError("Invalid value for option '--port': '" + typed + "' must name postgres, rest, raft,"
                + " etcd, primary or replicas, and a port from 1024 to 65535, as in postgres=5433");
    }

    private static void requireDistinct(Placement placement) {
        Map<Integer, Port> taken = new HashMap<>();
        for (Port port : Port.values()) {
            Port other = taken.put(placement.port(port), port);
            if (other != null) {
                throw new UsageError(other.word() + " and " + port.word() + " would both use port "
                        + placement.port(port) + ". Change one with --port.");
            }
        }
    }
}
