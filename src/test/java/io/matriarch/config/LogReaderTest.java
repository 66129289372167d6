package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.LogForm.JsonMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The section {@code log}: what is taken, what is refused and what is warned of. */
class LogReaderTest {

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        type: xml                         | log.type: 'xml' is not valid; allowed: one of plain, json
        traceback_level: info             | log.traceback_level: 'info' is not valid; allowed: one of error, debug
        format: 'hello'                   | log.format: 'hello' is not valid; allowed: a string with fields such as %(asctime)s
        format: '%(asctme)s'              | log.format: '%(asctme)s' is not valid; allowed: a string with fields such as %(asctime)s
        format: '%(message)s 50%'         | log.format: '%(message)s 50%' is not valid; allowed: a string with fields such as %(asctime)s
        format: '%(message)d'             | log.format: '%(message)d' is not valid; allowed: a string with fields such as %(asctime)s
        format: '%(levelno).3d'           | log.format: '%(levelno).3d' is not valid; allowed: a string with fields such as %(asctime)s
        max_queue_size: many              | log.max_queue_size: 'many' is not valid; allowed: a whole number
        file_size: 25MB                   | log.file_size: '25MB' is not valid; allowed: a whole number
        mode: 640                         | log.mode: '640' is not valid; allowed: permissions of the file from 0 to 0777, with the leading 0
        mode: rw                          | log.mode: 'rw' is not valid; allowed: permissions of the file from 0 to 0777, with the leading 0
        static_fields: [a]                | log.static_fields: '[a]' is not valid; allowed: a mapping (keys with values)
        loggers: {patroni: loud}          | log.loggers.patroni: 'loud' is not valid; allowed: one of debug, info
        dir: /dev/null                    | log.dir: '/dev/null' is not valid; allowed: a directory for patroni.log; this path is not a directory
        """)
    void wrongValueIsNamedWithItsKey(String written, String problem) throws Exception {
        List<String> problems = Configs.problems(directory, Configs.SMALLEST + "log:\n  " + written + "\n", Map.of());
        assertEquals(1, problems.size(), problems.toString());
        assertTrue(problems.get(0).startsWith("m.yml:17: " + problem), problems.get(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        file_num: 10080       | 10080
        file_num: 99999999999 | 2147483647
        file_num: -1          | 0
        file_size: 0          | 0
        file_size: -1         | 0
        """)
    void anyNumberOrSizeOfFilesIsAccepted(String written, int kept) throws Exception {
        assertEquals(kept, log("{dir: /none, " + written + "}", Map.of()).file().orElseThrow().kept());
    }

    @Test
    void anUnlimitedOrHugeQueueIsBoundedWithAWarning() throws Exception {
        for (String size : List.of("0", "-1", "5000000000")) {
            String section = "{max_queue_size: " + size + "}";
            assertEquals(Optional.of(1_000_000), log(section, Map.of()).queue());
            assertEquals(List.of("m.yml:16: log.max_queue_size: the queue holds at most 1000000 records"),
                Configs.warnings(directory, Configs.SMALLEST + "log: " + section + "\n"));
        }
    }

    @Test
    void aLoggerMayHaveANumericLevelOrNone() throws Exception {
        assertEquals(Map.of("a", "DEBUG", "b", "WARNING", "c", "CRITICAL"),
            log("{loggers: {a: 10, b: 25, c: 100, d: NOTSET, e: 0}}", Map.of()).loggers());
    }

    @Test
    void whatPatroniLeavesOutIsLeftOutWithAWarning() throws Exception {
        assertEquals(List.of(new JsonMember(LogField.MESSAGE, "message")), json("{type: json, format: [message, nonsense, {levelname: [a]}]}").members());
        assertEquals(List.of("m.yml:16: log.format: 'nonsense' is ignored; allowed: a field, or {field: name}; fields: " + LogField.words(),
            "m.yml:16: log.format: 'levelname' is ignored; allowed: a field, or {field: name}; fields: " + LogField.words()),
            Configs.warnings(directory, Configs.SMALLEST + "log: {type: json, format: [message, nonsense, {levelname: [a]}]}\n"));
        assertEquals(List.of("asctime", "levelname", "message"), names(json("{type: json, format: [nonsense]}")));
        assertEquals(LogReader.LINE, ((LogForm.Plain) log("{format: [message]}", Map.of()).form()).line());
        assertEquals(List.of("m.yml:16: log.dateformat: %Q is not a known directive and is written literally; known: " + StrftimeText.known()),
            Configs.warnings(directory, Configs.SMALLEST + "log: {dateformat: '%F %Q'}\n"));
    }

    @Test
    void environmentSaysEverything() throws Exception {
        LogConfig log = log("{type: json}", Map.ofEntries(Map.entry("PATRONI_LOG_FORMAT", "[asctime, {levelname: level}, message]"),
            Map.entry("PATRONI_LOG_STATIC_FIELDS", "{app: db, rack: 7}"), Map.entry("PATRONI_LOG_LOGGERS", "patroni.ha: debug"),
            Map.entry("PATRONI_LOG_DIR", directory.toString()), Map.entry("PATRONI_LOG_MODE", "0640"), Map.entry("PATRONI_LOG_FILE_NUM", "2"),
            Map.entry("PATRONI_LOG_FILE_SIZE", "1000"), Map.entry("PATRONI_LOG_MAX_QUEUE_SIZE", "50"), Map.entry("PATRONI_LOG_TRACEBACK_LEVEL", "DEBUG"),
            Map.entry("PATRONI_LOG_DEDUPLICATE_HEARTBEAT_LOGS", "true"), Map.entry("PATRONI_LOGLEVEL", "WARNING"), Map.entry("PATRONI_LOG_DATEFMT", "%H")));
        assertEquals(new LogConfig("WARNING", true, new LogForm.Json(List.of(new JsonMember(LogField.ASCTIME, "asctime"),
            new JsonMember(LogField.LEVEL_NAME, "level"), new JsonMember(LogField.MESSAGE, "message")), Map.of("app", "db", "rack", 7)), new StrftimeText("%H"),
            Optional.of(new LogFile(directory, 2, 1000, Optional.of(0640))), Optional.of(50), Map.of("patroni.ha", "DEBUG"), true), log);
        assertEquals("ERROR", log("{}", Map.of("PATRONI_LOGLEVEL", "INFO", "PATRONI_LOG_LEVEL", "ERROR")).level());
        assertEquals(List.of("message", "name"), names((LogForm.Json) log("{type: json}", Map.of("PATRONI_LOG_FORMAT", "message, name")).form()));
    }

    @Test
    void oldNamesOfVariablesNeedNoOther() throws Exception {
        LogConfig log = Configs.load(directory, Configs.SMALLEST, Map.of("PATRONI_LOGLEVEL", "DEBUG", "PATRONI_LOGFORMAT", "%(message)s"))
            .config().log();
        assertEquals("DEBUG", log.level());
        assertEquals(new LogForm.Plain(LineFormat.parse("%(message)s").orElseThrow()), log.form());
    }

    @Test
    void aFileHasAQueueAndStandardErrorOnlyWhenAsked() throws Exception {
        assertEquals(Optional.of(1000), log("{dir: " + Files.createDirectory(directory.resolve("log")) + "}", Map.of()).queue());
        assertEquals(Optional.empty(), log("{level: debug}", Map.of()).queue());
        assertEquals(Optional.of(0644), log("{dir: /none, mode: 0644}", Map.of()).file().orElseThrow().mode());
    }

    private LogForm.Json json(String log) throws Exception {
        return (LogForm.Json) log(log, Map.of()).form();
    }

    private static List<String> names(LogForm.Json json) {
        return json.members().stream().map(JsonMember::name).toList();
    }

    private LogConfig log(String log, Map<String, String> environment) throws Exception {
        return Configs.load(directory, Configs.SMALLEST + "log: " + log + "\n", environment).config().log();
    }
}
