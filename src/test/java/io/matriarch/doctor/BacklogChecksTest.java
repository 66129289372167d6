package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A large archive backlog is reported, with the way to give it up. */
public class BacklogChecksTest {

    private static final long GIB = 1L << 30;
    private static final Map<String, Object> LARGE = Map.of("kept",
            Map.of("files", 384, "bytes", 6 * GIB, "excess", 2 * GIB, "directories", List.of("/a b", "/wal")));

    private static Patient withBacklog(Map<String, Object> backlog, long free, long total) {
        Patient patient = new Patient();
        patient.plant("b", "server.backlog", backlog);
        patient.plant("b", "server.slots", List.of());
        patient.plant("b", "disks.volumes.1.free", free);
        patient.plant("b", "disks.volumes.1.total", total);
        return patient;
    }

    /** Examines a replica with this backlog and WAL volume, and returns the advised command. */
    public static String assertCritical(ArchiveFacts backlog, long free, long total) {
        Patient patient = withBacklog(FactsDocument.write(backlog), free, total);
        assertEquals(List.of("critical archive-gap b"), patient.summary());
        return patient.commands();
    }

    @Test
    void nearlyFullWalVolumeIsCritical() {
        assertEquals("find '/a b' /wal \\( -name '*.waiting' -o -name '*.held' \\) -delete",
                assertCritical(FactsDocument.read(ArchiveFacts.class, LARGE), GIB, 100 * GIB));
    }

    @Test
    void slowArchiveIsAWarningUnlessTheServerIsDown() {
        Patient patient = withBacklog(LARGE, 50 * GIB, 100 * GIB);
        assertEquals(List.of("warning archive-gap b"), patient.summary());
        patient.plant("b", "server.running", false);
        assertTrue(patient.summary().contains("critical archive-gap b"));
    }

    @Test
    void aCommandWithoutThePathIsNamedWithItsCureAlsoIfTheErrorIsWithheld() {
        for (Map<String, Object> size : List.of(LARGE, Map.<String, Object>of())) {
            Map<String, Object> backlog = new HashMap<>(size);
            backlog.putAll(Map.of("directory", "/kept", "waiting", 1, "first_failing", "01"));
            Patient patient = withBacklog(backlog, 50 * GIB, 100 * GIB);
            patient.plant("b", "server.failures",
                    List.of(FactsDocument.write(new Failure(Failure.BACKLOG, "withheld", "NO_PATH", true))));
            patient.assertSays("An archive_command without %p cannot archive the backlog: use one that reads %p");
        }
    }

    @Test
    void filesThatTheServerMayRecycleAreReported() {
        withBacklog(Map.of("kept", Map.of("unprotected", 7)), 50 * GIB, 100 * GIB).assertSays("may recycle 7");
    }

    @Test
    void primaryWithANearlyFullVolumeLearnsItsLastResort() {
        Patient patient = new Patient();
        patient.plant("a", "server.archiver.fails", true);
        patient.plant("a", "disks.volumes.1.free", 1 << 20);
        patient.assertSays("To give up that WAL");
    }
}
