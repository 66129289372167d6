package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/** Whether somebody listens at an address, which is known before anything that speaks a protocol has been loaded. */
public final class OpenPort {

    private OpenPort() {
    }

    /** False at once where a machine refuses, and after {@code patience} where none answers. */
    public static boolean isAt(HostPort address, Duration patience) {
        try (Socket socket = new Socket()) {
            socket.connect(HostAddresses.SYSTEM.socket(address, HostAddresses.FIRST_LOOKUP), (int) patience.toMillis());
            return true;
        } catch (IOException e) {
            // nobody listens there, or nothing answers in time: both are what a first start finds
            return false;
        }
    }
}
