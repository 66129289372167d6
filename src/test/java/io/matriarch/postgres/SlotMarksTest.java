package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.LogicalSlot;
import io.matriarch.ha.SlotState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotMarksTest {

    private static final List<SlotState> FEED = List.of(new SlotState("feed",
            Optional.of(new LogicalSlot("shop", "pgoutput")), false, false, new Lsn(9), false, false));

    @TempDir
    private Path data;

    private static Optional<String> mark(SlotMarks marks, String started) {
        return marks.marked(FEED, false, started).get(0).mark();
    }

    @Test
    void aMarkLastsAsLongAsItsSlotAndIsNeverCarriedOver() throws IOException {
        Path slot = Files.createDirectories(data.resolve("pg_replslot/feed"));
        SlotMarks marks = new SlotMarks(data, Runnable::run);
        assertEquals(Optional.empty(), mark(marks, "1"));
        String first = mark(marks, "1").orElseThrow();
        assertEquals(Optional.empty(), mark(marks, "2"), "another server may have other data");
        assertEquals(Optional.of(first), mark(marks, "2"));
        Files.delete(slot.resolve(first));
        marks.marked(List.of(), false, "2");
        assertEquals(Optional.empty(), mark(marks, "2"));
        assertNotEquals(first, mark(marks, "2").orElseThrow());
    }

    @Test
    void aDiskThatHangsBlocksOnlyOneScan() {
        List<Runnable> scans = new ArrayList<>();
        SlotMarks marks = new SlotMarks(data, scans::add);
        assertEquals(mark(marks, "1"), mark(marks, "1"));
        assertEquals(1, scans.size());
    }
}
