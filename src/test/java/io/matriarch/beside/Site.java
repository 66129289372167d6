package io.matriarch.beside;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One cluster, which can be put in order between sequences. */
final class Site implements AutoCloseable {

    static final boolean TALKS = Boolean.getBoolean("matriarch.beside.talk");

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long STEP_MILLIS = 150;

    private final Product product;
    private final RealEtcd etcd;
    private final LocalCluster cluster;
    private final ClusterBuilder defaults;
    private final Map<LocalAgent, String> files = new HashMap<>();
    private Map<String, Object> config = Map.of();

    /** Writes its files; starts etcd and nothing else. */
    Site(Product product, int size, Path dir, Path store) throws Exception {
        this.product = product;
        defaults = ClusterBuilder.in(dir);
        etcd = product == Product.PATRONI ? RealEtcd.start(store, 1) : null;
        cluster = product.create(size, dir, etcd);
    }

    /** Founds the cluster, and waits until all members stream from the one that leads. */
    void start() throws IOException {
        for (LocalAgent agent : cluster.agents()) {
            files.put(agent, Files.readString(agent.site().configFile()));
        }
        cluster.startAll();
        await("somebody leads", () -> Picture.of(cluster).isPresent());
        await("all members run", () -> Picture.of(cluster).filter(picture -> isWell(picture.lines(false))).isPresent());
        config = cluster.agent(0).rest().object("/config").orElseThrow();
    }

    Product product() {
        return product;
    }

    LocalCluster cluster() {
        return cluster;
    }

    ServerAccount account() {
        return defaults.account();
    }

    Path binDir() {
        return defaults.binDir();
    }

    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw cluster.failure("waited in vain: " + what);
            }
            pause();
        }
    }

    /** Waits until every agent whose process runs answers. Nothing changes while a JVM starts, which would look like the end of a sequence. */
    void awaitAgents() {
        await("the agents that were started answer", () -> cluster.agents().stream()
                .allMatch(agent -> !agent.isAlive() || agent.rest().get("/liveness").isPresent()));
    }

    static void pause() {
        try {
            Thread.sleep(STEP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }

    /** Lets nobody reach the store, or everybody again. Where it is a part of the agents, it is away when most of them stand still. */
    void store(boolean away, List<LocalAgent> most) throws Exception {
        String signal = away ? "STOP" : "CONT";
        if (etcd != null) {
            etcd.signal(0, signal);
            return;
        }
        for (LocalAgent agent : most) {
            assertEquals(0, new ProcessBuilder("kill", "-" + signal, String.valueOf(agent.pid())).start().waitFor());
        }
    }

    /** Takes back what a sequence left behind, and forgets the callbacks. */
    void tidy() throws IOException {
        for (LocalAgent agent : cluster.agents()) {
            boolean changed = !Files.readString(agent.site().configFile()).equals(files.get(agent));
            if (changed) {
                Files.writeString(agent.site().configFile(), files.get(agent));
            }
            if (!agent.isAlive()) {
                agent.start();
            } else if (changed) {
                order(agent, "/reload");
            }
        }
        await("an agent tells the configuration", () -> cluster.agent(0).rest().object("/config").isPresent());
        cluster.agents().forEach(agent -> agent.sql().ask("select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'by_hand'"));
        Map<String, Object> left = difference(cluster.agent(0).rest().object("/config").orElseThrow(), config);
        if (!left.isEmpty()) {
            assertEquals(200, cluster.agent(0).rest().patchConfig(left).map(RestDoor.Reply::status).orElse(0));
        }
        // an agent that has just begun to put a parameter back has nothing pending yet
        Duration quiet = product == Product.PATRONI || left.containsKey("postgresql") ? Duration.ofSeconds(3) : Duration.ofMillis(500);
        await("all is well again", () -> {
            cluster.agents().stream().filter(agent -> agent.rest().object("/patroni").filter(p -> p.containsKey("pending_restart")).isPresent())
                    .forEach(agent -> order(agent, "/restart"));
            return isAsItWas() && isAsItWas(steady(picture(), false, quiet));
        });
        for (LocalAgent agent : cluster.agents()) {
            Files.deleteIfExists(Product.callbacks(agent));
        }
    }

    private static void order(LocalAgent agent, String path) {
        agent.rest().post(path, Map.of());
    }

    private boolean isAsItWas() {
        return Picture.of(cluster).filter(picture -> isAsItWas(picture.lines(false))).isPresent();
    }

    private boolean isAsItWas(List<String> lines) {
        return lines.size() == cluster.agents().size() && isWell(lines);
    }

    /** Whether each member does what it is there for, whatever is told of the whole cluster. */
    private static boolean isWell(List<String> lines) {
        return lines.stream().allMatch(line -> line.matches("(cluster: .*|a: (standby_)?leader running(, streams from elsewhere)?(;.*)?"
                + "|[bc]: replica running, streams from a(;.*)?)"));
    }

    Picture picture() {
        return Picture.of(cluster).orElseThrow(() -> cluster.failure("nobody leads"));
    }

    List<String> steady(Picture picture, boolean blindToReplicas, Duration quiet) {
        return steady(() -> picture.lines(blindToReplicas), quiet);
    }

    /** Waits until nothing has changed for so long; returns what is to be seen then. */
    static List<String> steady(Supplier<List<String>> look, Duration quiet) {
        List<String> seen = look.get();
        long since = System.nanoTime();
        while (System.nanoTime() - since < quiet.toNanos()) {
            pause();
            List<String> now = look.get();
            if (!now.equals(seen)) {
                seen = now;
                since = System.nanoTime();
            }
        }
        return seen;
    }

    /** What to send to {@code /config} so that it is as wanted again. */
    private static Map<String, Object> difference(Map<?, ?> is, Map<?, ?> wanted) {
        Map<String, Object> change = new LinkedHashMap<>();
        is.forEach((key, value) -> {
            if (!wanted.containsKey(key)) {
                change.put(String.valueOf(key), null);
            } else if (value instanceof Map<?, ?> below && wanted.get(key) instanceof Map<?, ?> wantedBelow) {
                Map<String, Object> inner = difference(below, wantedBelow);
                if (!inner.isEmpty()) {
                    change.put(String.valueOf(key), inner);
                }
            } else if (!value.equals(wanted.get(key))) {
                change.put(String.valueOf(key), wanted.get(key));
            }
        });
        wanted.forEach((key, value) -> {
            if (!is.containsKey(key)) {
                change.put(String.valueOf(key), value);
            }
        });
        return change;
    }

    @Override
    public void close() {
        cluster.close();
        if (etcd != null) {
            etcd.close();
        }
    }
}
