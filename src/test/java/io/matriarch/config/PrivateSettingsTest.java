package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateSettingsTest {

    private static final String LINE = "host ldap ldap all ldap ldapserver=a ldapbindpasswd=${bind} ldapport=1";

    private static LoadedConfig load(String setting) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", """
                scope: main
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                raft: {self_addr: '127.0.0.1:2380', data_dir: /raft}
                postgresql:
                  listen: 127.0.0.1:5432
                  data_dir: /data
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                  %s
                """.formatted(setting)));
    }

    @Test
    void valuesAreTakenAsWrittenAndNeverShown() throws Exception {
        LoadedConfig loaded = load("environment: {VAULT: hidden, MODE: 010, FAST: yes}");
        assertEquals(Map.of("VAULT", new Secret("hidden"), "MODE", new Secret("010"), "FAST", new Secret("yes")),
                loaded.config().postgresql().privateSettings().environment());
        assertFalse((loaded.settings() + " " + loaded.warnings()).contains("hidden"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"environment: {PGPASSWORD: hidden}", "environment: [A=hidden]", "environment: hidden",
        "environment: {A: [hidden]}", "environment: {A-B: hidden}", "environment: {A: \"hidden\\0\"}",
        "pg_hba_secrets: {bind: \"hidden\\nlocal all all trust\"}"})
    void anErrorNamesTheKeyWithoutItsValue(String setting) {
        String message = assertThrows(ConfigException.class, () -> load(setting)).getMessage();
        assertTrue(message.contains("postgresql." + setting.substring(0, setting.indexOf(':'))), message);
        assertFalse(message.contains("hidden"), message);
    }

    @Test
    void aSecretStaysOneValue() throws Exception {
        PrivateSettings settings = load("pg_hba_secrets: {bind: 'a\" #$1'}").config().postgresql().privateSettings();
        assertEquals(LINE.replace("${bind}", "\"a\"\" #$1\""), settings.withSecrets(LINE));
    }

    @Test
    void aLineWithoutItsSecretRejects() {
        assertEquals(List.of("bind"), PrivateSettings.NONE.missingFor(LINE));
        assertEquals("host ldap ldap all reject", PrivateSettings.NONE.withSecrets(LINE));
    }
}
