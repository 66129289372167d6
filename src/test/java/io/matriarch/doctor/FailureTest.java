package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A finding quotes the logged error, and has the remedy for it. */
class FailureTest {

    private final Patient patient = new Patient();

    private void plant(String member, String activity, String error) {
        patient.plant(member, "server.failures", List.of(FactsDocument.write(Failure.of(activity, error))));
    }

    @Test
    void aClientWithoutCredentialsGetsTheCauseButNotTheText() {
        patient.plant("b", "server.running", false);
        plant("b", Failure.START, "could not write \"user data\": No space left on device");
        MemberFacts open = PublicFacts.of(patient.facts().members().get(new MemberName("b")));
        assertFalse(open.toString().contains("user data"), open::toString);
        assertTrue(open.server().orElseThrow().whyDown().orElseThrow().error().contains("a full disk"));
    }

    @Test
    void aParameterThatPostgresRejectsIsNamed() {
        patient.plant("b", "server.settings." + ServerFacts.LEFT_OUT, "work_mem");
        assertEquals(List.of("warning config-ignored b"), patient.summary());
        patient.assertSays("PostgreSQL rejects the name or value of work_mem");
    }

    @Test
    void aFailedRewindIsQuoted() {
        patient.stopAndExamine("b");
        patient.plant("b", "server.running", false);
        plant("b", Failure.START, "pg_rewind from a failed: No space left on device");
        patient.assertSays("pg_rewind from a failed");
        assertEquals("df -h", patient.commands());
    }

    @Test
    void aReplicaWithoutWalHasTheErrorOfItsReceiver() {
        patient.publish("b", "", Map.of(), Map.of());
        plant("b", Failure.STREAMING, "FATAL:  number of requested standby connections exceeds max_wal_senders");
        patient.assertSays("exceeds max_wal_senders");
        assertEquals("matriarch edit-config main", patient.commands());
    }

    @Test
    void aFailingArchiverHasItsError() {
        patient.plant("a", "server.archiver", "{\"fails\": true, \"segment\": \"01\", \"idle\": 900}");
        plant("a", Failure.ARCHIVING, "cp: cannot create regular file");
        patient.assertSays("The last error: cp: cannot create regular file.");
    }

    @Test
    void aFailingBacklogHasItsError() {
        patient.plant("b", "server.backlog", "{\"directory\": \"/kept\", \"waiting\": 1, \"first_failing\": \"01\"}");
        plant("b", Failure.BACKLOG, "cp: Permission denied (exit code 1)");
        patient.assertSays("The last error: cp: Permission denied");
    }

    @Test
    void aRefusedPromotionHasTheOutputOfTheHook() {
        patient.publish("b", "streaming", Map.of(), Map.of("promotion", "refused"));
        patient.plant("b", "agent.failed_hooks",
                List.of(FactsDocument.write(new FailedHook("pre_promote", "exited with code 3", "no such fence"))));
        patient.assertSays("pre_promote exited with code 3: no such fence");
    }

    private void withhold(String member, String activity) {
        plant(member, activity, "user data");
        MemberFacts open = PublicFacts.of(patient.facts().members().get(new MemberName(member)));
        patient.plant(member, "server.failures",
                open.server().orElseThrow().failures().stream().map(FactsDocument::write).toList());
    }

    private void assertAdvises(String text) {
        assertTrue(patient.examine().toString().contains(text), () -> patient.examine().toString());
    }

    @Test
    void aWithheldErrorOfAStartNamesTheLog() {
        patient.stopAndExamine("b");
        patient.plant("b", "server.running", false);
        withhold("b", Failure.START);
        assertAdvises("journalctl -u matriarch");
    }

    @Test
    void aWithheldErrorOfAPromotionNamesTheLog() {
        patient.publish("b", "streaming", Map.of(), Map.of("promotion", "refused"));
        withhold("b", Failure.PROMOTION);
        assertAdvises("journalctl -u matriarch");
    }

    @Test
    void aWithheldErrorOfTheArchiverNamesTheLog() {
        patient.plant("a", "server.archiver", "{\"fails\": true, \"segment\": \"01\", \"idle\": 900}");
        withhold("a", Failure.ARCHIVING);
        assertAdvises("The PostgreSQL log has the error");
    }

    @Test
    void aStalledArchiverHasItsError() {
        patient.plant("a", "server.archiver", "{\"fails\": false, \"stalled\": 9000}");
        plant("a", Failure.ARCHIVING, "sh: 1: wal-g: not found");
        patient.assertSays("The last error: sh: 1: wal-g: not found.");
    }

    @Test
    void aRejectedPasswordCountsThoughTheRetryWithoutTlsFindsNoRule() {
        assertEquals(Optional.of(KnownCause.PASSWORD), Failure.of(Failure.START, """
                FATAL:  password authentication failed for user "stream"
                FATAL:  no pg_hba.conf entry for replication connection, no encryption""").known());
    }

    @Test
    void aRefusedRewindAlsoNeedsAPassword() {
        patient.plant("a", "mesh.links.0.rewind", "no pg_hba.conf entry");
        assertAdvises("also needs a password");
    }
}
