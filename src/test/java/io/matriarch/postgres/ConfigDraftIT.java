package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.Secret;
import io.matriarch.ha.Operation;
import io.matriarch.tools.ConfigDraft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A configuration made from a server that runs. */
class ConfigDraftIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    @Test
    void aRunningServerIsDescribed() throws Exception {
        TestMember.giveToPostgres(directory);
        try (TestMember a = TestMember.of("a", directory)) {
            assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", "true %p",
                    "work_mem", "7MB", "max_connections", 55)))));
            a.mustRun(new Operation.Bootstrap());
            Secret password = a.config.authentication().superuser().password().orElseThrow();
            String server = "host=127.0.0.1 user=boss port=" + a.config.listenPort();

            Path file = directory.resolve("drafted.yml");
            Files.writeString(file, ConfigDraft.ofThisHost().ofServer(Optional.of(server), Map.of("PGPASSWORD", password.reveal())));
            AgentConfig drafted = ConfigLoader.load(Optional.of(file), Map.of()).config();

            assertEquals("test", drafted.scope());
            assertEquals(a.config.dataDir(), drafted.postgresql().dataDir());
            assertEquals(a.config.listenPort(), drafted.postgresql().connectAddress().port());
            assertEquals(a.config.pgHba(), drafted.postgresql().pgHba());
            assertEquals("boss", drafted.postgresql().authentication().superuser().username());
            assertEquals(password, drafted.postgresql().authentication().superuser().password().orElseThrow());
            assertEquals("stream", drafted.postgresql().authentication().replication().username());
            assertEquals(Map.of("archive_command", "true %p"), drafted.postgresql().parameters());
            Map<?, ?> common = (Map<?, ?>) ((Map<?, ?>) drafted.bootstrap().dcs().get("postgresql")).get("parameters");
            assertEquals(List.of("7MB", 55, "on"), List.of(common.get("work_mem"), common.get("max_connections"), common.get("archive_mode")));

            assertTrue(assertThrows(IOException.class, () -> ConfigDraft.ofThisHost().ofServer(Optional.of(server + " dbname=nowhere"),
                    Map.of("PGPASSWORD", password.reveal()))).getMessage().contains("nowhere"));
        }
    }
}
