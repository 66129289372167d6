package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.LogConfig;
import io.matriarch.loop.LogMarkers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.OpenCloseState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log as the section {@code log} asks for it: lines, files, levels, and what a reload changes. */
class AgentLogTest {

    private static final String AGENT = """
            {scope: main, name: n, restapi: {listen: '127.0.0.1:8008'}, raft: {self_addr: '127.0.0.1:2380', data_dir: /raft},
             postgresql: {listen: '127.0.0.1:5432', data_dir: /pg, authentication: {superuser: {username: a}, replication: {username: b}}},
             log: %s}
            """;

    @TempDir
    private Path directory;
    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("io.matriarch.loop.HaLoop");

    @Test
    void commandsLogTroubleAloneUnlessAVariableAsksForMore() {
        LoggerContext own = new LoggerContext();
        PatroniLog.install(own);
        PatroniLog.ofCommands(own, Map.of());
        assertEquals(Level.WARN, own.getLogger("io.matriarch").getEffectiveLevel());
        PatroniLog.ofCommands(own, Map.of("LOGLEVEL", "ERROR", "PATRONI_LOG_LEVEL", "debug"));
        assertEquals(Level.DEBUG, own.getLogger("io.matriarch").getEffectiveLevel());
        LoggingEvent event = new LoggingEvent("", own.getLogger("io.matriarch"), Level.WARN, "late", null, null);
        event.setInstant(LocalDateTime.of(2026, 11, 20, 6, 2, 26, 123_000_000).atZone(ZoneId.systemDefault()).toInstant());
        ConsoleAppender<ILoggingEvent> out = (ConsoleAppender<ILoggingEvent>) own.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("STDERR");
        assertEquals("2026-11-20 06:02:26,123 - WARNING - late\n", new String(out.getEncoder().encode(event), StandardCharsets.UTF_8));
    }

    @Test
    void aNameNeitherForgesALineNorSteersATerminal() throws Exception {
        LoggingEvent event = new LoggingEvent("", log, Level.WARN, "a\033\nERROR: b", new IOException("\033"), null);
        for (String line : List.of(PatroniLog.layout(context).doLayout(event), line("{level: INFO}", event))) {
            assertTrue(line.contains("a\\u001b\n  ERROR: b\njava.io.IOException: \\u001b\n\tat "), line);
        }
    }

    @Test
    void anExceptionDoesNotForgeALine() throws Exception {
        LoggingEvent event = event(new IOException("a\nERROR: b", new IOException("c\nERROR: d")));
        for (String line : List.of(PatroniLog.layout(context).doLayout(event), line("{level: INFO}", event))) {
            assertFalse(line.contains("\nERROR"), line);
            assertTrue(line.contains("\nCaused by: java.io.IOException: c\n  ERROR: d\n"), line);
        }
    }

