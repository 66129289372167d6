package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.architecture.CompatibilityPage;
import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The OpenAPI file has every route, and the compatibility page has Patroni's routes and metrics. */
class RestPageTest {

    /** Routes that Patroni does not have. */
    private static final Set<String> OWN = Set.of("GET /doctor", "GET /events", "GET /site", "POST /site", "GET /route",
            "GET /console", "POST /console", "POST /reconnect", "POST /cut", "GET /reach", "GET /member-readiness");

    private final CompatibilityPage page = new CompatibilityPage();

    private static List<String> routes() {
        RestApiConfig config = new RestApiConfig(new HostPort("127.0.0.1", 0), new HostPort("127.0.0.1", 0), Optional.empty(), List.of(),
                false, Map.of(), "original");
        List<String> names = new ArrayList<>();
        new Endpoints(config, new FakePorts(Situations.primary()).ports()).names().forEach(n -> names.add(n.replace(" ", " /")));
        ProbeRules.PATHS.forEach(p -> names.add("GET " + p));
        names.add("GET /member-readiness");
        return names;
    }

    @Test
    void theOpenApiFileHasExactlyTheRoutesOfTheCode() throws IOException {
        Set<String> expected = new TreeSet<>(routes());
        for (String path : ProbeRules.PATHS) {
            if (!Set.of("/patroni", "/liveness", "/readiness").contains(path)) {
                expected.addAll(List.of("HEAD " + path, "OPTIONS " + path));
            }
        }
        // The console has no table of its routes, so they are read from its source.
        String console = Files.readString(Path.of("api/src/main/java/io/matriarch/rest/console/LiveConsole.java"));
        Pattern.compile("case \"([^\"]+)\" ->").matcher(console).results()
                .forEach(match -> expected.add("GET /console/" + match.group(1)));
        Pattern.compile("name\\.equals\\(\"([^\"]+)\"\\)").matcher(console).results()
                .forEach(match -> expected.add("POST /console/" + match.group(1)));
        expected.remove("POST /console");
        expected.addAll(List.of("GET /console/stream", "GET /console/{file}"));
        OpenApi api = new OpenApi();
        assertEquals(expected, api.routes());
        assertEquals(List.of(), api.brokenReferences());
    }

    @Test
    void everyEndpoint() {
        List<String> names = routes();
        names.removeAll(OWN);
        page.assertCovers("Endpoints", names);
        page.assertNothingInvented("Endpoints", names);
    }

    @Test
    void everyMetric() {
        List<String> names = new ArrayList<>(List.of(MetricsText.VERSION));
        for (PatroniMetric m : PatroniMetric.values()) {
            names.add(m.text());
        }
        page.assertCovers("Metrics", names);
        page.assertNothingInvented("Metrics", names);
    }
}
