package io.matriarch.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadConnectionsTest {

    private static final String TABLE = """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
               0: 0B00000A:9C40 0C00000A:1538 01 0000000E:00000000 01:00000140 00000005     0        0 101 2 0000000000000000 640 4 30 1 7
               1: 0B00000A:9C41 0C00000A:1538 01 0000000E:00000000 01:00000500 0000000A     0        0 102 2 0000000000000000 1280 4 30 1 7
               2: 0B00000A:9C42 0C00000A:1538 01 00100000:00000000 04:00000500 00000000     0        0 103 2 0000000000000000 20 4 30 10 -1
              13: 0000000000000000FFFF00000B00000A:9C43 0000000000000000FFFF00000D00000A:1538 01 0000000E:00000000 04:00000500 00000000 0 6 104 2 0 20
            1014: 000000FD000000000000000001000000:9C44 000000FD000000000000000002000000:1538 01 0000000E:00000000 01:00000500 00000006 0 0 105 2 0 20
            """;

    private static DeadConnections.Ends ends(String local, int port, String remote) {
        return new DeadConnections.Ends(new InetSocketAddress(local, port), new InetSocketAddress(remote, 5432));
    }

    @Test
    void sixUnansweredRetransmissionsOrProbesCountButAFullReceiveWindowDoesNot() {
        assumeTrue(ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN), "the sample table is little-endian");
        assertEquals(List.of(ends("10.0.0.11", 40001, "10.0.0.12"), ends("10.0.0.11", 40003, "10.0.0.13"), ends("fd00::1", 40004, "fd00::2")),
                DeadConnections.parse(TABLE.lines()));
    }
}
