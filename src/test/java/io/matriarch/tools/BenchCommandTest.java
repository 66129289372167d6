package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Wrong usage of {@code bench} is refused before a cluster is started. */
class BenchCommandTest {

    private final FakeWorld world = new FakeWorld();

    @Test
    void aComparisonOfVersionsNeedsTheOtherInstallation() {
        assertEquals(2, world.run("", "bench", "version"));
        assertTrue(world.err().contains("bench version needs --beside DIR"), world::err);
    }

    @Test
    void aDirectoryWithoutTheLauncherIsNamed(@TempDir Path empty) {
        assertEquals(2, world.run("", "bench", "version", "--beside", empty.toString()));
        assertTrue(world.err().contains("--beside: " + empty.resolve("bin/matriarch") + " is not an executable."), world::err);
        assertEquals("", world.out());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"load --starve 0:10|is not CORES:QUERIES", "load --tls|need --starve",
        "load --starve 0.1:0,|is not CORES:QUERIES", "load --starve 1:81|at most 80 queries",
        "load --starve --phase busy|without --phase", "tick --starve|only with bench load",
        "load --starve --settle -1|--settle must be at least 0"})
    void anImpossibleStarvationIsRefused(String arguments, String error) {
        assertEquals(2, world.run("", ("bench " + arguments).split(" ", -1)));
        assertTrue(world.err().contains(error), world::err);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"size --dimension tables|'tables' is not one of primary-sessions,",
        "size --dimension members=2|members takes a number from 3 to 15", "size --dimension files=x|files takes a",
        "size --new-bin-dir /nonexistent|PostgreSQL was not found", "tick --dimension files|only with bench size",
        "tick --chart a.svg|only with bench headline",
        "headline --warm-up -1|--warm-up must be at least 0", "headline --chart /nonexistent/a.svg|cannot be written",
        "headline --chart /|cannot be written", "headline --network-result a.json|is for internal use"})
    void impossibleOptionsAreRefused(String arguments, String error) {
        assertEquals(2, world.run("", ("bench " + arguments).split(" ", -1)));
        assertTrue(world.err().contains(error), world::err);
    }

    @Test
    void anImpossibleNetworkIsRefused() {
        assertEquals(2, world.run("", "bench", "network", "--loss", "1,100"));
        assertTrue(world.err().contains("--loss takes numbers from 0 to 20."), world::err);
    }
}
