package io.matriarch.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CpuAffinityTest {
    @Test
    void rangesAndSingleProcessorsAreRead() {
        assertEquals(List.of(0, 1, 2, 8, 10, 11), CpuAffinity.allowed("Cpus_allowed:\td07\nCpus_allowed_list:\t0-2,8,10-11\nMems_allowed_list:\t0\n"));
    }
}
