package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.cli.YamlText;
import io.matriarch.tools.deploy.RunningServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigDraftTest {

    private static final String DEBIAN = """
            {"user": "postgres", "replication": null, "bindir": "/usr/lib/postgresql/15/bin", "pg_ident": null,
             "pg_hba": "# TYPE\\n\\nlocal all all peer # who is here\\nhost all all 10.1.0.0/16 scram-sha-256\\n",
             "settings": {"port": "5433", "listen_addresses": "localhost", "data_directory": "/var/lib/postgresql/15/main",
              "config_file": "/etc/postgresql/15/main/postgresql.conf", "hba_file": "/etc/postgresql/15/main/pg_hba.conf",
              "ident_file": "/srv/ident", "cluster_name": "15/main", "shared_buffers": "128MB", "max_connections": "100",
              "restore_command": "cp /a/%f %p"}}""";

    private final ConfigDraft draft;

    ConfigDraftTest() throws Exception {
        draft = new ConfigDraft(Files.readString(Path.of("config/samples/matriarch.yml")), "db$1", Optional.of("10.1.2.3"));
    }

    private static Object at(String yaml, String path) {
        Object value = YamlText.parse(yaml);
        for (String key : path.split("/")) {
            value = ((Map<?, ?>) value).get(key);
        }
        return value;
    }

    @Test
    void theSampleIsOfThisHostAndItsNetwork() {
        assertEquals("db$1", at(draft.text(), "name"));
        assertEquals("10.1.2.3:2380", at(draft.text(), "raft/self_addr"));
        assertTrue(draft.text().contains("host replication replicator 10.1.2.0/24 scram-sha-256"));
        assertFalse(draft.text().contains("192.0.2."));
    }

    @Test
    void aServerOfDebianKeepsItsPlaces() {
        String yaml = draft.with(RunningServer.parse(DEBIAN), Optional.empty());
        assertEquals("15/main", at(yaml, "scope"));
        assertEquals("localhost,10.1.2.3:5433", at(yaml, "postgresql/listen"), "other members have to reach it");
        assertEquals("/etc/postgresql/15/main", at(yaml, "postgresql/config_dir"));
        assertEquals(List.of("local all all peer # who is here", "host all all 10.1.0.0/16 scram-sha-256"), at(yaml, "postgresql/pg_hba"));
        assertEquals(Map.of("ident_file", "/srv/ident", "restore_command", "cp /a/%f %p"), at(yaml, "postgresql/parameters"));
        assertEquals(Map.of("max_connections", 100, "shared_buffers", "128MB"), at(yaml, "bootstrap/dcs/postgresql/parameters"));
        assertEquals(Map.of("username", "replicator", "password", "change-this"), at(yaml, "postgresql/authentication/replication"));
        assertEquals("auto", at(yaml, "guard"), "what stands behind is still there");
    }

    @Test
    void aServerThatTrustsAnybodyIsNamedAsSuch() {
        String open = draft.with(RunningServer.parse(DEBIAN.replace("local all all peer", "local all all trust")), Optional.empty());
        assertTrue(open.startsWith("# These pg_hba lines of the running server let any matching client"), open);
        assertTrue(open.contains("\n#   local all all trust\n\n"), open);
        assertTrue(draft.with(RunningServer.parse(DEBIAN), Optional.empty()).startsWith("# Matriarch on the first"));
    }
}