    @Test
    void ratisCannotFloodTheLog() throws IOException {
        LoggerContext own = new LoggerContext();
        own.setMDCAdapter(new LogbackMDCAdapter());
        PatroniLog.install(own);
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        own.getLogger(Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
        own.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(written);
        own.getLogger("org.apache.ratis.server.RaftServer$Division").error("{}: Failed appendEntries* {}", "peer", "HEARTBEAT", new ServerNotReadyException("starting"));
        assertEquals(List.of(), written.list, "a heartbeat that reaches a starting peer is repeated");
        OpenCloseState raftLog = new OpenCloseState("SegmentedRaftLog");
        raftLog.open();
        raftLog.close();
        own.getLogger("org.apache.ratis.server.RaftServer$Division").error("Failed", new CompletionException(assertThrows(IllegalStateException.class, raftLog::assertOpen)));
        assertEquals(List.of(), written.list, "so is a request that reaches a stopping peer");
        for (int i = 0; i < 1000; i++) {
            own.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker").error("entry " + i, new IOException("No space left on device"));
        }
        assertTrue(written.list.size() < 20, written.list.size() + " messages");
        assertEquals("entry 0", written.list.get(0).getMessage());

        written.list.clear();
        own.getLogger("org.apache.ratis.server.RaftServer").error("another fault");
        for (int i = 0; i < 100; i++) {
            own.getLogger("io.matriarch.ha").error("our own");
        }
        assertEquals(101, written.list.size());
    }

    @Test
    void ratisIsLoggedAgainAfterAMinute() {
        long[] nanos = {0};
        RatisLogLimit limit = new RatisLogLimit(() -> nanos[0]);
        Logger ratis = context.getLogger("org.apache.ratis.server.RaftServer");
        ratis.setLevel(Level.ERROR);
        List<FilterReply> replies = new ArrayList<>();
        for (int second : new int[] {0, 1, 2, 59, 60}) {
            nanos[0] = second * 1_000_000_000L;
            replies.add(limit.decide(null, ratis, Level.ERROR, "fault", null, null));
        }
        assertEquals(List.of(FilterReply.NEUTRAL, FilterReply.NEUTRAL, FilterReply.NEUTRAL, FilterReply.DENY, FilterReply.NEUTRAL), replies);
    }

    @BeforeEach
    void asAtTheStartOfAnAgent() {
        PatroniLog.install(context);
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.start();
    }

    @AfterEach
    void closeFiles() {
        context.stop();
    }

    /** The right-hand side is what Python's logging writes. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', ignoreLeadingAndTrailingWhitespace = false, textBlock = """
            %(asctime)s %(levelname)-8s;%(levelname)8s: %(message)s|2026-09-07 06:02:26,123 WARNING ; WARNING: no action
            %(levelno)05d %(levelno)s %(msecs)03d|00030 30 123
            %(levelno)x 100%% %(message).4s|1e 100% no a
            %(name)s %(threadName)s %(processName)s|io.matriarch.loop.HaLoop run MainProcess
            """)
    void linesInPercentStyle(String format, String line) throws Exception {
        assertEquals(line + "\n", line("{format: '" + format + "'}", event(null)));
    }

    @Test
    void placesInTheProgram() throws Exception {
        LoggingEvent event = event(null);
        event.setCallerData(new StackTraceElement[] {new StackTraceElement("io.matriarch.loop.HaLoop", "tick", "HaLoop.java", 42)});
        assertEquals("io/matriarch/loop/HaLoop.java HaLoop.java HaLoop tick   42\n",
                line("{format: '%(pathname)s %(filename)s %(module)s %(funcName)s %(lineno)4d'}", event));
    }

    @Test
    void momentInAFormOfItsOwn() throws Exception {
        assertEquals("07.09.26 no action\n", line("{dateformat: '%d.%m.%y', format: '%(asctime)s %(message)s'}", event(null)));
    }

    @Test
    void jsonWithNamesAndConstants() throws Exception {
        assertEquals("{\"asctime\": \"2026-09-07 06:02:26,123\", \"level\": \"WARNING\", \"levelno\": 30, \"app\": \"caf\\u00e9\", \"rack\": 7}\n",
                line("{type: json, format: [asctime, {levelname: level}, levelno], static_fields: {app: café, rack: 7}}", event(null)));
        assertTrue(line("{type: json, format: '%(message)s'}", event(new IOException("gone")))
                .startsWith("{\"message\": \"no action\", \"exc_info\": \"java.io.IOException: gone\\n"));
    }

    @Test
    void stackTracesForThoseWhoReadThem() throws Exception {
        String always = line("{format: '%(levelname)s %(message)s'}", event(new IOException("gone")));
        assertTrue(always.startsWith("WARNING no action\njava.io.IOException: gone\n\tat "), always);
        String hidden = "{traceback_level: debug, format: '%(levelname)s %(message)s'}";
        assertEquals("WARNING no action, DETAIL: 'gone'\n", line(hidden, event(new IOException("gone"))));
        log.setLevel(Level.DEBUG);
        assertTrue(line(hidden, event(new IOException("gone"))).startsWith("DEBUG no action\njava.io.IOException: gone\n\tat "));
    }

    @Test
    void fullFilesAreMovedAwayAndTheOldestGoes() throws Exception {
        Path files = directory.resolve("made/for/it");
        AgentLog.apply(config("{format: '%(message)s', dir: " + files + ", file_num: 2, file_size: 20, mode: 0640}"), context);
        for (int i = 1; i <= 9; i++) {
            log.info("line number {}", i);
        }
        assertEquals(0, AgentLog.end(0, context));
        assertEquals(List.of("line number 9"), Files.readAllLines(files.resolve("patroni.log")));
        assertEquals(List.of("line number 7", "line number 8"), Files.readAllLines(files.resolve("patroni.log.1")));
        assertEquals(List.of("line number 5", "line number 6"), Files.readAllLines(files.resolve("patroni.log.2")));
        assertFalse(Files.exists(files.resolve("patroni.log.3")));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(files.resolve("patroni.log"))));
    }

    @Test
    void aRotationVisitsOnlyTheFilesThatExist() throws Exception {
        AgentLog.apply(config("{format: '%(message)s', dir: " + directory + ", file_num: 2000000000, file_size: 1}"),
                context);
        List.of("one", "two", "three").forEach(log::info);
        assertEquals(0, AgentLog.end(0, context));
        assertEquals(List.of("three"), Files.readAllLines(directory.resolve("patroni.log")));
        assertEquals(List.of("one"), Files.readAllLines(directory.resolve("patroni.log.2")));
    }

    @Test
    void reloadTakesTheNewSettingsAndKeepsTheOldOnesWhenTheyCannotBe() throws Exception {
        AgentLog.apply(config("{level: warning, loggers: {patroni.ha: debug}, format: 'a %(message)s', dir: " + directory + "}"), context);
        log.debug("one");
        context.getLogger("io.matriarch.rest.RestServer").info("not this");
        AgentLog.apply(config("{format: 'b %(message)s', dir: " + directory + "}"), context);
        log.debug("not this");
        log.info("two");
        Path file = Files.createFile(directory.resolve("file"));
        LogConfig impossible = config("{level: error, dir: " + file + "/below}");
        StartupException refused = assertThrows(StartupException.class, () -> AgentLog.apply(impossible, context));
        assertTrue(refused.getMessage().startsWith("log.dir: " + file + "/below cannot be written: "), refused.getMessage());
        log.info("three");
        AgentLog.apply(LogConfig.STANDARD, context);
        log.debug("not this");
        assertEquals(List.of("a one", "b two", "b three"), Files.readAllLines(directory.resolve("patroni.log")));
        assertEquals(Level.ERROR, context.getLogger("org.apache.ratis.server").getEffectiveLevel());
    }

    @Test
    void criticalLeavesOnlyWhatEndsTheProcess() throws Exception {
        AgentLog.apply(config("{level: critical, format: '%(message)s', dir: " + directory + "}"), context);
        log.error("not this");
        log.error(PatroniLevel.CRITICAL, "this");
        AgentLog.end(0, context);
        assertEquals(List.of("this"), Files.readAllLines(directory.resolve("patroni.log")));
    }

    @Test
    void heartbeatsThatSayNothingNewAreLeftOut() throws Exception {
        AgentLog.apply(config("{deduplicate_heartbeat_logs: true, format: '%(message)s', dir: " + directory + "}"), context);
        String leading = "no action. I am (a), the leader with the lock";
        for (String line : List.of(leading, leading, "Lock owner: None; I am a", "promoted self to leader", leading, "PAUSE: no action. I am (a)",
                leading)) {
            log.info(line.contains("no action") ? LogMarkers.HEARTBEAT : null, line);
        }
        AgentLog.end(0, context);
        assertEquals(List.of(leading, "Lock owner: None; I am a", "promoted self to leader", "PAUSE: no action. I am (a)", leading),
                Files.readAllLines(directory.resolve("patroni.log")));
    }

    @Test
    void aFullQueueLosesLinesAndSaysHowMany() throws Exception {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch disk = new CountDownLatch(1);
        List<String> written = new CopyOnWriteArrayList<>();
        CountDownLatch all = new CountDownLatch(5);
        LogQueue queue = queue(new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                writing.countDown();
                written.add(event.getFormattedMessage());
                all.countDown();
                awaitUninterrupted(disk);
            }
        });
        log.info("one");
        writing.await();
        List.of("two", "three", "lost", "lost").forEach(log::info);
        disk.countDown();
        while (queue.getNumberOfElementsInQueue() > 0) {
            Thread.onSpinWait();
        }
        log.info("four");
        all.await();
        assertEquals(List.of("one", "two", "three", "four", "QueueHandler has lost 2 log records"), written);
        assertEquals(0, AgentLog.end(0, context));
    }

    @Test
    void linesThatCannotBeWrittenAtTheEndAreAnExitCode() throws Exception {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch disk = new CountDownLatch(1);
        queue(new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                writing.countDown();
                awaitUninterrupted(disk);
            }
        });
        log.info("one");
        writing.await();
        log.info("two");
        assertEquals(5, AgentLog.end(0, context));
        disk.countDown();
    }

    private LogQueue queue(AppenderBase<ILoggingEvent> out) {
        out.start();
        LogQueue queue = new LogQueue(2, log);
        queue.setContext(context);
        queue.setName(PatroniLog.CONFIGURED);
        queue.addAppender(out);
        queue.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(queue);
        return queue;
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        while (latch.getCount() > 0) {
            Thread.onSpinWait();
        }
    }

    private String line(String log, ILoggingEvent event) throws Exception {
        return new EventLine(config(log), context).doLayout(event);
    }

    private LogConfig config(String log) throws Exception {
        Path file = Files.writeString(directory.resolve("agent.yml"), AGENT.formatted(log));
        return ConfigLoader.load(Optional.of(file), Map.of()).config().log();
    }

    private LoggingEvent event(Throwable thrown) {
        LoggingEvent event = new LoggingEvent(AgentLogTest.class.getName(), log, Level.WARN, "no {}", thrown, new Object[] {"action"});
        event.setInstant(LocalDateTime.of(2026, 9, 7, 6, 2, 26, 123_000_000).atZone(ZoneId.systemDefault()).toInstant());
        event.setThreadName("run");
        return event;
    }
}
