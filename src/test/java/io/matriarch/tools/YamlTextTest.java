package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.contract.HardTexts;
import io.matriarch.rest.JsonText;
import io.matriarch.tools.cli.ConfigEdits;
import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.RunningServer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code edit-config} shows is what comes back when nobody changes it. */
class YamlTextTest {

    @Test
    void textsComeBackFromTheEditor() {
        Map<String, Object> texts = new TreeMap<>();
        Stream.of(HardTexts.LINES, HardTexts.OF_SEVERAL_LINES, List.of("word ".repeat(90), "a  b\n".repeat(80), "it's  \n ".repeat(50))).flatMap(List::stream)
                .forEach(text -> texts.put("t" + texts.size(), text));
        assertEquals(texts, YamlText.parse(YamlText.block(texts)));
        assertEquals(texts, YamlText.parse(YamlText.flow(texts)));
    }

    @Test
    void settingsOfARunningServerAreReadAsTheyAre() throws Exception {
        Map<String, String> texts = new TreeMap<>();
        Stream.of(HardTexts.LINES, HardTexts.OF_SEVERAL_LINES).flatMap(List::stream).forEach(text -> texts.put("t" + texts.size(), text));
        assertEquals(texts, RunningServer.parse(JsonText.write(Map.of("user", "u", "bindir", "/b", "settings", texts))).settings());
    }

    @ParameterizedTest
    @CsvSource({"0640, 0640", "12:30, 12:30", "1.10, 1.10", "no, no", "on, true", "7, 7", "1_000, 1000", "0.9, 0.9", "1e3, 1e3", "08, 08",
        "2024-01-01, 2024-01-01"})
    void whatIsTypedForPostgresqlStaysSo(String typed, String stored) {
        String document = "{postgresql={parameters={a.b=" + stored + "}, recovery_conf={a.b=" + stored + "}}}";
        assertEquals(document, YamlText.parse("postgresql:\n  parameters:\n    a.b: " + typed + "\n  recovery_conf: {a.b: " + typed + "}\n").toString());
        assertEquals("{postgresql={parameters={a.b=" + stored + "}}}", ConfigEdits.set(Map.of(), "postgresql.parameters.a.b=" + typed).toString());
        assertEquals("{ttl=31}", YamlText.parse("ttl: 0x1F").toString());
    }
}
