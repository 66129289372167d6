package io.matriarch.chaos;

import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Moves the nodes of the second site to a bridge of their own, and joins the two bridges by a program that delays every
 * frame. It needs no {@code netem} in the kernel.
 */
final class SlowLink implements AutoCloseable {
    static final Duration ROUND_TRIP = Duration.ofMillis(30);

    private final List<String> prefix;
    private final Process relay;

    SlowLink(NamespaceNetwork network, Layout layout) throws IOException {
        prefix = network.bridgePrefix();
        must("ip link add br1 type bridge");
        must("ip link set br1 up");
        for (int side = 0; side < 2; side++) {
            must("ip tuntap add tap" + side + " mode tap");
            must("ip link set tap" + side + " master br" + side + " txqueuelen 10000 up");
        }
        for (int node = layout.members(); node < layout.nodes(); node++) {
            must("ip link set v" + node + " master br1");
        }
        relay = new ProcessBuilder(command("python3 src/test/resources/chaos/slow_link.py tap0 tap1 "
                + ROUND_TRIP.dividedBy(2).toMillis())).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    private List<String> command(String words) {
        return Stream.concat(prefix.stream(), Stream.of(words.split(" ", -1))).toList();
    }

    private void must(String words) {
        Shell.must(command(words));
    }

    @Override
    public void close() {
        relay.destroyForcibly();
    }
}
