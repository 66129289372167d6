package io.matriarch.tools.bench.headline;

import io.matriarch.cluster.Jackson;
import io.matriarch.config.Internal;
import io.matriarch.tools.bench.ImpairedNetwork;
import io.matriarch.tools.bench.NetworkBench;
import io.matriarch.tools.bench.NetworkCost;
import io.matriarch.tools.bench.NetworkPlan;
import io.matriarch.tools.bench.PatroniPrograms;
import io.matriarch.tools.bench.Sandbox;
import io.matriarch.tools.bench.StarvationBench;
import io.matriarch.tools.drill.DrillException;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One interruption of the network. It runs in a {@link Sandbox}, and hands its result out in a JSON file. */
@Internal
public final class InterruptionTrial {

    /** The hidden option of {@code bench headline} that names the file, and selects {@link #runInside}. */
    public static final String OPTION = "--network-result";

    /** A phase completes its last fault, so this one has exactly one. */
    private static final NetworkPlan PLAN = new NetworkPlan(List.of(NetworkPlan.Fault.INTERRUPTION), List.of(1),
            List.of(0), List.of(HeadlinePlan.INTERRUPTION_SECONDS), Duration.ofSeconds(1));

    /** An element of the file. */
    record Result(Product product, double seconds, long lostRows, boolean harmed) {
    }

    private InterruptionTrial() {
    }

    /** Starts the sandbox, and passes on what it measured even if it failed. Returns whether it succeeded. */
    static boolean run(Path launcher, PatroniPrograms programs, Optional<Path> dir, Consumer<Sample> samples) {
        try {
            Path file = Files.createTempFile("matriarch-headline", ".json");
            file.toFile().deleteOnExit();
            write(file, Map.of());
            List<String> arguments = new ArrayList<>(List.of("bench", "headline", OPTION, file.toString(),
                    "--patroni", programs.patroni().toString(), "--etcd", programs.etcd().toString()));
            dir.ifPresent(place -> arguments.addAll(List.of("--dir", place.toAbsolutePath().toString())));
            int exitCode = Sandbox.run(launcher, arguments);
            read(file).forEach(samples);
            return exitCode == 0;
        } catch (IOException e) {
            throw new DrillException("cannot get the result of the interruption: " + e.getMessage(), e);
        }
    }

    /** Measures, in the sandbox. */
    public static void runInside(StarvationBench.Clusters ground, PatroniPrograms programs, Path file,
            Consumer<String> narration) {
        ImpairedNetwork network = new ImpairedNetwork(Product.values().length);
        NetworkBench bench = new NetworkBench(Product.clusters(ground, network::ofCluster, Replication.ASYNC, programs),
                network, PLAN, narration);
        bench.requireUsualLease();
        try {
            bench.run();
        } finally {
            write(file, bench.totals());
        }
    }

    static void write(Path file, Map<String, NetworkCost> costs) {
        List<Result> results = new ArrayList<>();
        costs.forEach((key, cost) -> results.add(new Result(Product.of(key), cost.longest().toNanos() / 1e9,
                cost.lostRows(), cost.failovers() > 0 || cost.killed() > 0)));
        try {
            Jackson.plain().writeValue(file.toFile(), results);
        } catch (IOException e) {
            throw new DrillException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    static List<Sample> read(Path file) throws IOException {
        return Stream.of(Jackson.plain().readValue(file.toFile(), Result[].class))
                .map(result -> new Sample(Row.INTERRUPTION, result.product(), result.seconds(),
                        OptionalLong.of(result.lostRows()), result.harmed())).toList();
    }
}
