package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ProcessStartTest {

    private static final int KILLED = 128 + 9;

    @Test
    void onlyTheLastProgramOfThisThreadIsKilled() throws Exception {
        Process earlier = ProcessStart.of(new ProcessBuilder("cat"));
        Process unwatched = ProcessStart.of(new ProcessBuilder("cat"));
        try {
            ProcessStart.killNewestChild();

            assertEquals(KILLED, unwatched.waitFor());
            assertTrue(earlier.isAlive());
        } finally {
            earlier.destroy();
            unwatched.destroy();
        }
    }
}
