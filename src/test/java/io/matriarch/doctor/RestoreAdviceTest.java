package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.BackupSamples;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restore that is open does not explain every stopped member. */
class RestoreAdviceTest {

    private final Patient patient = new Patient();

    private void failToStart(String member) {
        patient.plant(member, "server", Map.of("silence", "FATAL:  data directory has invalid permissions"));
        patient.stopAndExamine(member);
    }

    @Test
    void aKeeperThatCannotStartIsNoReasonToFinish() {
        patient.operation = Optional.of(BackupSamples.committed("a", "c", "42", 1, Patient.NOW));
        failToStart("c");
        patient.assertSays("invalid permissions");
        assertFalse(patient.commands().contains("finish"), patient.commands());
    }

    @Test
    void aStartFailureIsShownWhileTheRestoreStopsWrites() {
        patient.operation = Optional.of(BackupSamples.committed("b", "a", "42", 2, Patient.NOW));
        failToStart("b");
        assertTrue(patient.summary().contains("warning replica-down b"), patient.summary()::toString);
    }

    @Test
    void aRestoringMemberThatHoldsTheLockIsNotGivenUp() {
        patient.operation = Optional.of(BackupSamples.committed("a", "c", "42", 2, Patient.NOW));
        patient.silence("a");
        assertFalse(patient.commands().contains("undo"), patient.commands());
    }
}
