package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Operations.Entry;
import io.matriarch.cluster.Operations.Source;
import io.matriarch.cluster.RestoreOperation.Floor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OperationsTest {

    private static final ClusterKeys KEYS = ClusterKeys.of("service", "main");
    private static final Floor FLOOR = new Floor("r1", "42", new Timeline(5), Optional.empty());

    private static String golden(int line) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/golden/operation-header-v1.txt")).get(line);
    }

    private static ClusterView view(Map<String, String> values) {
        return ClusterDocuments.view(KEYS, new Revision(9), values.entrySet().stream()
                .map(key -> new StoredKey(key.getKey(), key.getValue(), new Revision(3), LeaseId.NONE)).toList());
    }

    @Test
    void theHeaderOfAnUnknownKindIsReadFromEitherKey() throws IOException {
        OperationHeader header = new OperationHeader("upgrade", "u1", "ann on db1", "2026-12-30T10:00:00Z", "LINKING",
                true, Optional.of(FLOOR));
        for (String key : List.of(KEYS.operation(), KEYS.currentOperation())) {
            ClusterView view = view(Map.of(key, golden(0), KEYS.initialize(), "42"));
            assertEquals(Optional.of(header), view.operations().forbiddingPromotions());
            assertEquals(Optional.of(FLOOR), Operations.floor(view));
            assertEquals(Optional.empty(), Operations.restoreFloor(view));
            assertEquals(Optional.empty(), Operations.floor(view(Map.of(key, golden(0), KEYS.initialize(), "43"))));
        }
    }

    @Test
    void aRunningCommandHasAHeader() throws IOException {
        RunningCommand command = new RunningCommand("node add", "c1", "ann on db1",
                Instant.parse("2026-12-30T10:00:00Z"), RunningCommand.STEP, "boot pid:[1] root", 4711);
        assertEquals(golden(1), Versioned.text(command));
        Entry entry = view(Map.of(KEYS.runningCommand(), golden(1))).operations().open().get(0);
        assertEquals(Optional.of(command), entry.command());
        assertEquals("node add", entry.header().orElseThrow().kind());
    }

    @Test
    void aReleasedRestoreHasAHeader() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/released/763e0d02/operation-key"))) {
            RestoreOperation restore = view(Map.of(KEYS.operation(), line)).operation().value().orElseThrow();
            OperationHeader header = OperationHeader.read(line.replace("\"format\":1", "\"format\":2")).orElseThrow();
            assertEquals(List.of(restore.id(), restore.step().name(), restore.floor()),
                    List.of(header.id(), header.step(), header.floor()));
        }
    }

    @Test
    void aDiscardedRecordKeepsItsFloorAndItsOtherFields() throws IOException {
        String discarded = OperationHeader.discarded(golden(0), true).orElseThrow();
        ClusterView view = view(Map.of(KEYS.currentOperation(), discarded, KEYS.initialize(), "42",
                KEYS.member(new MemberName("a")), "{\"state\":\"running\",\"role\":\"replica\",\"timeline\":5}"));
        assertEquals(List.of(), view.operations().open());
        assertEquals(Optional.empty(), view.operations().forbiddingPromotions());
        assertEquals(Optional.of(FLOOR), Operations.floor(view));
        assertTrue(discarded.endsWith("\"request\":{\"to\":18}}"), discarded);
    }

    @Test
    void aDamagedFieldDoesNotHideTheOthers() {
        for (String floor : List.of("7", "\"x\"", "null", "[]", "{\"timeline\":\"x\"}", "{\"timeline\":-1}")) {
            String record = "{\"kind\":\"x\",\"step\":\"REVERTING\",\"by\":7,\"floor\":" + floor + "}";
            assertTrue(OperationHeader.read(record).orElseThrow().forbidsPromotions(), floor);
        }
    }

    @Test
    void aKeyWithoutAHeaderIsOpenAndForbidsNothing() {
        for (String text : List.of("", "[]", "null", "{\"kind\":1,\"step\":\"STOPPING\"}")) {
            Operations operations = view(Map.of(KEYS.currentOperation(), text)).operations();
            assertEquals(List.of(Source.UNKNOWN), operations.open().stream().map(Entry::source).toList());
            assertEquals(Optional.empty(), operations.forbiddingPromotions());
        }
    }

    @Test
    void aMigrationIsOpenUntilItIsFinishedOrTheClusterIsResumed() {
        assertTrue(isMigrating(false, "{\"pause\":true}"));
        assertFalse(isMigrating(true, "{\"pause\":true}"));
        assertFalse(isMigrating(false, "{\"ttl\":30}"));
    }

    private static boolean isMigrating(boolean finished, String config) {
        String note = "{\"direction\":\"FORWARD\",\"finished\":" + finished + "}";
        return !view(Map.of(KEYS.migration(), note, KEYS.config(), config)).operations().open().isEmpty();
    }
}
