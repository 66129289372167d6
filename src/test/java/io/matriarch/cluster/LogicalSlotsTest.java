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

    @Test
    void theGoldenFileIsReadAndWritten() throws IOException {
        String text = Files.readString(Path.of("src/test/resources/golden/logical-slots-key-v1.txt")).strip();
        StoredKey key = new StoredKey("/service/main/logical-slots", text, new Revision(6), LeaseId.NONE);
        assertEquals(RECREATED, LogicalSlots.in(
                ClusterDocuments.view(ClusterKeys.of("service", "main"), new Revision(7), List.of(key))));
        assertEquals(text, Versioned.text(RECREATED));
    }
}
