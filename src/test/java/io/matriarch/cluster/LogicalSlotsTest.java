package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.LogicalSlots.Identity;
import io.matriarch.cluster.LogicalSlots.Loss;
import io.matriarch.cluster.LogicalSlots.Recreation;
import io.matriarch.cluster.LogicalSlots.Slot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The stored format of the key {@code logical-slots}. */
public class LogicalSlotsTest {

    private static final MemberName A = new MemberName("a");
    private static final Loss LOSS = new Loss(Instant.EPOCH, true);
    public static final LogicalSlots RECREATED = new LogicalSlots(Map.of(
            "feed", new Slot(Optional.of(new Identity(A, "42", new Timeline(2), "m")), Optional.empty(),
                    Optional.of(new Recreation(LOSS, Instant.ofEpochSecond(9), A))),
            "gone", new Slot(Optional.empty(), Optional.of(LOSS), Optional.empty())));
    private static final SlotFork FORK = new SlotFork(Instant.EPOCH, A, new Lsn(16), false, Optional.empty());
    public static final LogicalSlots FORKED = new LogicalSlots(
            Map.of("feed", Slot.NEW.withForks(Optional.of(FORK.resumedAt(new Lsn(32))), Optional.of(FORK))),
            Optional.of(new LogicalSlots.Primary(A, "42", new Timeline(2), Optional.of(new Lsn(48)),
                    Map.of("feed", List.of(new MemberName("b"))))));

    @Test
    void theGoldenFileWithForksIsReadAndWritten() throws IOException {
        String text = Files.readString(Path.of("src/test/resources/golden/logical-slots-forks-v1.txt")).strip();
        assertEquals(Optional.of(FORKED), RecordJson.parse(text, LogicalSlots.class));
        assertEquals(text, Versioned.text(FORKED));
    }

    @Test
    void theGoldenFileOfAStandbySiteIsReadAndWritten() throws IOException {
        String text = Files.readString(Path.of("src/test/resources/golden/logical-slots-standby-v1.txt")).strip();
        LogicalSlots slots = new LogicalSlots(Map.of("feed",
                new Slot(Optional.empty(), Optional.of(Loss.atStandbySite(Instant.EPOCH)), Optional.empty())));
        assertEquals(Optional.of(slots), RecordJson.parse(text, LogicalSlots.class));
        assertEquals(text, Versioned.text(slots));
    }

    @Test
    void theGoldenFileIsReadAndWritten() throws IOException {
        String text = Files.readString(Path.of("src/test/resources/golden/logical-slots-key-v1.txt")).strip();
        StoredKey key = new StoredKey("/service/main/logical-slots", text, new Revision(6), LeaseId.NONE);
        assertEquals(RECREATED, LogicalSlots.in(
                ClusterDocuments.view(ClusterKeys.of("service", "main"), new Revision(7), List.of(key))));
        assertEquals(text, Versioned.text(RECREATED));
    }
}
