package io.matriarch.tools.bench;

import io.matriarch.tools.bench.Load.Api;
import io.matriarch.tools.bench.Load.Kind;
import io.matriarch.tools.bench.Load.Result;
import io.matriarch.tools.bench.Load.Shape;
import io.matriarch.tools.drill.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Runs the same loads against both stores in turn, and prints medians and their ratio. One thread. */
public final class StoreBench implements AutoCloseable {

    private static final int KEYS = 10_000;
    private static final long WARM_MILLIS = 5_000;
    private static final long ALONE_MILLIS = 20_000;
    private static final int MOST_WARM_UPS = 15;
    /** What is gained by less than this is noise. */
    private static final double FASTER = 1.03;
    private static final int WATCHERS = 100;
    /** In a second. */
    private static final int EVENTS = 1_000;
    private static final int WATCH_SECONDS = 10;

    private final Plan plan;
    private final Servers etcd;
    private final Servers ours;
    private final Consumer<String> out;

    /**
     * @param dir     for the data of both
     * @param etcd    the program
     * @param ours    the command that starts a store-only peer; etcd's flags are added
     * @param rounds  runs of each load on each store, in turn
     * @param seconds of each run
     * @param kills   of Raft leaders
     * @param puts    in the long run
     */
    public record Plan(Path dir, Path etcd, List<String> ours, int rounds, int seconds, int kills, long puts) {
    }

    /** Starts nothing yet. @throws BenchException when the directories cannot be made */
    public StoreBench(Plan plan, Consumer<String> out) {
        this.plan = plan;
        this.out = out;
        List<Integer> ports = FreePorts.find(4 * Servers.SIZE);
        this.etcd = new Servers("etcd", List.of(plan.etcd().toString(), "--log-level", "error"), directory("etcd"),
                ports.subList(0, 2 * Servers.SIZE));
        this.ours = new Servers("matriarch", plan.ours(), directory("matriarch"), ports.subList(2 * Servers.SIZE, ports.size()));
    }

    private Path directory(String name) {
        try {
            return Files.createDirectories(plan.dir().resolve(name));
        } catch (IOException e) {
            throw new BenchException("cannot write to " + plan.dir() + ": " + e.getMessage(), e);
        }
    }

    /** @throws BenchException when a store does not start or refuses requests */
    public void run() {
        // whoever interrupts this shall not find servers left behind
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end of the benchmark"));
        etcd.startAll();
        ours.startAll();
        warmUp();
        line("", "etcd", "matriarch", "ratio");
        for (Api api : Api.values()) {
            for (Kind kind : Kind.values()) {
                compare("1 client of the Raft leader", new Shape(api, kind, 1, KEYS, 0));
                compare("1 client of a follower", new Shape(api, kind, 1, KEYS, 1));
                compare("16 clients", new Shape(api, kind, 16, KEYS, 0));
                compare("64 clients", new Shape(api, kind, 64, KEYS, 0));
            }
        }
        watchers();
        // the members that are killed are cold again afterwards
        if (plan.kills() > 0) {
            leaderKills();
        }
        if (plan.puts() > 0) {
            longRun();
        }
    }

    /** Java compiles what runs often while it runs: nothing counts before that makes it no faster any more. */
    private void warmUp() {
        everything(etcd);
        double best = 0;
        int stale = 0;
        for (int i = 0; i < MOST_WARM_UPS && stale < 2; i++) {
            double now = everything(ours);
            stale = now > best * FASTER ? 0 : stale + 1;
            best = Math.max(best, now);
        }
        for (Api api : Api.values()) { // what a client alone makes run is other code again
            Load.run(ours, new Shape(api, Kind.PUT, 1, KEYS, 0), ALONE_MILLIS, Long.MAX_VALUE);
            Load.run(ours, new Shape(api, Kind.PUT, 1, KEYS, 1), ALONE_MILLIS, Long.MAX_VALUE);
        }
        Watchers.run(etcd, WATCHERS, EVENTS, WATCH_SECONDS);
        Watchers.run(ours, WATCHERS, EVENTS, WATCH_SECONDS);
    }

