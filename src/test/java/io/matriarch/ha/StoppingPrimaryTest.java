package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Member;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.PostgresRole;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All agents are stopped at once, and a replica's agent waits for the primary's checkpoint. */
class StoppingPrimaryTest {

    private static final Rule WAITS = Rule.SHUTDOWN_AWAITS_PRIMARY;

    private final Situation replica = Situation.following().stopping(Situation.B).intent(true, false)
            .postgres(Situation.stopped(PostgresRole.REPLICA, "shut down in recovery", false));

    @Test
    void itWaitsForAsLongAsTheCheckpointWritesAndFiveMinutesMore() {
        MemberRecord r = replica.members.get(Situation.B).record();
        replica.members.put(Situation.B, new Member(Situation.B, replica.configRevision, new MemberRecord(r.connUrl(),
                r.apiUrl(), r.state(), r.role(), r.version(), r.xlogLocation(), r.receiveLsn(), r.replayLsn(),
                r.replicationState(), r.timeline(), r.pause(), r.tags(), Map.of("checkpoint_advances", true))));
        for (int minute = 0; minute < 60; minute++) {
            assertEquals(WAITS, after(60));
        }
        replica.stopping(Situation.B);
        assertEquals(WAITS, after(299));
        assertEquals(Rule.SHUTDOWN_ENDS, after(1));
    }

    @Test
    void aStoreThatIsSilentForAMomentDoesNotEndTheWait() {
        assertEquals(WAITS, after(0));
        replica.storeSilent();
        assertEquals(WAITS, after(9));
        assertEquals(Rule.SHUTDOWN_ENDS, after(1));
    }

    @Test
    void theLastAgentDoesNotWaitForASilentStore() {
        replica.storeSilent();
        assertEquals(Rule.SHUTDOWN_ENDS, after(0));
    }

    @Test
    void itEndsOnceThePrimaryHasReleasedTheLock() {
        assertEquals(WAITS, after(0));
        replica.nobodyLeads();
        assertEquals(Rule.SHUTDOWN_ENDS, after(0));
    }

    private Rule after(int seconds) {
        replica.now = replica.now.plus(Duration.ofSeconds(seconds));
        Decision decision = replica.decision();
        replica.memory = decision.memory();
        return decision.rule();
    }
}
