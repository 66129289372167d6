package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.harness.HangingFile;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class AgentSettingsTest {

    private static final String YAML = """
        scope: main
        name: node1
        namespace: /service
        restapi: {listen: '127.0.0.1:8008'}
        postgresql:
          listen: 127.0.0.1:5432
          data_dir: /data/pg
          authentication: {superuser: {username: postgres}, replication: {username: replicator}}
        raft: {self_addr: '127.0.0.1:2380', data_dir: /data/raft}
        tags: {nofailover: false}
        """;

    @TempDir
    private Path directory;

    @Test
    void aReloadMakesNoOtherMemberOfARunningOne() throws Exception {
        Path file = Files.writeString(directory.resolve("a.yml"), YAML);
        AtomicReference<AgentConfig> reloaded = new AtomicReference<>();
        AgentSettings settings = new AgentSettings(ConfigLoader.load(Optional.of(file), Map.of()).config(), Optional.of(file), Map.of(),
                reloaded::set, new SystemdNotices(Map.of()));
        Files.writeString(file, YAML.replace("main", "other").replace("node1", "node2").replace("/service", "/db").replace("false", "true"));
        List<String> warnings = warningsOf(AgentSettings.class, () -> reload(settings));
        assertEquals("node1", settings.settings(Map.of()).me().value());
        assertEquals(List.of("main", "node1", "/service"), List.of(reloaded.get().scope(), reloaded.get().name(), reloaded.get().namespace()));
        assertEquals(true, settings.settings(Map.of()).nofailover(), "the rest is taken");
        assertEquals(List.of("scope: other takes effect at the next start of the agent; until then it is main",
                "name: node2 takes effect at the next start of the agent; until then it is node1",
                "namespace: /db takes effect at the next start of the agent; until then it is /service"), warnings);
    }

    @Test
    void aReloadSaysThatItRenewsNoSystemdCredential() throws Exception {
        Path credentials = Files.createDirectory(directory.resolve("credentials"));
        Files.writeString(credentials.resolve("su"), "secret");
        Map<String, String> environment = Map.of("CREDENTIALS_DIRECTORY", credentials.toString());
        Path plain = Files.writeString(directory.resolve("plain"), "secret");
        for (String secret : List.of("$CREDENTIALS_DIRECTORY/su", credentials + "/su", plain.toString())) {
            Path file = Files.writeString(directory.resolve("a.yml"),
                    YAML.replace("username: postgres", "username: postgres, password_file: " + secret));
            AgentSettings settings = new AgentSettings(ConfigLoader.load(Optional.of(file), environment).config(),
                    Optional.of(file), environment, config -> { }, new SystemdNotices(Map.of()));
            String said = String.join("\n", linesOf(LivingConfig.class, Level.INFO, () -> reload(settings)));
            assertEquals(secret.endsWith("/su"), said.contains(
                    "postgresql.authentication.superuser.password_file: a reload does not renew a systemd credential"),
                    said);
        }
    }

    @Test
    void untilTheStoreIsReadOnlyTheLeaseKeysOfTheLastRunCount() throws Exception {
        Path file = Files.writeString(directory.resolve("a.yml"), YAML);
        AgentSettings settings = new AgentSettings(ConfigLoader.load(Optional.of(file), Map.of()).config(),
                Optional.of(file), Map.of(), config -> { }, new SystemdNotices(Map.of()));
        settings.beginWith(Map.of("leader_lease", 8, "synchronous_mode", true));
        assertEquals(8_000, settings.settings(Map.of()).leaderLease().toMillis());
        assertFalse(settings.settings(Map.of()).sync().isOn());
        assertEquals(2_500, settings.settings(Map.of("ttl", 30)).leaderLease().toMillis());
    }

    @Test
    void aReloadThatHungDoesNotUndoALaterOne() throws Exception {
        Path file = Files.writeString(directory.resolve("a.yml"), YAML);
        AgentSettings settings = new AgentSettings(ConfigLoader.load(Optional.of(file), Map.of()).config(),
                Optional.of(file), Map.of(), config -> { }, new SystemdNotices(Map.of()));
        HangingFile.at(file);
        Semaphore late = new Semaphore(0);
        settings.read(late::release);
        try (Writer pipe = Files.newBufferedWriter(file)) {
            assertFalse(settings.settings(Map.of()).nofailover());
            Files.delete(file);
            Files.writeString(file, YAML.replace("false", "true"));
            reload(settings);
            pipe.write(YAML);
        }
        late.acquire();
        settings.reload();
        assertTrue(settings.settings(Map.of()).nofailover());
    }

    @Test
    void aReloadReadsAChangedPasswordFileAndDoesNotWaitForAPipe() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "old");
        Optional<Path> file = Optional.of(Files.writeString(directory.resolve("a.yml"),
                YAML.replace("username: postgres", "username: postgres, password_file: " + secret)));
        AtomicReference<String> password = new AtomicReference<>();
        AgentSettings settings = new AgentSettings(ConfigLoader.load(file, Map.of()).config(), file, Map.of(),
                read -> password.set(read.postgresql().authentication().superuser().password().orElseThrow().reveal()),
                new SystemdNotices(Map.of()));
        Files.writeString(secret, "new\n");
        reload(settings);
        assertEquals("new", password.get());

        HangingFile.at(secret);
        List<String> log = assertTimeoutPreemptively(Duration.ofSeconds(30),
                () -> warningsOf(LivingConfig.class, () -> reload(settings)));
        assertTrue(log.get(0).contains("password_file: " + secret + " is not a regular file"), log::toString);
        assertEquals("new", password.get());

        Files.delete(secret);
        Files.writeString(secret, "repaired");
        reload(settings);
        assertEquals("repaired", password.get());
    }

    @Test
    void hangingReloadsAreLimited() {
        ReloadThreads threads = new ReloadThreads(Duration.ofMillis(1));
        Semaphore file = new Semaphore(0);
        for (int i = 0; i < ReloadThreads.MOST; i++) {
            threads.run(file::acquireUninterruptibly);
        }
        List<String> log = warningsOf(ReloadThreads.class, () -> threads.run(file::acquireUninterruptibly));
        file.release(ReloadThreads.MOST);
        assertTrue(log.get(0).contains("8 earlier reloads still wait"), log::toString);
    }

    @Test
    void aReloadNamesWhatIsOdd() throws Exception {
        Path file = Files.writeString(directory.resolve("a.yml"), YAML);
        AgentSettings settings = new AgentSettings(ConfigLoader.load(Optional.of(file), Map.of()).config(), Optional.of(file), Map.of(),
                config -> { }, new SystemdNotices(Map.of()));
        Files.writeString(file, YAML + "watchdgo: {mode: required}\n");
        assertEquals(List.of(file + ":11: unknown key watchdgo, did you mean watchdog?"),
                warningsOf(LivingConfig.class, () -> reload(settings)));
        Files.writeString(file, YAML.replace("scope", "Scope"));
        assertEquals(List.of("The configuration was not reloaded, the former one stays in effect: " + file
                + ": scope: missing; required: the name of the PostgreSQL cluster, without a slash\n" + file
                + ":1: unknown key Scope, did you mean scope?"), warningsOf(LivingConfig.class, () -> reload(settings)));
    }

    private static void reload(AgentSettings settings) {
        Semaphore read = new Semaphore(0);
        settings.read(read::release);
        read.acquireUninterruptibly();
        settings.reload();
    }

    private static List<String> warningsOf(Class<?> source, Runnable action) {
        return linesOf(source, Level.WARN, action);
    }

    private static List<String> linesOf(Class<?> source, Level least, Runnable action) {
        Logger log = (Logger) LoggerFactory.getLogger(source);
        ListAppender<ILoggingEvent> seen = new ListAppender<>();
        seen.start();
        log.addAppender(seen);
        Level before = log.getLevel();
        log.setLevel(least);
        try {
            action.run();
        } finally {
            log.setLevel(before);
            log.detachAppender(seen);
        }
        return seen.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
