package io.matriarch.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigLoader;
import io.matriarch.config.LoadedConfig;
import io.matriarch.harness.Part;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** What Helm renders from {@code packaging/helm}, without a Kubernetes cluster. */
@Tag(Part.KUBERNETES)
class KubernetesChartIT {

    private static final String BACKUP = "backup.s3.endpoint=s3.example.org,backup.s3.region=r,backup.s3.bucket=b,"
            + "backup.s3.existingSecret=s3";
    private static final String OWN_SECRETS = "passwords.existingSecret=a,app.existingSecret=b,tls.existingSecret=c,"
            + "tls.raftExistingSecret=d,backup.passphraseSecret=e";

    private record Rendered(int status, String text) {

        /** Returns the data of each object of a kind, by its name. */
        Map<String, Map<?, ?>> data(String kind) {
            assertEquals(0, status, text);
            Map<String, Map<?, ?>> found = new TreeMap<>();
            for (Object document : new Yaml().loadAll(text)) {
                if (document instanceof Map<?, ?> object && kind.equals(object.get("kind"))) {
                    found.put((String) ((Map<?, ?>) object.get("metadata")).get("name"),
                            (Map<?, ?>) object.get("data"));
                }
            }
            return found;
        }

        /** Returns the value of a hook's variable, as it is written between its quotes. */
        String variable(String name) {
            return Pattern.compile("\\{name: " + name + ", value: \"(.*)\"}").matcher(text).results()
                    .map(found -> found.group(1)).findFirst().orElseThrow();
        }
    }

    @ParameterizedTest
    @CsvSource({"members=0, members", "members=8, members", "member=3, member", "image.tag=, tag",
        "synchronousMode=always, synchronousMode", "app.user=postgres, user", "storage.size=ten, size",
        "postgresql.parameters.port=1, port", "backup.options.repo1-s3-key-secret=x, repo1-s3-key-secret",
        "backup.s3.bucket=b, backup.s3.endpoint is missing", "cloneFrom.scope=db, cloneFrom.s3.endpoint is missing",
        "leaderLease=0, leaderLease", "leaderLease=ttl, leaderLease", "maxLeaderLease=soon, maxLeaderLease",
        "'members=1,synchronousModeStrict=true', could never commit"})
    void refusesAWrongValue(String values, String reason) throws Exception {
        Rendered rendered = render(OWN_SECRETS + "," + values);
        assertNotEquals(0, rendered.status());
        assertTrue(rendered.text().contains(reason), rendered.text());
    }

    @Test
    void theLeaseReachesANewClusterAndARunningOneAndReplacesNoPod() throws Exception {
        Rendered usual = render(OWN_SECRETS);
        Rendered chosen = render(OWN_SECRETS + ",leaderLease=8,maxLeaderLease=12s");
        String bootstrap = (String) chosen.data("ConfigMap").get("db-matriarch").get("bootstrap.yml");
        assertTrue(bootstrap.contains(" leader_lease: 8\n") && bootstrap.contains("max_leader_lease: 12s"), bootstrap);
        assertFalse(usual.data("ConfigMap").toString().contains("leader_lease"));
        assertEquals(List.of("8", "\\\"12s\\\""), List.of(chosen.variable("LEASE"), chosen.variable("MAX_LEASE")));
        assertEquals(List.of("null", "null"), List.of(usual.variable("LEASE"), usual.variable("MAX_LEASE")));
        assertEquals(usual.variable("REVISION"), chosen.variable("REVISION"));
    }

    @Test
    void generatesNoSecretThatIsNamed() throws Exception {
        String options = ",networkPolicy.enabled=true,podMonitor.enabled=true";
        assertEquals(Map.of(), render(OWN_SECRETS + options).data("Secret"));
    }

    @Test
    void membersLoadTheirFilesWhichHoldNoSecret(@TempDir Path etc) throws Exception {
        Rendered rendered = render(BACKUP);
        Map<String, Map<?, ?>> secrets = rendered.data("Secret");
        Map<String, String> mounts = Map.of("passwords", "passwords", "backup", "passphrase", "tls", "tls",
                "raft-tls", "raft", "app", "app");
        for (Map.Entry<String, String> mount : mounts.entrySet()) {
            for (Map.Entry<?, ?> entry : secrets.get("db-matriarch-" + mount.getKey()).entrySet()) {
                String plain = new String(Base64.getDecoder().decode((String) entry.getValue()), UTF_8);
                write(etc, mount.getValue() + "/" + entry.getKey(), plain);
                if (!List.of("host", "port", "dbname", "username").contains(entry.getKey())) {
                    assertFalse(rendered.text().contains(plain), entry.getKey() + " is outside its Secret");
                }
            }
        }
        write(etc, "s3/key", "key");
        write(etc, "s3/secret", "secret");
        Map<String, Map<?, ?>> files = rendered.data("ConfigMap");
        for (Map.Entry<?, ?> file : files.get("db-matriarch").entrySet()) {
            write(etc, "conf.d/" + file.getKey(), (String) file.getValue());
        }
        for (String member : List.of("db-matriarch-0", "db-matriarch-1", "db-matriarch-2")) {
            write(etc, "matriarch.yml", (String) files.get("db-matriarch-members").get(member + ".yml"));
            LoadedConfig loaded = ConfigLoader.load(Optional.of(etc.resolve("matriarch.yml")), Map.of());
            assertEquals("[]", loaded.warnings().toString(), member);
            assertEquals(member, loaded.config().name());
            assertEquals("shop/db", loaded.config().raft().orElseThrow().group());
            assertEquals(2, loaded.config().raft().orElseThrow().partnerAddrs().size());
        }
    }

    private static void write(Path etc, String name, String text) throws Exception {
        Path file = etc.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text.replace("/etc/matriarch", etc.toString()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    }

    private static Rendered render(String values) throws Exception {
        List<String> command = List.of("target/kubernetes/bin/helm", "template", "db", "packaging/helm",
                "--namespace", "shop", "--set", "image.repository=matriarch,image.tag=test", "--set", values);
        Process helm = new ProcessBuilder(command).redirectErrorStream(true).start();
        String text = new String(helm.getInputStream().readAllBytes(), UTF_8);
        return new Rendered(helm.waitFor(), text);
    }
}
