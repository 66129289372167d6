package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.tools.cli.ConfigEdits;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.YamlText;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigEditsTest {

    private static final Map<String, Object> CONFIG = Map.of("ttl", 30, "loop_wait", 10,
            "postgresql", Map.of("use_pg_rewind", true, "parameters", Map.of("max_connections", 100)));

    @Test
    void aSettingIsReadAsYaml() {
        assertEquals(20, ConfigEdits.set(CONFIG, "ttl=20").get("ttl"));
        assertEquals(true, ConfigEdits.set(CONFIG, "failsafe_mode=true").get("failsafe_mode"));
        assertEquals(Map.of("host", "a"), ConfigEdits.set(CONFIG, "standby_cluster.host=a").get("standby_cluster"));
    }

    @Test
    void whatOnlyLooksLikeANumberStaysText() {
        assertEquals("2026-11-20", ConfigEdits.set(CONFIG, "a=2026-11-20").get("a"));
        assertEquals("1e3", ConfigEdits.set(CONFIG, "a=1e3").get("a"));
        assertEquals("a: 1e3\nb: '2026-11-20'\nc: '1.5'\n", YamlText.block(Map.of("a", "1e3", "b", "2026-11-20", "c", "1.5")));
        assertEquals(1.5e3, ConfigEdits.set(CONFIG, "a=1.5e+3").get("a"));
        assertEquals(0.5, ConfigEdits.set(CONFIG, "a=.5").get("a"));
        assertEquals(10, ConfigEdits.set(CONFIG, "a=10").get("a"));
    }

    @Test
    void aChangedKeyKeepsItsPlace() {
        Map<String, Object> ordered = new java.util.LinkedHashMap<>();
        ordered.put("ttl", 30);
        ordered.put("pause", true);
        assertEquals("{ttl=20, pause=true}", ConfigEdits.set(ordered, "ttl=20").toString());
    }

    @Test
    void textOfSeveralLinesIsQuoted() {
        assertEquals("m: 'one\n\n  two'\n", YamlText.block(Map.of("m", "one\ntwo")));
    }

    @Test
    void nullRemovesAndEmptyParentsGo() {
        assertEquals(Map.of("loop_wait", 10, "postgresql", CONFIG.get("postgresql")), ConfigEdits.set(CONFIG, "ttl=null"));
        Map<String, Object> with = ConfigEdits.set(CONFIG, "a.b.c=1");
        assertEquals(CONFIG, ConfigEdits.set(with, "a.b.c=null"));
    }

    @Test
    void serverParametersMayHaveDots() {
        assertEquals(Map.of("use_pg_rewind", true, "parameters", Map.of("max_connections", 100, "auto_explain.log_min_duration", 5)),
                ConfigEdits.set(CONFIG, "postgresql.parameters.auto_explain.log_min_duration=5").get("postgresql"));
    }

    @Test
    void withoutAnEqualsSign() {
        assertEquals("Invalid parameter setting ttl",
                assertThrows(CtlError.class, () -> ConfigEdits.set(CONFIG, "ttl")).getMessage());
    }

    @Test
    void aPatchMergesMapsAndRemovesNulls() {
        java.util.Map<String, Object> patch = new java.util.HashMap<>();
        patch.put("ttl", null);
        patch.put("postgresql", Map.of("parameters", Map.of("work_mem", "8MB")));
        assertEquals(Map.of("loop_wait", 10, "postgresql", Map.of("use_pg_rewind", true,
                "parameters", Map.of("max_connections", 100, "work_mem", "8MB"))), ConfigEdits.merge(CONFIG, patch));
    }

    /** As the REST API does it: what is no value is not stored. */
    @Test
    void aPatchAddsNoNulls() {
        Map<String, Object> parameters = new java.util.HashMap<>();
        parameters.put("work_mem", null);
        assertEquals(CONFIG, ConfigEdits.merge(CONFIG, Map.of("standby_cluster", parameters)));
        parameters.put("jit", "off");
        assertEquals(Map.of("parameters", Map.of("jit", "off")), ConfigEdits.merge(Map.of(), Map.of("parameters", parameters)));
    }

    @Test
    void aDifferenceHasContextAndEmptyNames() {
        String before = YamlText.block(CONFIG);
        String after = YamlText.block(ConfigEdits.set(CONFIG, "ttl=20"));
        assertEquals("""
                loop_wait: 10
                postgresql:
                  parameters:
                    max_connections: 100
                  use_pg_rewind: true
                ttl: 30
                """, before);
        assertEquals(List.of("--- ", "+++ ", "@@ -3,4 +3,4 @@", "   parameters:", "     max_connections: 100",
                "   use_pg_rewind: true", "-ttl: 30", "+ttl: 20"), UnifiedDiff.of(before, after));
    }

    @Test
    void distantChangesAreHunksOfTheirOwn() {
        String before = "a\n1\n2\n3\n4\n5\n6\n7\nb\n";
        assertEquals(List.of("--- ", "+++ ", "@@ -1,4 +1,3 @@", "-a", " 1", " 2", " 3", "@@ -7,3 +6,4 @@", " 6",
                " 7", " b", "+c"), UnifiedDiff.of(before, "1\n2\n3\n4\n5\n6\n7\nb\nc\n"));
        assertEquals(List.of(), UnifiedDiff.of(before, before));
        assertEquals("@@ -1,8 +1,8 @@", UnifiedDiff.of("a\n1\n2\n3\n4\n5\n6\nb\n", "A\n1\n2\n3\n4\n5\n6\nB\n").get(2), "six lines between");
    }
}
