package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import io.matriarch.harness.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health checks with a connection each, as load balancers make them. */
class ClosedConnectionTest {

    /** More than the server has connections, so that one which stayed counted would be missed. */
    private static final int CHECKS = 1_100;

    @Test
    @Tag(Part.LONG)
    void eachIsAnsweredWholeAndClosedWithoutAnException(@TempDir Path dir) throws IOException {
        RestApiConfig config = new RestApiConfig(new HostPort("127.0.0.1", 0), new HostPort("127.0.0.1", 8008), Optional.empty(), List.of(), false,
                Map.of(), "original");
        Path events = dir.resolve("exceptions.jfr");
        try (RestServer server = RestServer.start(config, new FakePorts(Situations.primary()).ports()); Recording recording = new Recording()) {
            recording.enable("jdk.JavaExceptionThrow").withoutStackTrace();
            recording.start();
            for (int i = 0; i < CHECKS; i++) {
                String answer = new RawHttp(server.port()).untilClosed(i % 2 == 0 ? "GET /primary HTTP/1.0\r\n\r\n"
                        : "GET /primary HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
                assertTrue(answer.startsWith("HTTP/1.1 200 OK\r\n") && answer.endsWith("\"name\": \"a\"}}"), answer);
            }
            recording.dump(events);
        }
        Map<String, Long> thrown = RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getThread() != null && String.valueOf(event.getThread().getJavaName()).startsWith("rest"))
                .collect(Collectors.groupingBy(event -> event.getClass("thrownClass").getName(), Collectors.counting()));
        // Java itself throws a few while it loads and links classes.
        assertTrue(thrown.values().stream().allMatch(count -> count < CHECKS / 4), thrown::toString);
    }
}
