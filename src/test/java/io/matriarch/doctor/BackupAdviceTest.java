package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Advice about the settings of backups. */
class BackupAdviceTest {

    private final Patient patient = new Patient();

    @Test
    void anUnknownKeyOfTheSectionIsReported() {
        patient.withBackups().config.put("backup", Map.of("repository", Map.of("path", "/mnt/backup"), "kepe", "7d"));
        assertEquals(List.of("warning config-ignored"), patient.summary());
        patient.assertSays("backup.kepe");
    }

    @Test
    void theUsersToolIsRunWithItsConfiguration() {
        patient.plant("a", "backups.age", null);
        patient.plant("a", "backups.listing", "pgbackrest --config=/etc/b.conf info");
        assertEquals("pgbackrest --config=/etc/b.conf info", patient.commands());
    }
}
