package io.matriarch.tools.deploy.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
    void changesOneUseOfAnAnchor() {
        YamlEdit file = new YamlEdit("a: &a # kept\n  password: &p 007\nb: {password: *p}\nc: *a\nd:\n  <<: *a\n");
        List<String> keys = List.of("a.password", "b.password", "c.password", "d.password");
        for (String changed : keys) {
            for (String key : keys) {
                assertEquals(Optional.of(key.equals(changed) ? "new" : "007"), file.set(changed, "new").get(key));
                assertEquals(key.equals(changed), file.remove(changed).get(key).isEmpty());
            }
            assertTrue(file.set(changed, "new").text().contains("# kept"));
        }
    }

    @Test
    void editsEveryShapeOfASection() {
        for (String section : List.of("", "a:\n", "a: {}\n", "a:\n     b:\n", "a:\n b: >-\n  x\n\n",
                "a:\r\n  b: 1\r\n  b: 2\r\n")) {
            YamlEdit file = new YamlEdit("---\n" + section + "z: 1").set("a.b", "new");
            assertEquals(Map.of("a", Map.of("b", "new"), "z", 1), YamlText.parse(file.text()));
            assertEquals(Map.of("z", 1), YamlText.parse(file.remove("a.b").text()));
        }
    }

    @Test
    void refusesWithoutQuotingTheFile() {
        CtlError refusal = assertThrows(CtlError.class, () -> new YamlEdit("password: *Hunter2\n"));
        assertFalse(refusal.getMessage().contains("Hunter2"));
    }
}
