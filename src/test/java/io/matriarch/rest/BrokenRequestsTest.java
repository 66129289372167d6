package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import io.matriarch.harness.Effort;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** What other clients get while some send nonsense, or go away in the middle of a request. */
class BrokenRequestsTest {

    private static final int CLIENTS = 16;
    private static final int REQUESTS_EACH = Effort.of(50, 500);
    private static final String CHECK = "GET /liveness HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String LAST = "GET /liveness HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

    @Test
    void disturbNobodyElse() throws Exception {
        HostPort any = new HostPort("127.0.0.1", 0);
        RestApiConfig config = new RestApiConfig(any, new HostPort("127.0.0.1", 8008), Optional.empty(), List.of(), false, Map.of(), "original");
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        try (RestServer server = RestServer.start(config, new FakePorts(Situations.primary()).ports())) {
            List<FutureTask<Void>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int kind = i % 4;
                FutureTask<Void> client = new FutureTask<>(() -> {
                    for (int request = 0; request < REQUESTS_EACH; request++) {
                        talk(new RawHttp(server.port()), kind, wrong);
                    }
                }, null);
                clients.add(client);
                new Thread(client, "client " + i).start();
            }
            for (FutureTask<Void> client : clients) {
                client.get();
            }
        }
        assertEquals(List.of(), wrong.stream().limit(3).toList());
    }

    private static void talk(RawHttp http, int kind, Queue<String> wrong) {
        try {
            if (kind == 0) {
                http.untilClosed("NONSENSE\0\r\n\r\n");
            } else if (kind == 1) {
                breakOff(http);
            } else {
                String answers = http.untilClosed(CHECK + LAST);
                if (answers.split("HTTP/1.1 200", -1).length != 3) {
                    wrong.add(answers.isEmpty() ? "no answer" : answers);
                }
            }
        } catch (IOException e) {
            wrong.add("client " + kind + ": " + e);
        }
    }

    private static void breakOff(RawHttp http) throws IOException {
        try (Socket socket = http.connect()) {
            socket.setSoLinger(true, 0); // closed with a reset
            RawHttp.write(socket, CHECK.substring(0, CHECK.length() / 2));
        }
    }
}
