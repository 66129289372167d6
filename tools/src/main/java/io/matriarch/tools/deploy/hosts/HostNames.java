package io.matriarch.tools.deploy.hosts;

import io.matriarch.config.Internal;
import io.matriarch.config.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/** What a host name or an address means on this machine. */
@Internal
public final class HostNames {

    private HostNames() {
    }

    /** Returns whether an address or a host name belongs to this machine. */
    public static boolean isHere(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            // Debian resolves a machine's own name to 127.0.1.1, which no interface has.
            return NetworkInterface.getByInetAddress(address) != null
                    || (address.isLoopbackAddress() && !isAddress(host));
        } catch (IOException e) {
            // an address of a card that is not here
            return false;
        }
    }

    /** A host name may resolve to a loopback address on its own machine, so servers cannot listen on it. */
    public static boolean isAddress(String host) {
        return Network.parse(host.replaceFirst("%.*", "")).isPresent();
    }

    /** A machine's own name often leads to its loopback address, at which nobody else sees it. */
    public static List<String> addresses(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).filter(address -> !address.isLoopbackAddress())
                    .map(address -> address.getHostAddress()).toList();
        } catch (UnknownHostException e) {
            // the name itself still counts
            return List.of();
        }
    }
}
