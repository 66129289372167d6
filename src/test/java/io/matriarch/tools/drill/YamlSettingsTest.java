package io.matriarch.tools.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class YamlSettingsTest {

    private static final String TEXT = """
            watchdog:
              mode: off
            raft:
              data_dir: /a/raft
              partner_addrs:
            postgresql:
              bin_dir: /ab
              pg_hba:
              - local
              parameters: {ssl: 'on', random_page_cost: 1.50}
            """;

    private final YamlSettings settings = YamlSettings.parse(TEXT);

    @Test
    void otherSettingsKeepTheirSpelling() {
        assertEquals(TEXT + "site: east\n", settings.add("site", "east").text());
    }

    @Test
    void valuesKeepTheirTypes() {
        YamlSettings typed = YamlSettings.parse("a: 0").change("a", List.of(1, "1", true, "on", "", Path.of("/p")))
                .add("b", Map.of("c", YamlSettings.parse("{d: off}")));
        assertEquals("a:\n- 1\n- '1'\n- true\n- 'on'\n- ''\n- /p\nb:\n  c: {d: off}\n", typed.text());
    }

    @Test
    void keysAndItemsAreChangedByPath() {
        settings.remove("watchdog").remove("postgresql.parameters").change("raft.partner_addrs", List.of("x"))
                .addItem("postgresql.pg_hba", "host").removeItem("postgresql.pg_hba", "local")
                .moveDirectory(Path.of("/a"), Path.of("/c")).addAll(YamlSettings.parse("site: east"));
        assertEquals("""
                raft:
                  data_dir: /c/raft
                  partner_addrs:
                  - x
                postgresql:
                  bin_dir: /ab
                  pg_hba:
                  - host
                site: east
                """, settings.text());
    }

    @Test
    void putAddsOrChanges() {
        assertEquals("a: null\nb: 2\n", YamlSettings.parse("a: 0").put("a", null).put("b", 2).text());
    }

    @Test
    void aSectionIsACopy() {
        assertEquals("required", settings.section("watchdog").change("mode", "required").get("mode"));
        assertEquals("off", settings.get("watchdog.mode"));
    }

    @Test
    void anOperationThatMissesFails() {
        assertFails("the configuration has no raft.ttl", () -> settings.change("raft.ttl", 1));
        assertFails("the configuration has no raft.ttl", () -> settings.remove("raft.ttl"));
        assertFails("the configuration has no raft.ttl", () -> settings.get("raft.ttl"));
        assertFails("the configuration has no rafts", () -> settings.add("rafts.ttl", 1));
        assertFails("the configuration already has watchdog.mode", () -> settings.add("watchdog.mode", "on"));
        assertFails("the configuration already has raft", () -> settings.addAll(YamlSettings.parse("raft: 1")));
        assertFails("watchdog.mode is not a section", () -> settings.add("watchdog.mode.x", 1));
        assertFails("watchdog is not a single value", () -> settings.get("watchdog"));
        assertFails("watchdog is not a list", () -> settings.addItem("watchdog", 1));
        assertFails("postgresql.pg_hba has no item host", () -> settings.removeItem("postgresql.pg_hba", "host"));
        assertFails("the configuration has no path in /b", () -> settings.moveDirectory(Path.of("/b"), Path.of("/c")));
        assertEquals(TEXT, settings.text());
    }

    private static void assertFails(String message, Executable operation) {
        assertEquals(message, assertThrows(DrillException.class, operation).getMessage());
    }
}
