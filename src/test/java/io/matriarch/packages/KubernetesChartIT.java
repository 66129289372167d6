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
import java.util.ArrayList;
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

        /** Returns the value at a path of keys and indexes in the object with this kind and name. */
        Object at(String kind, String name, Object... path) {
            assertEquals(0, status, text);
            for (Object document : new Yaml().loadAll(text)) {
                if (document != null && kind.equals(in(document, "kind"))
                        && name.equals(in(document, "metadata", "name"))) {
                    return in(document, path);
                }
            }
            throw new AssertionError("there is no " + kind + " " + name);
        }

        private static Object in(Object document, Object... path) {
            Object found = document;
            for (Object step : path) {
                found = step instanceof Integer index ? ((List<?>) found).get(index) : ((Map<?, ?>) found).get(step);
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
        "podLabels.app\\.kubernetes\\.io/component=member, component", "affinity.node=x, node",
        "upgradeDeadlineSeconds=0, upgradeDeadlineSeconds",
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
    void aChartThatIsTurnedOffRendersNothing() throws Exception {
        Rendered rendered = render("enabled=false,networkPolicy.enabled=true,podMonitor.enabled=true");
        assertEquals(new Rendered(0, ""), new Rendered(rendered.status(), rendered.text().strip()));
    }

    @Test
    void theUrisOfTheRoutersFollowTheMembers() throws Exception {
        String routers = "db-matriarch-0.db-matriarch-members.shop.svc.cluster.local:5000,"
                + "db-matriarch-1.db-matriarch-members.shop.svc.cluster.local:5000/stock?";
        assertEquals(Map.of("uri", "postgresql://clerk@" + routers + "sslmode=require&connect_timeout=2", "jdbc-uri",
                "jdbc:postgresql://" + routers + "user=clerk&sslmode=require&connectTimeout=2&loadBalanceHosts=true"),
                render(OWN_SECRETS + ",members=2,app.user=clerk,app.database=stock").data("ConfigMap")
                        .get("db-matriarch-routers"));
    }

    @Test
    void theJobsGetTheLabelsButNotThoseOfMembers() throws Exception {
        Rendered rendered = render(OWN_SECRETS + ",podLabels.team=shop");
        for (String job : List.of("db-matriarch-prepare", "db-matriarch-apply")) {
            assertEquals(Map.of("team", "shop", "app.kubernetes.io/name", "matriarch", "app.kubernetes.io/instance",
                    "db"), rendered.at("Job", job, "spec", "template", "metadata", "labels"));
        }
    }

    @Test
    void theUsersAntiAffinityAddsToThatOfTheMembers() throws Exception {
        String kind = "requiredDuringSchedulingIgnoredDuringExecution";
        Rendered rendered = render(OWN_SECRETS + ",antiAffinity=required,affinity.podAntiAffinity." + kind
                + "[0].topologyKey=rack");
        List<?> terms = (List<?>) rendered.at("StatefulSet", "db-matriarch", "spec", "template", "spec", "affinity",
                "podAntiAffinity", kind);
        assertEquals(List.of("rack", "kubernetes.io/hostname"),
                terms.stream().map(term -> Rendered.in(term, "topologyKey")).toList());
    }

    @Test
    void onlyTheJobOfAnUpgradeEndsWithinHelmsFiveMinutes() throws Exception {
        Object[] deadline = {"spec", "activeDeadlineSeconds"};
        assertEquals(86400, render(OWN_SECRETS).at("Job", "db-matriarch-apply", deadline));
        assertEquals(285, render(OWN_SECRETS, "--is-upgrade").at("Job", "db-matriarch-apply", deadline));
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

    private static Rendered render(String values, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("target/kubernetes/bin/helm", "template", "db", "packaging/helm",
                "--namespace", "shop", "--set", "image.repository=matriarch,image.tag=test", "--set", values));
        command.addAll(List.of(options));
        Process helm = new ProcessBuilder(command).redirectErrorStream(true).start();
        String text = new String(helm.getInputStream().readAllBytes(), UTF_8);
        return new Rendered(helm.waitFor(), text);
    }
}
