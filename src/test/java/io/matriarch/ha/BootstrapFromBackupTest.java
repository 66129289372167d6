package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The rules around a bootstrap that restores backups. */
class BootstrapFromBackupTest {

    private static Situation restoring() {
        return fromBackup(runningAMethod());
    }

    private static Situation fromBackup(Situation s) {
        s.settings = s.settings.with(settings -> settings.fromBackup = true);
        return s;
    }

    private static Situation runningAMethod() {
        Situation s = Situation.nothingYet().running(new Operation.Bootstrap()).postgres(PostgresStatus.of(facts -> {
            facts.dataDirectory = PostgresStatus.DataDirectory.EMPTY;
            facts.state = PostgresState.CUSTOM_BOOTSTRAP;
        }));
        s.initialize = Optional.of("");
        return s;
    }

    private static Situation failedBefore(Duration wait) {
        Situation s = Situation.nothingYet().failures(1, Situation.NOW.plus(wait));
        s.initialize = Optional.of("");
        s.memory = s.memory.with(m -> {
            m.founder = true;
            m.claimed = true;
        });
        return fromBackup(s);
    }

    @Test
    void itYieldsToAMemberWithData() {
        assertEquals(Rule.TASK_RUNS, restoring().decision().rule());
        assertEquals(List.of(new Effect.CancelOperation()), withDataElsewhere(restoring()).decision().effects());
        assertEquals(List.of(new Effect.WithdrawInitialize()),
                withDataElsewhere(failedBefore(Duration.ofSeconds(1))).decision().effects());
    }

    private static Situation withDataElsewhere(Situation s) {
        return s.member(Situation.C, PostgresRole.REPLICA, Map.of());
    }

    @Test
    void aCustomMethodRunsToItsEnd() {
        assertEquals(Rule.TASK_RUNS, withDataElsewhere(runningAMethod()).decision().rule());
    }

    @Test
    void othersMayTryDuringThePause() {
        Situation s = failedBefore(Duration.ofSeconds(5));
        Decision withdrawal = s.decision();
        assertEquals(List.of(new Effect.WithdrawInitialize()), withdrawal.effects());
        s.memory = withdrawal.memory();
        s.initialize = Optional.empty();
        assertEquals(Rule.WAIT_FOR_FOUNDER, s.decision().rule());
        assertEquals(Rule.BOOTSTRAP, s.failures(1, Situation.NOW).decision().rule());
    }

    @Test
    void anExpiredClaimIsRenewed() {
        Situation s = restoring();
        s.initialize = Optional.empty();
        assertEquals(List.of(new Effect.ClaimInitialize()), s.decision().effects());
    }

    @Test
    void aFailureIsRepeatedAfterAPause() {
        Situation failed = failedBefore(Duration.ZERO);
        failed.task = Optional.of(new LongTaskStatus(new Operation.Bootstrap(), Situation.NOW,
                Optional.of(new LongTaskStatus.Outcome(false, "no", LongTaskStatus.Outcome.Kind.NOT_RESTORED))));
        assertEquals(Rule.WAIT_FOR_FOUNDER, failed.decision().rule());
        assertEquals(Rule.BOOTSTRAP, failedBefore(Duration.ZERO).decision().rule());
    }
}
