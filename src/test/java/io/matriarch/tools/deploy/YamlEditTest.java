package io.matriarch.tools.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.YamlText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class YamlEditTest {

    private static final String FILE = """
            # 🐘 comment
            raft:
              partner_addrs:
                - a:1
                - b:1
              # kept
              cafile: /ca  # kept too
            login: {username: u, password: 'it''s'}
            """;

    @Test
    void changesOnlyTheValue() {
        YamlEdit file = new YamlEdit(FILE);
        assertEquals(FILE.replace("/ca ", "\"/other\" "), file.set("raft.cafile", "/other").text());
        assertEquals(FILE.replace("    - a:1\n    - b:1\n", "    - c:1\n"), file.set("raft.partner_addrs", List.of("c:1")).text());
        assertEquals(FILE.replace("\n    - a:1\n    - b:1\n", " []\n"), file.set("raft.partner_addrs", List.of()).text());
    }

    @Test
    void addsAndRemovesKeysInBothStyles() {
        for (String key : List.of("raft.role", "login.next_password", "name")) {
            for (String value : List.of("007", "on", "a: \"b\" # \\c")) {
                YamlEdit added = new YamlEdit(FILE).set(key, value);
                assertEquals(Optional.of(value), added.get(key));
                assertEquals(FILE, added.remove(key).text());
            }
        }
        assertEquals(Map.of("username", "u"), ((Map<?, ?>) YamlText.parse(new YamlEdit(FILE).remove("login.password").text())).get("login"));
    }

    @Test
    void refusesAliasesWithoutQuotingTheFile() {
        YamlEdit file = new YamlEdit("a: {password: &p Hunter2}\nb: {password: *p}\n");
        for (String key : List.of("a.password", "b.password", "c.password")) {
            assertFalse(assertThrows(CtlError.class, () -> file.set(key, "new")).getMessage().contains("Hunter2"));
        }
    }
}
