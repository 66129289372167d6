package io.matriarch.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class OutcomeTest {

    @Test
    void oneLineForEachPhaseAndProduct() {
        assertEquals("""
                  phase    product  failovers  restarts  longest write outage   summed  lost rows  pgbench tps  failovers in each minute
                  busy   matriarch          0         0                 0.5 s    0.0 s          0          316  0 0
                  pause    patroni          3         4                25.0 s  118.2 s         12            -  2 1
                """, Outcome.table(List.of(
                new Outcome("busy", "matriarch", List.of(0, 0), 0, Duration.ofMillis(512), Duration.ZERO, 0, OptionalDouble.of(315.7)),
                new Outcome("pause", "patroni", List.of(2, 1), 4, Duration.ofSeconds(25), Duration.ofMillis(118_230), 12, OptionalDouble.empty()))));
    }
}
