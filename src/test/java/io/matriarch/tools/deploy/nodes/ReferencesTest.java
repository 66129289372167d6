package io.matriarch.tools.deploy.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReferencesTest {

    @Test
    void aNewNodeNeedsEveryFileWithASecret() {
        References references = new References(Set.of("etc"));
        references.addSettings("", Map.of("restapi", Map.of("password_file", "/etc/a"),
                "postgresql", Map.of("pg_hba_secrets_file", Map.of("ldap", "/etc/b")),
                "bootstrap", Map.of("users", Map.of("app", Map.of("password_file", "/etc/c")),
                        "method", Map.of("command", "/etc/unused"))));
        assertEquals(Set.of(Path.of("/etc/a"), Path.of("/etc/b"), Path.of("/etc/c")), references.paths().keySet());
    }
}
