package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.StoredKey;
import io.matriarch.ha.ApplicationNames;
import io.matriarch.ha.PrivateName;
import io.matriarch.ha.Stalls.Cause;
import io.matriarch.ha.Stalls.Stall;
import io.matriarch.tools.NotedRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** An agent understands the files and keys that a released version wrote. {@code released/WriteFormats.java} made them. */
@ParameterizedClass
@MethodSource("io.matriarch.harness.Releases#formats")
class ReleasedAgentFormatsTest {

    private static final Instant AT = Instant.parse("2026-01-02T03:04:05.678Z");
    private static final MemberName NODE = new MemberName("node1");
    private static final ClusterKeys KEYS = ClusterKeys.of("/service/", "main");
    private static final List<JournalEvent> EVENTS = List.of(
            new JournalEvent(AT, NODE, "PROMOTE", "promoted self to leader by acquiring session lock",
                    Map.of("lsn", 5_000_000_000L, "quorum", true, "voters", List.of("node2", "node3"), "lag", Map.of("node2", 0))),
            new JournalEvent(AT.plusSeconds(60), NODE, "pause", "\"Zoë\" paused the cluster", Map.of()));

    private final Path written;

    ReleasedAgentFormatsTest(Path written) {
        this.written = written;
    }

    @Test
    void theJournalFileIsReadAndContinued(@TempDir Path directory) throws IOException {
        Files.copy(written.resolve("events"), directory.resolve("events"));
        EventFile file = new EventFile(directory, Runnable::run);
        assertEquals(EVENTS, file.read());
        JournalEvent next = new JournalEvent(AT.plusSeconds(120), NODE, "resume", "resumed the cluster", Map.of());
        file.write(next);
        assertEquals(List.of(EVENTS.get(0), EVENTS.get(1), next), new EventFile(directory, Runnable::run).read());
    }

    @Test
    void theJournalInTheStoreIsRead() throws IOException {
        assertEquals(EVENTS, JournalEvent.parseAll(Files.readString(written.resolve("events-key"))));
    }

    @Test
    void stallsOfEveryCauseAreRemembered() throws IOException {
        List<Stall> all = List.of(stall(0, 1500, Cause.STOOD_STILL), stall(1, 2500, Cause.LATE_RENEWAL),
                stall(2, 3500, Cause.SLOW_START), stall(3, 4500, Cause.STOPPED_CLOCK),
                stall(4, 5500, Cause.LONG_ROUND_TRIP), stall(5, 6500, Cause.RECURRING_DELAYS),
                stall(6, 7500, Cause.STARVED), stall(7, 8500, Cause.SLOW_STORE));
        int causesOfRelease = switch (written.getFileName().toString()) {
            case "d3a07e19", "763e0d02", "e91052f3" -> 4;
            case "05137581" -> 6;
            default -> 8;
        };
        assertEquals(all.subList(0, causesOfRelease), new StallFile(written).read().worst());
    }

    @Test
    void theNoteOfARemovedClusterIsFound() throws IOException {
        assertEquals(Optional.of("7312345678901234567"), NotedRemoval.find(written, KEYS).map(NotedRemoval::identifier));
    }

    /** A primary that derived other names than its standbys of the released version would never get a commit confirmed. */
    @Test
    void privateNamesFollowFromTheMemberKeyAsTheyDid() throws IOException {
        String memberKey = Files.readString(written.resolve("member-key"));
        List<MemberName> members = new ArrayList<>();
        for (String line : Files.readAllLines(written.resolve("private-names"))) {
            String[] names = line.split("\t", -1);
            MemberName member = new MemberName(names[0]);
            ClusterView view = ClusterDocuments.view(KEYS, new Revision(1),
                    List.of(new StoredKey(KEYS.member(member), memberKey, new Revision(1), new LeaseId(1))));
            assertEquals(member.value(), ApplicationNames.shown(Optional.of(view), names[1]));
            assertTrue(PrivateName.isOf(member, names[1]), line);
            assertEquals(names[2], PrivateName.abroad("main", member));
            members.add(member);
        }
        assertEquals(3, members.size());
    }

    private static Stall stall(int hoursLater, long millis, Cause cause) {
        return new Stall(AT.plus(Duration.ofHours(hoursLater)), Duration.ofMillis(millis), cause);
    }
}
