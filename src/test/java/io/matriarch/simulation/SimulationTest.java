package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Ten simulated minutes of trouble for each of many seeds. {@code -Dmatriarch.sim.seeds=N} runs another number of them,
 * {@code -Dmatriarch.sim.from=N} begins elsewhere, {@code -Dmatriarch.sim.seed=N} plays one and prints all of it.
 */
@Tag(Part.SIMULATION)
class SimulationTest {

    private static final int MOST_REPORTS = 5;
    private static final int MINUTES_PER_SEED = 5;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // the number of seeds is open; each seed has its own timeout
    void nothingBreachesAnInvariant() throws Exception {
        Long one = Long.getLong("matriarch.sim.seed");
        if (one != null) {
            Simulation.Result result = Simulation.of(one).printing(System.out::println).run();
            assertEquals(List.of(), result.violation().stream().toList());
            return;
        }
        long from = Long.getLong("matriarch.sim.from", 1);
        long seeds = Long.getLong("matriarch.sim.seeds", 100);
        Summary summary = new Summary();
        long begun = System.nanoTime();
        List<Simulation.Result> breached = play(from, seeds, seed -> Simulation.of(seed).run(), summary);
        System.out.println(summary.text((System.nanoTime() - begun) / Options.MILLI));
        breached.stream().limit(MOST_REPORTS).forEach(result -> System.out.println(result.report()));
        assertEquals(List.of(), breached.stream().map(r -> "seed " + r.seed() + ": " + r.violation().get()).toList());
        assertEquals(seeds, summary.seeds(), "seeds played");
    }

    @Test
    void anExceptionInOneSeedFailsTheRun() {
        Error planted = new StackOverflowError("planted");
        AssertionError failure = assertThrows(AssertionError.class, () -> play(7, 1, seed -> {
            throw planted;
        }, new Summary()));
        assertEquals("seed 7 did not finish", failure.getMessage());
        assertEquals(planted, failure.getCause().getCause());
    }

    /** Plays the seeds in parallel and returns the results that breached an invariant. Fails if a seed throws or hangs. */
    private static List<Simulation.Result> play(long from, long seeds, LongFunction<Simulation.Result> simulation, Summary summary)
            throws InterruptedException {
        ExecutorService workers = Executors.newFixedThreadPool(Math.min(4, Runtime.getRuntime().availableProcessors()));
        try {
            Queue<Future<Simulation.Result>> pending = new ArrayDeque<>();
            LongStream.range(from, from + seeds).forEach(seed -> pending.add(workers.submit(() -> simulation.apply(seed))));
            List<Simulation.Result> breached = new ArrayList<>();
            for (long seed = from; !pending.isEmpty(); seed++) {
                try {
                    Simulation.Result result = pending.remove().get(MINUTES_PER_SEED, TimeUnit.MINUTES);
                    summary.add(result);
                    result.violation().ifPresent(violation -> breached.add(result));
                } catch (ExecutionException | TimeoutException e) {
                    throw new AssertionError("seed " + seed + " did not finish", e);
                }
            }
            return breached;
        } finally {
            workers.shutdownNow();
        }
    }

    @Test
    void theSameSeedIsTheSameRun() {
        for (long seed = 1; seed <= Effort.of(1, 3); seed++) {
            Simulation.Result first = Simulation.of(seed).run();
            Simulation.Result second = Simulation.of(seed).run();
            assertEquals(first.digest(), second.digest(), "seed " + seed);
            assertEquals(first.journal(), second.journal(), "seed " + seed);
        }
    }

    @Test
    void anotherSeedIsAnotherRun() {
        assertEquals(2, java.util.stream.Stream.of(1L, 2L).map(seed -> Simulation.of(seed).run().digest())
                .distinct().count());
    }
}
