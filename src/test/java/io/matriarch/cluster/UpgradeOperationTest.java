package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.harness.SampleUpgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeOperationTest {
    private static final ClusterKeys KEYS = ClusterKeys.of("service", "main");

    private static ClusterView view(String record, String systemIdentifier) {
        return ClusterDocuments.view(KEYS, new Revision(9), List.of(
                new StoredKey(KEYS.currentOperation(), record, new Revision(3), LeaseId.NONE),
                new StoredKey(KEYS.member(SampleUpgrade.A), """
                        {"state":"running","role":"primary","timeline":1}""", new Revision(3), LeaseId.NONE),
                new StoredKey(KEYS.initialize(), systemIdentifier, new Revision(3), LeaseId.NONE)));
    }

    @Test
    void theFormatIsThatOfTheGoldenFile() throws IOException {
        UpgradeOperation committed = SampleUpgrade.committed("42", "43");
        List<UpgradeOperation> records = List.of(SampleUpgrade.begun(),
                SampleUpgrade.begun().aborted(Optional.of("why")), committed,
                committed.undoing(SampleUpgrade.C));
        List<String> golden = Files.readAllLines(Path.of("src/test/resources/golden/upgrade-key-v1.txt"));
        assertEquals(golden, records.stream().map(Versioned::text).toList());
        assertEquals(records, golden.stream().map(line -> UpgradeOperation.in(view(line, "43")).orElseThrow())
                .toList());
    }

    @ParameterizedTest
    @EnumSource(Step.class)
    void aVersionThatKnowsOnlyTheHeaderDrawsTheSameConclusions(Step step) {
        UpgradeOperation upgrade = SampleUpgrade.committed("42", "43").with(next -> next.step = step);
        Operations later = view(Versioned.text(upgrade).replace("\"format\":1", "\"format\":2"), "43").operations();
        assertEquals(upgrade.forbidsPromotions(), later.forbiddingPromotions().isPresent());
        assertEquals(upgrade.isOpen(), !later.open().isEmpty());
        assertEquals(upgrade.floor(), OperationHeader.read(Versioned.text(upgrade)).orElseThrow().floor());
    }

    @Test
    void theFieldsAddedLaterAreThoseOfTheirGoldenFileAndChangedDataStaysOnRecord() throws IOException {
        String golden = Files.readString(Path.of("src/test/resources/golden/upgrade-key-v1-suspect.txt")).strip();
        UpgradeOperation read = UpgradeOperation.in(view(golden, "42")).orElseThrow();
        assertEquals(golden, Versioned.text(read));
        assertEquals(List.of("orders"), read.order().stoppedPublishers());
        assertEquals(SampleUpgrade.withChangedData().suspect(),
                UpgradeOperation.begin("u2", "ann", Instant.EPOCH, read.order(), Optional.of(read)).suspect());
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "shutdown", "returns_to"})
    void aRecordThatLacksAFieldOfItsStepIsStillReadWithItsFloor(String field) {
        String whole = Versioned.text(SampleUpgrade.committed("42", "43").undoing(SampleUpgrade.C));
        ClusterView view = view(whole.replace('"' + field + '"', "\"other\""), "43");
        assertEquals(new UpgradeState.Incomplete(field), UpgradeOperation.in(view).orElseThrow().state());
        assertTrue(UpgradeOperation.supersedes(view, Optional.of("42")));
    }

    @Test
    void theOldDataStaysSupersededDuringTheNextPlan() {
        String next = Versioned.text(UpgradeOperation.begin("u2", "ann", Instant.EPOCH, SampleUpgrade.order(15),
                Optional.of(SampleUpgrade.committed("42", "43"))));
        assertTrue(UpgradeOperation.supersedes(view(next, "43"), Optional.of("42")));
        assertFalse(UpgradeOperation.supersedes(view(next, "43"), Optional.of("43")));
        assertFalse(UpgradeOperation.supersedes(view(next, "42"), Optional.of("42")), "a restore has brought it back");
    }
}
