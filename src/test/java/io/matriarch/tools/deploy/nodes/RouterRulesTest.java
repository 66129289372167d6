package io.matriarch.tools.deploy.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RouterRulesTest {

    @Test
    void aNodeGetsAndLosesOnlyTheRulesThatEveryNodeHas() {
        RouterRules rules = new RouterRules(List.of(Set.of("a"), Set.of("b")));
        List<String> before = List.of("host all admin a md5", "host all report c md5", "host all bob a reject",
                "host all bob b reject", "host  shop all a md5 # shop", "host shop all b md5");
        List<String> after = List.of("host all admin a md5", "host all report c md5", "host all bob a reject",
                "host all bob c reject", "host all bob b reject", "host  shop all a md5 # shop", "host shop all c md5",
                "host shop all b md5");
        assertEquals(after, rules.with(before, Set.of("c")));
        assertEquals(after, rules.with(after, Set.of("c")));
        assertEquals(before, rules.without(after, Set.of("c")));
    }
}
