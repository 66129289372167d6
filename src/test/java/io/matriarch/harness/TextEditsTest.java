package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TextEditsTest {

    @Test
    void anInsertedPortIsNotReplacedAgain() {
        Map<String, String> ports = Map.of("h:5432", "h:23801", "h:2380", "h:23795", "h:2379", "h:2380");
        assertEquals("h:23801 h:23795 h:2380", TextEdits.replace("h:5432 h:2380 h:2379", ports));
    }

    @Test
    void aPortIsNotFoundInALongerOne() {
        assertEquals("h:23801 h:1", TextEdits.replace("h:23801 h:2380", Map.of("h:2380", "h:1")));
    }

    @Test
    void theLongestKeyWinsAndValuesAreLiteral() {
        assertEquals("$1 \\x/c", TextEdits.replace("/a/b /a/c", Map.of("/a", "\\x", "/a/b", "$1")));
    }
}
