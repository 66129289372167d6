package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.contract.HardTexts;
import io.matriarch.rest.JsonText;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user types for PostgreSQL or a command of his is what they get, whatever YAML takes it for. */
class TypedTextsTest {

    @TempDir
    private Path directory;

    private PostgresqlConfig postgresql(String parameters) throws Exception {
        return Configs.load(directory, Configs.SMALLEST.replace("  data_dir: /data/pg\n", "  data_dir: /data/pg\n  parameters:\n" + parameters))
            .config().postgresql();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"0640, 0640, 0640", "0x1F, 0x1F, 0x1F", "1_000, 1000, 1000", "12:30, 12:30, 12:30", "1.10, 1.10, 1.10", "1e3, 1e3, 1e3", "5, 5, 5",
        "0.9, 0.9, 0.9", "12345678901234567890, 12345678901234567890, 12345678901234567890", "2024-01-01, 2024-01-01, 2024-01-01",
        "on, on, true", "true, on, true", "False, off, false", "yes, yes, yes", "NO, NO, NO"})
    void plainValues(String typed, String inTheFile, String inTheStore) throws Exception {
        assertEquals(inTheFile, postgresql("    x.y: " + typed + "\n").parameters().get("x.y"));
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST + "bootstrap:\n  dcs: {postgresql: {parameters: {x.y: " + typed
            + "}}, ttl: 0x1F}\n  method: m\n  m: {command: c, recovery_conf: {x.y: " + typed + "}, a: " + typed + "}\n");
        BootstrapConfig bootstrap = loaded.config().bootstrap();
        assertEquals("{postgresql={parameters={x.y=" + inTheStore + "}}, ttl=31}", bootstrap.dcs().toString());
        assertEquals(Optional.of(Map.of("x.y", inTheFile)), bootstrap.custom().orElseThrow().recoveryConf());
        boolean flag = List.of("true", "false").contains(inTheStore);
        assertEquals("--a=" + (flag ? inTheStore.equals("true") ? "True" : "False" : inTheFile),
            bootstrap.custom().orElseThrow().bootstrapArguments("s", "/d").get(2));
    }

    @Test
    void quotedTexts() throws Exception {
        Map<String, String> texts = new LinkedHashMap<>();
        Stream.concat(HardTexts.LINES.stream(), HardTexts.OF_SEVERAL_LINES.stream()).forEach(text -> texts.put("t" + texts.size(), text));
        StringBuilder yaml = new StringBuilder();
        texts.forEach((name, text) -> yaml.append("    ").append(name).append(": ").append(JsonText.write(text).replace("\177", "\\u007f")).append('\n'));
        assertEquals(texts, postgresql(yaml.toString()).parameters());
    }

    @Test
    void aTextOfSeveralLinesKeepsThem() throws Exception {
        assertEquals("set -e\ncp %p /a\n", postgresql("    archive_command: |\n      set -e\n      cp %p /a\n").parameters().get("archive_command"));
        assertEquals("set -e\ncp %p /a", postgresql("    archive_command: |-\r\n      set -e\r\n      cp %p /a\r\n").parameters().get("archive_command"));
    }

    @Test
    void aCharacterThatYamlDoesNotTakeIsNamed() throws Exception {
        assertEquals(List.of("m.yml: not valid YAML at line 2: the character U+0007 must be written as \"\\u0007\", in double quotes"),
            Configs.problems(directory, "scope: a\nname: x\u0007\n", Map.of()));
    }

    /** Passed on by the password file of libpq, which has a line for each. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PATRONI_REPLICATION_PASSWORD    | replication.password: '***' is not valid; allowed: a single-line string, because
        PATRONI_SUPERUSER_USERNAME      | superuser.username: 'x ' is not valid; allowed: a single-line string, because
        PATRONI_REPLICATION_SSLPASSWORD | replication.sslpassword: '***' is not valid; allowed: a single-line string without trailing whitespace, because
        """)
    void aLoginWithALineEndIsRefused(String variable, String problem) throws Exception {
        assertEquals(List.of("environment " + variable + ": postgresql.authentication." + problem
            + " libpq's files cannot hold other values (a newline can come from a YAML block or a secret file)"),
            Configs.problems(directory, Configs.SMALLEST, Map.of(variable, "x\n")));
    }
}
