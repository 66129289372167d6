package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.Operation;
import io.matriarch.harness.Part;
import io.matriarch.tools.cli.MemberApi.Reply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exit code 0 means that the request was carried out, except under the name {@code patronictl}. */
class ExitCodesTest {

    private final FakeWorld world = new FakeWorld();

    private int run(String line) {
        return world.run("n\n", line.split(" "));
    }

    private void assertFailsUnlessPatronictl(String line) {
        assertEquals(1, run(line), world::out);
        assertTrue(world.err().contains("Error: "), world::err);
        world.program = "patronictl";
        assertEquals(0, run(line), world::err);
    }

    @ParameterizedTest
    @CsvSource({
        "switchover --force, 412, no good candidates have been found",
        "switchover --force, 503, Switchover status unknown after 20 seconds",
        "switchover --force, 200, but the former primary leads again",
        "failover --force --candidate b, 503, Failover failed",
        "restart batman --force, 503, restart failed",
        "restart batman --force --pg-version 17.2, 503, postgres is still starting",
        "restart batman b --force, 503, restart already in progress",
        "restart batman --force --scheduled 2030-01-01T04:00, 409, Another restart is already scheduled",
        "restart batman b mistyped --force, 200, restarted successfully",
        "reinit batman b --force, 503, Cluster has no leader",
        "reinit batman a b --force, 200, reinitialize started",
        "reinit batman --force, 200, nobody is asked",
        "reload batman --force, 401, not authenticated",
        "flush batman restart --force, 401, not authenticated",
        "flush batman switchover, 404, no switchover is scheduled",
        "pause, 503, no store",
        "edit-config -s ttl=20, 200, the prompt is declined"})
    void aRequestThatWasNotCarriedOut(String line, int status, String text) {
        world.published.put("c", Map.of("scheduled_restart", Map.of("schedule", "2030-01-01T00:00:00+00:00")));
        world.failover = Optional.of(new FailoverRequest(Optional.empty(), Optional.empty(),
                Optional.of("2030-01-01T00:00:00+00:00"), new Revision(6)));
        world.reply = new Reply(status, text);
        assertFailsUnlessPatronictl(line);
    }

    @Test
    void aRequestThatIsOnlyStoredHasAnUnknownOutcome() {
        world.apiDown = true;
        assertEquals(0, run("switchover --force --scheduled 2030-01-01T04:00"));
        assertFailsUnlessPatronictl("switchover --force");
    }

    @Test
    void anotherMemberThanTheCandidateTakesOver() {
        world.handsOverTo("c");
        assertEquals(1, run("switchover --force --candidate b"));
        world.handsOverTo("b");
        assertEquals(0, run("switchover --force --candidate b"));
    }

    @Test
    void oneFailedMemberFailsTheCommandButNotTheOthers() {
        world.replies.put("b", new Reply(503, "restart failed"));
        world.replies.put("b/patroni", FakeWorld.replica(1, 1, ""));
        assertFailsUnlessPatronictl("restart batman --force");
        assertEquals("Success: restart on member c", world.lastLine());
    }

    @Test
    void aListWithoutAClusterShowsNothing() {
        world.scope = Optional.empty();
        assertEquals(0, run("list"));
    }

    @Test
    void aSkippedMemberIsNoFailure() {
        world.published.put("c", Map.of("pending_restart", true));
        world.reply = new Reply(503, "restart conditions are not satisfied");
        assertEquals(0, run("restart batman --force --pending"));
        assertEquals(0, run("restart batman a c --role replica --force --pg-version 17.2"));
        assertTrue(world.lastLine().startsWith("Skipped: "), world::out);
        world.program = "patronictl";
        assertEquals(0, run("restart batman --force --pending"));
        assertTrue(world.lastLine().startsWith("Failed: "), world::out);
    }

    @Test
    void aRestartWaitsForAReplicaThatReconnects() {
        Reply busy = new Reply(503, new Operation.Follow(Optional.empty()).label() + " already in progress");
        world.onRequest = () -> world.reply = world.requests.size() == 2 ? busy : new Reply(200, "ok");
        assertEquals(0, run("restart batman --force"));
        assertTrue(world.out().contains("Success: restart on member b"), world::out);
    }

    @Test
    @Tag(Part.LONG)
    void aReinitializationThatLeftTheServerRunningHasFailed() {
        world.reply = new Reply(200, "{\"state\": \"running\", \"postmaster_start_time\": \"2026-11-20 05:00\"}");
        assertEquals(1, run("reinit batman b --force --wait"));
    }

    @Test
    @Tag(Part.LONG)
    void aSilentMemberMayNotKnowOfThePause() {
        world.config.put("loop_wait", 1);
        world.config.put("ttl", 20);
        world.paused.addAll(List.of("a", "c"));
        assertFailsUnlessPatronictl("pause --wait");
    }

    @Test
    void aSilentMemberIsListedWithoutVersions() {
        world.apiDown = true;
        assertEquals(0, run("version batman b --format json"));
        assertTrue(world.out().contains("\"name\": \"b\", \"patroni\": null"), world::out);
    }

    @Test
    void aServerThatStillStartsHasAnUnknownOutcome() {
        world.reply = new Reply(503, Operation.Restart.STILL_STARTING);
        assertEquals(1, run("restart batman b --force --format json"));
        assertTrue(world.out().contains("\"outcome\": \"unknown\""), world::out);
    }

    @ParameterizedTest
    @Tag(Part.LONG)
    @CsvSource({"b, REINIT_FAILED, true, running, 1", "c, REINIT_FAILED, true, running, 0",
        "b, REINIT_COPIED, true, starting, 0", "b, REINIT_COPIED, false, starting, 1"})
    void theJournalTellsWhetherAServerHasNewData(String member, String name, boolean isNew, String state, int code) {
        world.onRequest = () -> {
            int count = world.requests.size();
            JournalEvent event = new JournalEvent(FakeWorld.NOW.plusSeconds(isNew ? count : 0),
                    new MemberName(member), name, "wal-g is missing", Map.of());
            world.journals.put("b", new Reply(200, "[" + event.line() + "]"));
            world.reply = new Reply(200, "{\"state\": \"" + state + "\"}");
        };
        assertEquals(code, run("reinit batman b --force --wait"), world::out);
        boolean hasFailed = member.equals("b") && name.equals(JournalEvent.REINIT_FAILED);
        assertEquals(hasFailed, world.out().contains("wal-g is missing"), world::out);
    }
}
