package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.cli.MemberApi;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CollationPlanTest {

    private static String plan(String locale, String versionOfB) {
        FakeWorld world = new FakeWorld();
        world.allAnswer();
        Map.of("a", "2.36", "b", versionOfB, "c", "2.36").forEach((member, version) ->
                world.replies.put(member + "/doctor", new MemberApi.Reply(200, """
                        {"facts": {"server": {"running": %s, "collations": {"c": "%s"},
                         "databases": [{"name": "shop", "provider": "c", "locale": "%s"}]}}}
                        """.formatted(!version.isEmpty(), version, locale))));
        assertEquals(0, world.run("", "switchover", "--plan", "--candidate", "b"), world::err);
        return world.out();
    }

    @Test
    void thePlanWarnsOfAnotherCollationVersion() {
        String plan = plan("en_US.utf8", "2.41");
        assertTrue(plan.contains("Warning: b has the collation version 2.41 of glibc, and a has 2.36."), plan);
        assertFalse(plan.contains("COLLATE"), plan);
        assertTrue(plan("C.UTF-8", "2.41").contains("COLLATE"));
    }

    @Test
    void equalVersionsNeedNoRemarkButUnknownOnesDo() {
        assertFalse(plan("en_US.utf8", "2.36").contains("collation"));
        assertTrue(plan("en_US.utf8", "").contains("It is unknown whether b has the collation versions of a"));
    }
}