    /** The sum of the rates of all loads. */
    private static double everything(Servers servers) {
        double sum = 0;
        for (Api api : Api.values()) {
            for (Kind kind : Kind.values()) {
                sum += Load.run(servers, new Shape(api, kind, 64, KEYS, 0), WARM_MILLIS, Long.MAX_VALUE).perSecond();
            }
        }
        return sum;
    }

    private void compare(String clients, Shape shape) {
        List<Result> theirs = new ArrayList<>();
        List<Result> own = new ArrayList<>();
        for (int i = 0; i < plan.rounds(); i++) {
            theirs.add(Load.run(etcd, shape, plan.seconds() * 1_000L, Long.MAX_VALUE));
            own.add(Load.run(ours, shape, plan.seconds() * 1_000L, Long.MAX_VALUE));
        }
        String what = (shape.kind() == Kind.PUT ? "puts" : "linearizable reads") + ", " + shape.api().name().toLowerCase(Locale.ROOT)
                + ", " + clients + ": ";
        line(what + "per second", theirs, own, Result::perSecond);
        line(what + "p50, us", theirs, own, Result::p50);
        line(what + "p99, us", theirs, own, Result::p99);
    }

    private void line(String what, List<Result> theirs, List<Result> own, ToDoubleFunction<Result> figure) {
        double a = median(theirs.stream().mapToDouble(figure).sorted().toArray());
        double b = median(own.stream().mapToDouble(figure).sorted().toArray());
        line(what, "%.0f".formatted(a), "%.0f".formatted(b), "%.2f".formatted(b / a));
    }

    private static double median(double[] sorted) {
        return sorted[sorted.length / 2];
    }

    private void leaderKills() {
        List<Servers> both = List.of(etcd, ours);
        List<List<Long>> gaps = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < plan.kills(); i++) {
            for (int s = 0; s < both.size(); s++) {
                gaps.get(s).add(LeaderKill.once(both.get(s)));
            }
        }
        String[] told = gaps.stream().map(list -> list.stream().sorted().toList())
                .map(sorted -> sorted.get(sorted.size() / 2) + " / " + sorted.get(sorted.size() - 1)).toArray(String[]::new);
        line("Raft leader killed " + plan.kills() + " times: gap in puts, ms, median / maximum", told[0], told[1], "");
    }

    private void watchers() {
        for (Servers servers : List.of(etcd, ours)) {
            Watchers.Result result = Watchers.run(servers, WATCHERS, EVENTS, WATCH_SECONDS);
            out.accept("  %-9s  %d watchers, %d events a second: %d put, %d delivered, p99 %.1f ms; memory of all members %d MiB"
                    .formatted(servers.name(), WATCHERS, EVENTS, result.put(), result.told(), result.p99(), servers.memoryMiB()));
        }
    }

    private void longRun() {
        Result result = Load.run(ours, new Shape(Api.JSON, Kind.PUT, 64, KEYS, 0), Long.MAX_VALUE >> 24, plan.puts());
        int member = (ours.leader() + 1) % Servers.SIZE;
        long memory = ours.memoryMiB();
        ours.kill(member);
        long before = System.nanoTime();
        ours.start(member);
        ours.await(member);
        out.accept("  matriarch  %d puts of %d keys: %.0f per second, Raft directory %d MiB, memory of all members %d MiB, restart %.1f s"
                .formatted(plan.puts(), KEYS, result.perSecond(), ours.diskMiB(member), memory, (System.nanoTime() - before) / 1e9));
    }

    private void line(String what, String theirs, String own, String ratio) {
        out.accept("  %-74s %14s %14s %7s".formatted(what, theirs, own, ratio));
    }

    @Override
    public void close() {
        ours.close();
        etcd.close();
    }
}
