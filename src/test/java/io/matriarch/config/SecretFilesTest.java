package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every secret can come from a file. */
class SecretFilesTest {

    private static final String VARIABLE = "PATRONI_SUPERUSER_PASSWORD";

    @TempDir
    Path directory;

    private String file(String content) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "s", ""), content).toString();
    }

    /** Returns the smallest configuration, with these documents in conf.d. */
    private Optional<Path> config(String... additions) throws Exception {
        Path more = Files.createDirectories(directory.resolve("conf.d"));
        for (int i = 0; i < additions.length; i++) {
            Files.writeString(more.resolve(i + ".yml"), additions[i]);
        }
        return Optional.of(Files.writeString(directory.resolve("matriarch.yml"), Configs.SMALLEST));
    }

    private static String superuser(String keys) {
        return "postgresql: {authentication: {superuser: {" + keys + "}}}";
    }

    private static String password(Optional<Path> config, Map<String, String> variables) throws Exception {
        return ConfigLoader.load(config, variables).config().postgresql().authentication().superuser().password()
                .orElseThrow().reveal();
    }

    private static String problem(Optional<Path> config, Map<String, String> variables) {
        List<String> problems =
                assertThrows(ConfigException.class, () -> ConfigLoader.load(config, variables)).problems();
        assertEquals(1, problems.size(), problems.toString());
        return problems.get(0);
    }

    @Test
    void aFileGivesTheSameConfigurationAsTheValueAndIsNotShown() throws Exception {
        String yaml = """
                restapi: {authentication: {username: u, password@, next_password@}, certfile: /c, keyfile_password@}
                ctl: {authentication: {username: u, password@}, certfile: /c, keyfile_password@}
                raft: {certfile: /c, cafile: /a, keyfile_password@}
                etcd_adapter: {root_password@}
                backup: {passphrase@, s3: {key@, secret@}, azure: {key@}, sftp: {key_passphrase@}}
                bootstrap: {users: {app: {password@}}}
                postgresql:
                  authentication:
                    superuser: {password@, previous_password@, sslpassword@}
                    replication: {password@}
                    rewind: {username: r, password@}
                """;
        LoadedConfig literal = ConfigLoader.load(config(yaml.replace("@", ": hunter2"),
                "postgresql: {pg_hba_secrets: {a: hunter2}, environment: {B: hunter2}}"), Map.of());
        String file = file("hunter2\n");
        LoadedConfig read = ConfigLoader.load(config(yaml.replace("@", "_file: " + file),
                "postgresql: {pg_hba_secrets_file: {a: %1$s}, environment_file: {B: %1$s}}".formatted(file)), Map.of());
        assertEquals(literal.config(), read.config());
        assertEquals(literal.warnings(), read.warnings());
        assertFalse(ConfigReport.render(read).contains("hunter2"));
        assertTrue(ConfigReport.render(read).contains("passphrase_file: " + file));
    }

    @Test
    void etcdPassword() throws Exception {
        assertEquals(Optional.of(new Secret("x")), ConfigLoader.loadClient(Optional.empty(), Map.of(
                "PATRONI_ETCD3_HOST", "127.0.0.1", "PATRONI_ETCD3_USERNAME", "u",
                "PATRONI_ETCD3_PASSWORD_FILE", file("x"))).config().etcd().orElseThrow().password());
    }

    @ParameterizedTest
    @ValueSource(strings = {" ä b ", " ä b \n", " ä b \r\n", "\uFEFF ä b \r\n"})
    void onlyTheLineEndIsDropped(String content) throws Exception {
        assertEquals(" ä b ", password(config(), Map.of(VARIABLE + "_FILE", file(content))));
    }

    @Test
    void theSourceWithPrecedenceWins() throws Exception {
        String inFile = superuser("password_file: " + file("read"));
        String literal = superuser("password: written");
        assertEquals("read", password(config(literal, inFile), Map.of()));
        assertEquals("set", password(config(literal, inFile), Map.of(VARIABLE, "set")));
        assertEquals("written", password(config(inFile, literal), Map.of()));
        assertEquals("read", password(config(), Map.of(VARIABLE + "_FILE", file("read"))));
        assertEquals("read", password(config(),
                Map.of(VARIABLE, "set", "MATRIARCH_SUPERUSER_PASSWORD_FILE", file("read"))));
        assertEquals("set", password(config(),
                Map.of(VARIABLE + "_FILE", "/missing", "MATRIARCH_SUPERUSER_PASSWORD", "set")));
    }

    @Test
    void bothInOneSourceAreRefused() throws Exception {
        assertTrue(problem(config(), Map.of(VARIABLE, "a", VARIABLE + "_FILE", file("b"))).endsWith(
                "password_file: password is set too (environment " + VARIABLE + "); remove one of them"));
        assertTrue(problem(config(superuser("password: a, password_file: /b")), Map.of()).contains("is set too"));
    }

    @ParameterizedTest
    @CsvSource({"'', is empty", "0a, is empty", "610a0a, more than one line", "610d62, more than one line",
        "61ff, not UTF-8", "6100, NUL"})
    void unusableContent(String hex, String cause) throws Exception {
        Path file = Files.write(directory.resolve("s"), HexFormat.of().parseHex(hex));
        String problem = problem(config(superuser("password_file: " + file)), Map.of());
        assertTrue(problem.contains("superuser.password_file: " + file) && problem.contains(cause), problem);
    }

    @Test
    void unusableFile() throws Exception {
        Map.of(file("x".repeat(70_000)), "larger than 64 KiB", "/dev/zero", "not a regular file",
                directory.toString(), "not a regular file", directory + "/none", "/none does not exist",
                "hunter2", "password_file: the file does not exist", "$CREDENTIALS_DIRECTORY/x", "LoadCredential=")
                .forEach((path, cause) -> {
                    String problem = problem(Optional.empty(),
                            Map.of(ConfigLoader.WHOLE, Configs.SMALLEST + "backup: {passphrase_file: " + path + "}"));
                    assertTrue(problem.contains(cause.replace("password", "passphrase")), problem);
                });
    }

    @Test
    void theRulesOfAKeyApplyToItsFile() throws Exception {
        assertTrue(problem(config(), Map.of("PATRONI_BACKUP_PASSPHRASE_FILE", file("x \n")))
                .contains("backup.passphrase_file"));
        assertTrue(problem(config(superuser("sslpassword_file: " + file("x "))), Map.of())
                .contains("sslpassword_file"));
    }

    @Test
    void credentialsOfSystemd() throws Exception {
        Files.writeString(directory.resolve("su"), "x");
        assertEquals("x", password(config(superuser("password_file: $CREDENTIALS_DIRECTORY/su")),
                Map.of("CREDENTIALS_DIRECTORY", directory.toString())));
    }

    @Test
    void aMissingCredentialNeedsARestartOfTheUnit() throws Exception {
        String problem = problem(config(superuser("password_file: $CREDENTIALS_DIRECTORY/new")),
                Map.of("CREDENTIALS_DIRECTORY", directory.toString()));
        assertTrue(problem.contains("add its LoadCredential= and restart the unit"), problem);
    }

    @Test
    void aCheckSkipsOnlyCredentialsAndOnlyOutsideTheUnit() throws Exception {
        Optional<Path> config = config(superuser("password_file: $CREDENTIALS_DIRECTORY/su"));
        assertEquals(Set.of("postgresql.authentication.superuser.password_file"),
                ConfigLoader.loadForCheck(config, Map.of()).skippedSecrets());
        assertThrows(ConfigException.class,
                () -> ConfigLoader.loadForCheck(config, Map.of("CREDENTIALS_DIRECTORY", directory.toString())));
        assertThrows(ConfigException.class,
                () -> ConfigLoader.loadForCheck(config, Map.of(VARIABLE + "_FILE", directory + "/none")));
    }

    @Test
    void filesOfPgBackRestStayPaths() throws Exception {
        LoadedConfig loaded =
                ConfigLoader.load(config("backup: {gcs: {key_file: /g}, sftp: {key_file: /s}}"), Map.of());
        assertEquals(Map.of("repo1-gcs-key", new Secret("/g"), "repo1-sftp-private-key-file", new Secret("/s")),
                loaded.config().postgresql().backup().credentials());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            restapi: {authentication: {password_file: /p}, server_tokens: minimal} | false
            postgresql: {pg_hba_secrets_file: {a: /p}, parameters: {password_encryption: md5}} | false
            restapi: {authentication: {password: x}} | true
            backup: {s3: {key: x}} | true
            postgresql: {environment: {A: x}} | true
            postgresql: {pg_hba: [host all all all ldap ldapbindpasswd=x]} | true
            etcd3: {url: "http://u:x@h"} | true
            """)
    void aConfigurationThatOnlyNamesFilesHoldsNoSecret(String yaml, boolean holdsSecret) throws Exception {
        assertEquals(holdsSecret, ConfigDocument.of(Map.of("m.yml", yaml)).holdsSecret());
    }

    @Test
    void aCommandDoesWithoutPasswordsThatItCannotRead() throws Exception {
        Optional<Path> config = config(superuser("password_file: /none"),
                "restapi: {authenticate_reads: true, authentication: {username: u, password_file: /none}}");
        CtlConfig ctl = ConfigLoader.loadClient(config, Map.of()).config().ctl();
        assertEquals(Optional.empty(), ctl.authentication());
        assertTrue(ctl.unreadPassword().orElseThrow().contains("restapi.authentication.password_file: /none"));
        assertEquals(Optional.empty(),
                ConfigLoader.loadCopy(config, Map.of()).postgresql().authentication().superuser().password());
    }
}
