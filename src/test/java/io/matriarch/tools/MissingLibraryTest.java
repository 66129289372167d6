package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.cli.MemberApi;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the commands say of a member that lacks a library. */
class MissingLibraryTest {

    private static final String USE = """
            {"library": "vector", "kind": "extension", "name": "vector", "database": "shop"}""";
    private static final String BOTH = "\"plpgsql\", \"vector\"";
    private static final String ONE = "\"plpgsql\"";
    private static final String LACK = "The library vector is not installed, but the extension vector in the database"
            + " shop needs it";

    private final FakeWorld world = new FakeWorld();

    @BeforeEach
    void bLacksIt() {
        world.config.put("synchronous_mode", "off");
        world.allAnswer();
        has("a", BOTH, USE);
        has("b", ONE, ""); // it has not read that database yet
        has("c", BOTH, USE);
    }

    private void has(String member, String installed, String uses) {
        world.replies.put(member + "/doctor", new MemberApi.Reply(200, """
                {"facts": {"program": "0.4.0", "installation": {"libraries":
                  {"major": 17, "installed": [%s], "uses": [%s]}}}}""".formatted(installed, uses)));
    }

    private String run(int code, String... arguments) {
        int before = world.out().length();
        assertEquals(code, world.run("", arguments), world.out() + world.err());
        return world.out().substring(before).replaceAll("\\s+", " ");
    }

    @Test
    void doctorAndExplainNameItUntilItIsInstalled() {
        assertTrue(run(2, "doctor").contains("CRITICAL library-missing b " + LACK), world.out());
        assertTrue(run(1, "explain").contains("b: " + LACK), world.out());
        assertFalse(world.out().contains(" works."), world.out());
        has("b", BOTH, "");
        assertTrue(run(0, "doctor").contains("no findings"), world.out());
        assertTrue(run(0, "explain").contains(" works."), world.out());
    }

    @Test
    void thePlanOfASwitchoverNamesIt() {
        assertTrue(run(0, "switchover", "--candidate", "b", "--plan").contains("Warning: b: " + LACK), world.out());
    }

    @Test
    void thePlanOfAFailoverNamesItWithoutAPrimary() {
        world.leader = Optional.empty();
        world.replies.put("a", new MemberApi.Reply(503, ""));
        assertTrue(run(0, "failover", "--candidate", "b", "--plan").contains("Warning: b: " + LACK), world.out());
    }

    @Test
    void aSuccessorOfAnOlderVersionIsUnknown() {
        world.replies.put("b/doctor", new MemberApi.Reply(200, "{\"facts\": {\"program\": \"0.4.0\"}}"));
        assertTrue(run(0, "switchover", "--candidate", "b", "--plan")
                .contains("It is unknown whether b has every library"), world.out());
    }

    @Test
    void aLibraryThatARolePreloadsIsCriticalUnlessNoMemberHasIt() {
        String login = """
                {"library": "vector", "kind": "login setting", "name": "session_preload_libraries of the role app",
                 "database": ""}""";
        has("a", BOTH, login);
        has("c", BOTH, login);
        assertTrue(run(0, "switchover", "--candidate", "b", "--plan").contains("Warning: b: The library vector is not"
                + " installed, but the login setting session_preload_libraries of the role app needs it: such logins"
                + " fail on this member."), world.out());
        assertFalse(run(2, "doctor").contains("No database is known to use"), world.out());
        has("b", BOTH, login);
        assertTrue(run(0, "doctor").contains("no findings"), world.out());
        has("a", BOTH, login.replace("vector", "typo"));
        assertTrue(run(1, "doctor").contains("WARNING library-missing a, b, c"), world.out());
    }

    @Test
    void anUnusedLibraryIsAHintAndALeftoverFunctionAWarning() {
        has("a", BOTH, "");
        has("c", BOTH, "");
        assertTrue(run(0, "doctor").contains("HINT library-missing b The leader has libraries that are not installed"
                + " here: vector."), world.out());
        has("b", BOTH, USE.replace("extension", "function").replace("vector", "plpython2"));
        assertTrue(run(1, "doctor").contains("WARNING library-missing a, b, c"), world.out());
    }
}
