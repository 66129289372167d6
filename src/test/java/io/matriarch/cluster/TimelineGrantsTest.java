package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.TimelineGrants.Grant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The stored form of the timeline key. */
class TimelineGrantsTest {

    private static final Path GOLDEN = Path.of("src/test/resources/golden/timeline-key-v1.txt");
    private static final TimelineGrants KEY = TimelineGrants
            .of("7000000000000000001", new Timeline(1), new MemberName("node1"))
            .with(new Grant(new Timeline(3), new MemberName("node2"), 57));

    @Test
    void formatOneIsReadAndWrittenAsItsGoldenFile() throws IOException {
        String golden = Files.readString(GOLDEN).strip();
        ClusterKeys keys = ClusterKeys.of("service", "main");
        StoredKey stored = new StoredKey("/service/main/timeline", golden, new Revision(4), LeaseId.NONE);

        ClusterView view = ClusterDocuments.view(keys, new Revision(4), List.of(stored));

        assertEquals(Optional.of(KEY), view.timelines().value());
        assertEquals(golden, Versioned.text(KEY));
    }

    @Test
    void abandonedTimelinesAreStoredAsTheirGoldenFileAndStayReserved() throws IOException {
        String golden = Files.readString(GOLDEN.resolveSibling("timeline-key-abandoned-v1.txt")).strip();
        TimelineGrants key = KEY.withoutGrants().withAbandoned(
                List.of(new TimelineGrants.Abandoned(new Timeline(12), Optional.of(Lsn.parse("0/3000060")))));

        assertEquals(golden, Versioned.text(key));
        assertEquals(Optional.of(key), RecordJson.parse(golden, TimelineGrants.class));
        assertEquals(new Timeline(12), key.highest());
    }

    @Test
    void onlyRecentGrantsAreKept() {
        TimelineGrants key = KEY;
        for (int number = 4; number <= 100; number++) {
            key = key.with(new Grant(new Timeline(number), new MemberName("node1"), number));
        }

        assertEquals(32, key.grants().size());
        assertEquals(new Timeline(69), key.grants().get(0).timeline());
        assertEquals(new Timeline(100), key.highest());
    }
}
