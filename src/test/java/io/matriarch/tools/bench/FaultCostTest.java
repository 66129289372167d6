package io.matriarch.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class FaultCostTest {

    @Test
    void eachFaultHasMediansMaximaSumsAndTheRatioToTheFirstProduct() {
        String table = FaultCost.table(List.of(new FaultCost("kill", "ours", 2, 1, 40, 0), new FaultCost("kill", "theirs", 30, 1, 600, 2),
                new FaultCost("move", "ours", 0.4, 1, 8, 0), new FaultCost("kill", "ours", 9, 2, 180, 1),
                new FaultCost("kill", "theirs", 24, 1, 480, 0), new FaultCost("kill", "ours", 3, 1, 60, 0)));
        assertEquals(List.of("kill|ours|3|3.00 s|9.00 s|1.0|4|280|1", "kill|theirs|2|27.00 s|30.00 s|9.0|2|1080|2", "move|ours|1|0.40 s|0.40 s|1.0|1|8|0"),
                table.lines().skip(1).map(line -> line.strip().replaceAll(" {2,}", "|")).toList());
    }
}
