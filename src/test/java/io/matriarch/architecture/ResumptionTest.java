package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ResumptionTest {

    private static final List<String> RAN = new ArrayList<>();
    private static boolean isBroken;

    @TempDir
    private Path run;

    /** Maven does not run member classes. */
    static class Sound {
        @Test
        void passes() {
            RAN.add("sound");
        }

        @Test
        void needsMore() {
            abort("needs a\nprogram");
        }
    }

    static class Fragile {
        @Test
        void mayFail() {
            RAN.add("fragile");
            assertFalse(isBroken);
        }
    }

    private Outcomes outcomes() {
        return new Outcomes(run.resolve("part"));
    }

    /** Returns the classes that ran. */
    private List<String> attempt(boolean fails) {
        RAN.clear();
        isBroken = fails;
        LauncherConfig config = LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false)
                .enablePostDiscoveryFilterAutoRegistration(false).enableLauncherSessionListenerAutoRegistration(false)
                .addPostDiscoveryFilters(new Resumption(Optional.of(outcomes()))).build();
        LauncherFactory.create(config).execute(LauncherDiscoveryRequestBuilder.request()
                .enableImplicitConfigurationParameters(false)
                .selectors(selectClass(Sound.class), selectClass(Fragile.class)).build(),
                new RunReport(Optional.of(outcomes()), line -> { }));
        return RAN.stream().sorted().toList();
    }

    private void assertSummary(int exitCode, String... lines) throws IOException, InterruptedException {
        Process summary = new ProcessBuilder("src/test/summary", run.toString()).redirectErrorStream(true).start();
        String text = new String(summary.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, summary.waitFor(), text);
        List.of(lines).forEach(line -> assertTrue(text.contains(line), text));
    }

    @Test
    void onlyAFailedClassRunsAgainAndItsFailureStaysInTheSummary() throws Exception {
        assertEquals(List.of("fragile", "sound"), attempt(true));
        assertSummary(1, "1 passed, 1 failed, 1 skipped", "Sound needsMore(): needs a program", "Fragile mayFail()");
        assertEquals(List.of("fragile"), attempt(false));
        assertSummary(0, "2 passed, 0 failed, 1 skipped", "failed in an earlier attempt: part");
        assertEquals(List.of(), attempt(false));
    }

    @Test
    void anInterruptedClassFailsTheRunUntilItIsRepeated() throws Exception {
        outcomes().began("architecture.ResumptionTest$Sound", 0);
        outcomes().passed("architecture.ResumptionTest$Sound");
        assertSummary(1, "did not end");
        assertEquals(List.of("fragile", "sound"), attempt(false));
        assertSummary(0, "2 passed, 0 failed, 1 skipped");
    }

    @Test
    void theMinutesOfAPartCountOverlapsOnceAndPausesNotAtAll() throws Exception {
        long now = 1_800_000_000_000L;
        for (int minute : List.of(0, 1, 60)) {
            outcomes().began("From" + minute, now + minute * 60_000L);
            outcomes().passed("From" + minute);
            outcomes().ended("From" + minute, now + (minute + 2) * 60_000L);
        }
        assertSummary(0, " 5.0 min  part, 3 classes", " 120.0 s  part/From60");
    }
}
