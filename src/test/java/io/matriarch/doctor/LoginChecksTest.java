package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The cure for a refused login depends on who writes {@code pg_hba.conf}. */
class LoginChecksTest {

    private final Patient patient = new Patient();

    private void refuse(String member, String sqlState) {
        patient.plant(member, "mesh.links",
                List.of(Map.of("member", "a", "replication", "refused", "replication_state", sqlState)));
        patient.publish(member, "", Map.of(), Map.of());
    }

    @Test
    void anEditedFileIsOneFindingWhoseCureIsAReload() {
        patient.plant("a", "server.settings.hba", "edited");
        assertEquals(List.of("warning hba-mesh a"), patient.summary());
        refuse("b", "28000");
        refuse("c", "28000");
        assertEquals(List.of("critical hba-mesh a"), patient.summary());
        patient.assertSays("differs from postgresql.pg_hba");
        assertEquals("matriarch reload main a", patient.commands());
    }

    @Test
    void aFileOfTheUserIsNotReplacedByOneRule() {
        patient.plant("a", "server.settings.hba", "unmanaged");
        refuse("b", "28000");
        assertEquals("matriarch reload main", patient.commands());
    }

    @Test
    void aMissingPrivilegeNeedsNoRule() {
        refuse("b", "42501");
        assertEquals("", patient.commands());
    }

    @Test
    void removedSharedMemoryNeedsARestartOfTheServerThatRefuses() {
        refuse("b", "58P01");
        patient.assertSays("only a restart helps");
        assertEquals("matriarch restart main a", patient.commands());
    }

    @Test
    void aServerWithoutAFreeConnectionNeedsNoPrivilege() {
        refuse("b", "53300");
        patient.assertSays("on the server that refuses");
    }
}
