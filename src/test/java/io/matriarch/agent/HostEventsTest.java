package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.GuardKill;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LogGap;
import io.matriarch.cluster.MemberName;
import io.matriarch.loop.EventJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reboots and kills by the guard in the journal, across restarts of the agent. */
class HostEventsTest {

    private static final MemberName A = new MemberName("a");
    private static final Instant LED = Instant.parse("2026-12-22T03:00:00Z");

    @TempDir
    private Path directory;

    private EventJournal startAgent(int second, int uptime) {
        EventJournal journal = new EventJournal();
        new EventFile(directory, Runnable::run).keep(journal);
        new HostEvents(journal, A).started(LED.plusSeconds(second), Duration.ofSeconds(uptime));
        return journal;
    }

    private static List<String> names(EventJournal journal) {
        return journal.events().stream().map(JournalEvent::name).toList();
    }

    @Test
    void onlyTheFirstStartAfterARebootIsAnEvent() {
        startAgent(-10, 5).add(new JournalEvent(LED, A, "LEADING", "is the primary", Map.of()));
        assertEquals(List.of("LEADING"), names(startAgent(60, 75)));

        EventJournal rebooted = startAgent(200, 15);
        assertEquals(List.of("LEADING", "STARTED_AFTER_REBOOT"), names(rebooted));
        assertEquals(Map.of("booted", "2026-12-22T03:03:05Z"), rebooted.events().get(1).facts());
        assertEquals(names(rebooted), names(startAgent(210, 25)));
    }

    @Test
    void aKillIsRecordedOnce() {
        new HostEvents(startAgent(0, 100), A).killed(new GuardKill(LED, 5, 90_000));
        EventJournal next = startAgent(10, 110);
        new HostEvents(next, A).killed(new GuardKill(LED.plusMillis(3), 5, 90_000));
        assertEquals(List.of("GUARD_KILLED"), names(next));
        new HostEvents(next, A).killed(new GuardKill(LED.plusSeconds(20), 5, 115_000));
        assertEquals(List.of("GUARD_KILLED", "GUARD_KILLED"), names(next));
    }

    @Test
    void aKillNamesTheLimitOfAConnectedPrimaryWithALongerLease() {
        EventJournal journal = startAgent(0, 100);
        journal.add(new JournalEvent(LED, A, "SUSPENDED", "", Map.of("limit_ms", 13_000, "unrenewed_ms", 9_350)));
        new HostEvents(journal, A).killed(new GuardKill(LED.plusMillis(58_150), 5, 90_000));
        assertEquals("the guard killed PostgreSQL because its suspension reached its limit of 67 s after the last"
                + " renewal of the leader lock", journal.events().get(1).text());
    }

    @ParameterizedTest
    @CsvSource({"12990,STORE_UNREACHABLE,true", "13050,FENCE_STORE_UNREACHABLE,true", "9000,STORE_UNREACHABLE,false",
        "13050,SUSPENSION_ENDED,false", "13050,LEADING,false", "60000,STORE_UNREACHABLE,false"})
    void aKillNamesTheLimitOnlyIfTheSuspensionReachedIt(int millis, String between, boolean reached) {
        EventJournal journal = startAgent(0, 100);
        journal.add(new JournalEvent(LED, A, "SUSPENDED", "", Map.of("limit_ms", 13_000)));
        journal.add(new JournalEvent(LED.plusSeconds(1), A, between, "", Map.of()));
        new HostEvents(journal, A).killed(new GuardKill(LED.plusMillis(millis), 5, 90_000));
        String text = journal.events().get(2).text();
        assertEquals(reached, text.contains("suspension reached its limit of 15 s"), text);
    }

    @Test
    void aLongGapInTheRaftLogIsAnEventThatTheNextAgentCanRead() throws IOException {
        assertEquals(Optional.empty(), RaftLogTime.lastWrite(directory.resolve("missing")));
        Path segment = Files.createFile(Files.createDirectories(directory.resolve("group/current"))
                .resolve("log_inprogress_1"));
        Files.setLastModifiedTime(segment, FileTime.from(LED));
        EventJournal journal = startAgent(0, 100);
        Instant written = RaftLogTime.lastWrite(directory).orElseThrow();
        for (int second : List.of(-60, 9, 660)) {
            new HostEvents(journal, A).resumed(written, LED.plusSeconds(second));
        }
        assertEquals(List.of(Optional.of(new LogGap(LED, LED.plusSeconds(660)))),
                startAgent(700, 800).events().stream().map(LogGap::in).toList());
    }
}
