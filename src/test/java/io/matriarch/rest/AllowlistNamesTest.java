package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.TestName;
import java.util.List;
import org.junit.jupiter.api.Test;

class AllowlistNamesTest {

    @Test
    void aReloadRevokesANameThatNoLongerResolves() throws Exception {
        assertEquals(AccessRules.networks(List.of("127.0.0.2")),
                AccessRules.networks(List.of(new TestName("127.0.0.1").host, "127.0.0.2")));
    }
}
