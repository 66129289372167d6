package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.TestName;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceAddressTest {

    private static final String FIRST = "127.0.0.1";
    private static final String SECOND = "127.0.0.2";

    private static String streamsFrom(TestName name, String address) {
        return SourceAddress.followed(Map.of("host", name.host, "hostaddr", address), true).orElseThrow();
    }

    @Test
    void aStreamFromAnAddressThatTheNameHasLeftIsReported() throws Exception {
        TestName name = new TestName(FIRST);
        assertEquals(name.host + ":5432", streamsFrom(name, FIRST));
        name.moveTo(SECOND, FIRST);
        assertEquals(name.host + ":5432", streamsFrom(name, FIRST));
        name.moveTo(SECOND);
        assertEquals(FIRST + ":5432", streamsFrom(name, FIRST));
    }

    @Test
    void answersThatRotateEndNoStreamOnceTheyRepeat() throws Exception {
        TestName name = new TestName(FIRST);
        name.moveTo(SECOND);
        for (int round = 0; round < 3; round++) {
            name.moveTo(FIRST);
            name.moveTo(SECOND);
            assertEquals(name.host + ":5432", streamsFrom(name, FIRST));
        }
    }

    @Test
    void theSameNameAtAnotherAddressIsAnotherServer() {
        Map<String, String> plain = Conninfo.parse("host=a port=1");
        Map<String, String> pinned = Conninfo.parse("host=a port=1 hostaddr=" + FIRST);
        assertTrue(SourceAddress.isSameServer(pinned, pinned));
        assertTrue(SourceAddress.isSameServer(plain, pinned));
        assertFalse(SourceAddress.isSameServer(pinned, Conninfo.parse("host=a port=1 hostaddr=" + SECOND)));
        assertFalse(SourceAddress.isSameServer(pinned, plain));
        assertFalse(SourceAddress.isSameServer(plain, Conninfo.parse("host=a port=2")));
    }
}
