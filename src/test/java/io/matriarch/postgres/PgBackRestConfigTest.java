package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.BackupAccess;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.Secret;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Only the generated text is checked: with a role, pgBackRest would contact a metadata address. */
class PgBackRestConfigTest {

    private static final String AWS = "s3: {endpoint: s3.r.amazonaws.com, region: r, ";

    private static PgBackRestConfig config(String repository, Map<String, Secret> credentials) {
        Map<String, Object> dynamic = new Yaml().load("{backup: {repository: {" + repository + "}}}");
        return new PgBackRestConfig(new DataDirectory(Path.of("/data")), "main",
                BackupSettings.of(dynamic).orElseThrow(),
                new BackupAccess(Optional.empty(), false, credentials, Optional.empty(), Map.of()));
    }

    private static String storage(String repository, Map<String, Secret> credentials) {
        return config(repository, credentials).text().lines().filter(line -> line.matches("repo1-(?!bundle|ret).*"))
                .map(line -> line.substring("repo1-".length())).collect(Collectors.joining(" "));
    }

    @Test
    void theVariablesOfAnAdoptedServerDoNotRedirectManagedBackups() {
        PgBackRestConfig config = new PgBackRestConfig(new DataDirectory(Path.of("/data")), "main",
                config("path: /backups", Map.of()).settings(),
                BackupAccess.NONE, Set.of("PGBACKREST_REPO1_PATH", "LANG"));
        assertEquals(List.of("env", "-u", "PGBACKREST_REPO1_PATH", "pgbackrest"), config.words().subList(0, 4));
    }

    @Test
    void s3WithARoleOrAWebIdentity() {
        assertEquals("path=/ s3-bucket=b s3-endpoint=s3.r.amazonaws.com s3-key-type=auto s3-region=r"
                + " s3-uri-style=host type=s3", storage(AWS + "bucket: b, credentials: role}", Map.of()));
        assertEquals("path=/ s3-bucket=a.b s3-endpoint=s3.r.amazonaws.com s3-key-type=web-id s3-region=r"
                + " s3-uri-style=path type=s3", storage(AWS + "bucket: a.b, credentials: web-identity}", Map.of()));
    }

    @Test
    void azureAndGcsGetOnlyTheirOwnCredentials() {
        Map<String, Secret> both = Map.of("repo1-azure-key", new Secret("sig"), "repo1-gcs-key", new Secret("/k.json"));
        assertEquals("azure-account=a azure-container=c azure-key=sig azure-key-type=sas path=/ type=azure",
                storage("azure: {account: a, container: c, credentials: sas}", both));
        assertEquals("azure-account=a azure-container=c azure-key-type=auto path=/ type=azure",
                storage("azure: {account: a, container: c, credentials: role}", Map.of()));
        assertEquals("gcs-bucket=b gcs-key=/k.json gcs-key-type=service path=/main type=gcs",
                storage("gcs: {bucket: b, path: main}", both));
        assertEquals("gcs-bucket=b gcs-key-type=auto path=/ type=gcs",
                storage("gcs: {bucket: b, credentials: role}", Map.of()));
    }

    @Test
    void variablesMayOnlySupplyAccessThatTheFileLacks() {
        assertEquals(List.of("PGBACKREST_REPO1_S3_BUCKET", "PGBACKREST_TYPE"), config(AWS + "bucket: b}", Map.of())
                .disturbing(Set.of("AWS_ROLE_ARN", "PGBACKREST_TYPE", "PGBACKREST_REPO1_S3_BUCKET",
                        "PGBACKREST_REPO1_S3_KEY")));
    }
}
