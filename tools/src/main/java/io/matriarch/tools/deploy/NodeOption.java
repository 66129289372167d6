package io.matriarch.tools.deploy;

import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.tools.cli.UsageError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What stands after {@code --node}: {@code NAME=ADDRESS[,ADDRESS]}. */
@Internal
public final class NodeOption {

    private NodeOption() {
    }

    /**
     * The hosts of each node by its name, in the order given.
     *
     * @param option as it was typed, for the error
     */
    public static Map<String, List<String>> parse(String option, List<String> nodes) {
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (String node : nodes) {
            String[] parts = node.split("=", 2);
            if (parts.length < 2 || !parts[0].matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}") || parts[1].isBlank() || parts[0].equals("users")) {
                throw new UsageError("Invalid value for option '" + option + "': '" + node + "' is not NAME=ADDRESS, as in node1=10.0.0.11");
            }
            List<String> hosts = new ArrayList<>();
            for (String address : parts[1].split(",", 0)) {
                hosts.add(host(address.trim()));
            }
            all.put(parts[0], hosts);
        }
        return all;
    }

    /** An address of IPv6 may end like a port. */
    private static String host(String address) {
        boolean ipv6 = address.matches("[0-9A-Fa-f:.]+(?:%\\w+)?") && address.chars().filter(c -> c == ':').count() >= 2;
        return ipv6 ? address : HostPort.parse(address, 1).host();
    }
}
