package io.matriarch.etcd;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ForeignAnswer;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.config.PatroniFile;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.RangeRequest;
import io.matriarch.store.Result;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps agents and commands out of a cluster that Patroni runs through etcd's v2 API. Its keys are invisible in v3, so
 * an agent with the same file would take a second leader lock. No read or write passes until etcd has shown once that
 * the cluster exists in v3, or has no members in v2.
 */
@Internal
public final class V2Members implements ReplicatedStore {

    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(V2Members.class);

    private final EtcdStore store;
    private final EtcdConfig config;
    private final ClusterKeys keys;
    private final AtomicReference<Obstacle> logged = new AtomicReference<>();
    private volatile boolean cleared;

    /** Why the store cannot be used. It is {@code lasting} if an operator has to act. */
    private record Obstacle(String why, boolean lasting) {
    }

    private V2Members(EtcdStore store, EtcdConfig config, ClusterKeys keys) {
        this.store = store;
        this.config = config;
        this.keys = keys;
    }

    /**
     * Opens the store. If etcd is silent, the check is repeated at each use.
     *
     * @throws IOException also if the cluster has members in v2, or if etcd refuses to say
     */
    public static ReplicatedStore connectUnlessPresent(EtcdConfig config, ClusterKeys keys, Duration timeout)
            throws IOException {
        return connectUnlessPresent(config, keys, timeout, Optional.empty());
    }

    /** Opens the store for an agent, which remembers its etcd beside its data directory. */
    public static ReplicatedStore connectUnlessPresent(EtcdConfig config, ClusterKeys keys, Duration timeout,
            Optional<Path> dataDirectory) throws IOException {
        EtcdStore store = EtcdStore.connect(config, keys, dataDirectory);
        boolean meansV2ToPatroni = config.section().equals(PatroniFile.Store.ETCD.section());
        if (!meansV2ToPatroni) {
            return store;
        }
        V2Members guarded = new V2Members(store, config, keys);
        Optional<Obstacle> obstacle = guarded.check(System.nanoTime() + timeout.toNanos()).join();
        if (obstacle.isPresent() && obstacle.get().lasting()) {
            store.close();
            throw new IOException(obstacle.get().why());
        }
        return guarded;
    }

    @Override
    @Internal
    public Optional<Throwable> lastFailure(HostPort server) {
        return store.lastFailure(server);
    }

    @Override
    public Optional<String> origin() {
        return store.origin();
    }

    @Override
    public List<ForeignAnswer> foreignAnswers() {
        return store.foreignAnswers();
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command, Duration timeout) {
        return onceCleared(timeout, left -> store.propose(command, left));
    }

    @Override
    public CompletableFuture<Outcome> range(RangeRequest request, Consistency consistency, Duration timeout) {
        return onceCleared(timeout, left -> store.range(request, consistency, left));
    }

    @Override
    public Duration localAge() {
        return store.localAge();
    }

    @Override
    public Watch watch(Bytes key, Bytes rangeEnd, long startRevision, WatchListener listener) {
        return store.watch(key, rangeEnd, startRevision, listener);
    }

    @Override
    public void close() {
        store.close();
    }

    private CompletableFuture<Outcome> onceCleared(Duration timeout,
            Function<Duration, CompletableFuture<Outcome>> call) {
        if (cleared) {
            return call.apply(timeout);
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        return check(deadline).thenCompose(found -> {
            if (found.isEmpty()) {
                return call.apply(Gateway.until(deadline));
            }
            Obstacle obstacle = found.get();
            if (obstacle.lasting() && !obstacle.equals(logged.getAndSet(obstacle))) {
                LOG.error("The section '{}' cannot be used: {}", config.section(), obstacle.why());
            }
            // Callers retry at once, so a refusal takes as long as silence.
            return new CompletableFuture<Outcome>().completeOnTimeout(new Outcome.Unknown(obstacle.why()),
                    Gateway.until(deadline).toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    private CompletableFuture<Optional<Obstacle>> check(long deadline) {
        RangeRequest initialize = RangeRequest.of(Bytes.of(keys.initialize()), Bytes.EMPTY);
        return store.range(initialize, Consistency.LINEARIZABLE, Gateway.until(deadline)).thenCompose(outcome -> {
            if (outcome instanceof Outcome.Unknown unknown) {
                return CompletableFuture.completedFuture(Optional.of(new Obstacle(unknown.why(), false)));
            }
            boolean existsInV3 = outcome instanceof Outcome.Done done
                    && done.applied().result() instanceof Result.RangeResult range && !range.kvs().isEmpty();
            return existsInV3 ? CompletableFuture.completedFuture(clear()) : askV2(deadline);
        });
    }

    private CompletableFuture<Optional<Obstacle>> askV2(long deadline) {
        String directory = URLEncoder.encode(keys.prefix() + "members", StandardCharsets.UTF_8)
                .replace("%2F", "/").replace("+", "%20");
        Gateway gateway = store.gateway();
        Duration timeout = Gateway.until(deadline);
        return gateway.send(gateway.endpoints().current(), "/v2/keys" + directory, "",
                        request -> logIn(request.GET().timeout(timeout), config), HttpResponse.BodyHandlers.ofString())
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .handle((answer, failure) -> failure == null ? judge(answer) : unknown(failure.toString(), false));
    }

    private Optional<Obstacle> judge(HttpResponse<String> answer) {
        int status = answer.statusCode();
        if (status == 404) { // no such directory, or the v2 API is off
            return clear();
        }
        if (status != 200) {
            return unknown("etcd answered with status " + status, status < 500);
        }
        try {
            if (Json.parse(answer.body()).path("node").path("nodes").isEmpty()) {
                return clear();
            }
        } catch (IOException e) {
            return unknown(e.toString(), true);
        }
        return Optional.of(new Obstacle("Patroni runs " + keys.base() + " through etcd's v2 API. Matriarch sees only"
                + " v3, so an agent could become a second primary. " + PatroniFile.Store.ETCD.wayToMigrate(), true));
    }

    private Optional<Obstacle> unknown(String cause, boolean lasting) {
        Obstacle obstacle = new Obstacle("it is unknown whether Patroni runs " + keys.base() + " through etcd's v2"
                + " API: " + cause + ". If it does not, rename the section to 'etcd3'", lasting);
        if (!lasting && !obstacle.equals(logged.getAndSet(obstacle))) {
            LOG.warn("{}", obstacle.why());
        }
        return Optional.of(obstacle);
    }

    private Optional<Obstacle> clear() {
        cleared = true;
        return Optional.empty();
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
