package io.matriarch.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.Internal;
import io.matriarch.config.PatroniFile;
import io.matriarch.dcs.StoreDcs;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a cluster that Patroni runs through etcd's v2 API. Its keys are invisible in v3, so an agent with the same
 * file would take a second leader lock.
 */
@Internal
public final class V2Members {

    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(V2Members.class);

    private V2Members() {
    }

    /**
     * Opens the store. A silent etcd, or a cluster that exists in v3, is never refused.
     *
     * @throws IOException also if the cluster has members in v2
     */
    public static EtcdStore connectUnlessPresent(EtcdConfig config, ClusterKeys keys, Duration timeout)
            throws IOException {
        EtcdStore store = EtcdStore.connect(config);
        boolean meansV2ToPatroni = config.section().equals(PatroniFile.Store.ETCD.section());
        if (meansV2ToPatroni && isEmptyInV3(store, keys, timeout) && existInV2(store.gateway(), config, keys)) {
            store.close();
            throw new IOException("Patroni runs " + keys.base() + " through etcd's v2 API. Matriarch sees only v3, so"
                    + " an agent could become a second primary. " + PatroniFile.Store.ETCD.wayToMigrate());
        }
        return store;
    }

    private static boolean isEmptyInV3(EtcdStore store, ClusterKeys keys, Duration timeout) {
        try (StoreDcs dcs = new StoreDcs(store, keys)) {
            Optional<ClusterView> view = dcs.view(Duration.ZERO, timeout);
            return view.isPresent() && view.get().initialize().isEmpty();
        }
    }

    private static boolean existInV2(Gateway gateway, EtcdConfig config, ClusterKeys keys) {
        String directory = URLEncoder.encode(keys.prefix() + "members", StandardCharsets.UTF_8)
                .replace("%2F", "/").replace("+", "%20");
        try {
            HttpResponse<String> answer = gateway.send(gateway.endpoints().current(), "/v2/keys" + directory, "",
                            request -> logIn(request.GET(), config), HttpResponse.BodyHandlers.ofString())
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
            if (answer.statusCode() == 404) { // no such directory, or the v2 API is off
                return false;
            }
            if (answer.statusCode() != 200) {
                throw new IOException("etcd answered with status " + answer.statusCode());
            }
            JsonNode members = Json.parse(answer.body()).path("node").path("nodes");
            return !members.isEmpty();
        } catch (IOException | CompletionException e) {
            LOG.warn("it is unknown whether Patroni runs {} through etcd's v2 API: {}", keys.base(), e.toString());
            return false;
        }
    }

    /** The v2 API knows no tokens. */
    private static void logIn(HttpRequest.Builder request, EtcdConfig config) {
        if (config.username().isPresent() && config.password().isPresent()) {
            String login = config.username().get() + ":" + config.password().get().reveal();
            request.setHeader("Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
