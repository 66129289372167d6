package io.matriarch.tools.diagnose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.cli.MemberApi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state of the data volume in the status document is enough for a critical finding, whatever the examination returns. */
class ExplainVolumeTest {

    private final FakeWorld world = new FakeWorld();

    @ParameterizedTest
    @CsvSource({"explain, full, The data volume is full, 1", "explain, hanging, The data volume hangs, 1",
        "doctor, full, The data volume is full, 2", "doctor, hanging, The data volume hangs, 2"})
    void aVolumeThatTakesNoWritesIsCritical(String command, String state, String finding, int exitCode) {
        answer("a", "\"role\": \"primary\", \"xlog\": {\"location\": 50331744}", state);
        for (String replica : new String[] {"b", "c"}) {
            answer(replica, "\"role\": \"replica\", \"replication_state\": \"streaming\", \"xlog\": {\"received_location\": 50331744,"
                    + " \"replayed_location\": 50331744}", "writable");
        }
        int actual = world.run("", command);
        assertTrue(world.out().contains(finding), world.out());
        assertFalse(world.out().contains("works"), world.out());
        assertEquals(exitCode, actual, world.out());
    }

    private void answer(String member, String fields, String volume) {
        world.replies.put(member, new MemberApi.Reply(200, "{\"state\": \"running\", \"timeline\": 1, " + fields
                + ", \"matriarch\": {\"leader_lease\": 2.5, \"data_volume\": \"" + volume + "\"}}"));
        world.replies.put(member + "/doctor", new MemberApi.Reply(200, "{\"facts\": {\"program\": \"0.1.0\"}}"));
    }
}
