package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.BootstrapConfig.BootstrapUser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {

    private static final Path SAMPLES = Path.of("src/test/resources/samples");
    private static final String OLD_ETCD = "etcd: the etcd v2 API is not supported, so v3 is used, as with an etcd3 section;"
        + " v2 keys are not visible. To move a running cluster, see 'matriarch migrate --help' and migration.md";

    @TempDir
    private Path directory;

    @Test
    void usersFileWithQuirksLoadsAsItIs() throws Exception {
        LoadedConfig loaded = ConfigLoader.load(Optional.of(SAMPLES.resolve("guide-node1.yml")), Map.of());
        AgentConfig config = loaded.config();
        assertEquals("/patroni", config.namespace());
        assertEquals(Optional.of(new Credentials("patroni_api_user", Optional.of(new Secret("patroni_api_password")), Map.of())),
            config.restapi().authentication());
        assertEquals(new EtcdConfig("etcd", List.of(new HostPort("192.168.1.10", 2379), new HostPort("192.168.1.11", 2379),
            new HostPort("192.168.1.12", 2379))), config.etcd().orElseThrow());
        assertEquals("postgres", config.postgresql().authentication().superuser().username());
        assertEquals(Optional.of(new Secret("postgres_password")), config.postgresql().authentication().superuser().password());
        assertEquals("replication", config.postgresql().authentication().replication().username());
        assertEquals(List.of("--max-rate=100M", "--checkpoint=fast"), config.postgresql().tools().basebackupOptions());
        assertEquals("on", config.postgresql().parameters().get("hot_standby"));
        assertEquals("5", config.postgresql().parameters().get("max_wal_senders"));
        assertEquals("0600", config.postgresql().parameters().get("log_file_mode"));
        assertEquals("1GB", config.postgresql().parameters().get("wal_keep_size"));
        assertEquals(Map.of("recovery_target_timeline", "latest"), config.postgresql().recoveryConf());
        assertEquals(List.of("--encoding=UTF8", "--data-checksums", "--locale=en_US.UTF-8"), config.bootstrap().initdbOptions());
        assertEquals(4, config.bootstrap().pgHba().size());
        assertEquals(List.of(new BootstrapUser("admin", Optional.of(new Secret("admin_password")), List.of("createrole", "createdb"))),
            config.bootstrap().users());
        assertTrue(config.bootstrap().present());
        assertEquals(Optional.empty(), config.raft());
        assertEquals(List.of(SAMPLES + "/guide-node1.yml:34: postgresql.basebackup: the option command is ignored because the agent sets"
            + " it (it runs pg_basebackup from postgresql.bin_dir)", SAMPLES + "/guide-node1.yml:11: " + OLD_ETCD),
            loaded.warnings().subList(0, 2));
        assertEquals(3, loaded.warnings().size());
        assertTrue(loaded.warnings().get(2).startsWith(SAMPLES + "/guide-node1.yml:61: bootstrap.initdb: initdb writes \"local all all trust\""));
    }

    @Test
    void minimalUsersFileLoadsAsItIs() throws Exception {
        LoadedConfig loaded = ConfigLoader.load(Optional.of(SAMPLES.resolve("minimal.yml")), Map.of());
        AgentConfig config = loaded.config();
        assertEquals("db-node-01", config.name());
        assertEquals("0.0.0.0", config.postgresql().listenAddresses());
        assertEquals(5433, config.postgresql().listenPort());
        assertEquals(new HostPort("10.0.0.100", 2380), config.etcd().orElseThrow().hosts().get(0));
        assertEquals("150", config.postgresql().parameters().get("max_connections"));
        assertEquals(List.of("src/test/resources/samples/minimal.yml:8: " + OLD_ETCD), loaded.warnings());
    }

    @Test
    void annotatedSampleForAgents() throws Exception {
        LoadedConfig loaded = ConfigLoader.load(Optional.of(Path.of("config/samples/matriarch.yml")), Map.of());
        assertEquals(List.of(), loaded.warnings());
        assertEquals(2, loaded.config().raft().orElseThrow().partnerAddrs().size());
        assertEquals(Duration.ofMillis(2500), loaded.config().raft().orElseThrow().leaderLease());
        assertTrue(loaded.config().postgresql().tools().usePgRewind());
        assertEquals(30, loaded.config().bootstrap().dcs().get("ttl"));
    }

    @Test
    void annotatedSampleForWitnesses() throws Exception {
        LoadedWitness loaded = ConfigLoader.loadWitness(Optional.of(Path.of("config/samples/witness.yml")), Map.of());
        assertEquals(List.of(), loaded.warnings());
        assertEquals("/service", loaded.config().raft().group());
        assertEquals(new HostPort("192.0.2.13", 2380), loaded.config().raft().selfAddr().orElseThrow());
    }

    @Test
    void witnessAcceptsAnAgentsFile() throws Exception {
        assertEquals(Path.of("/data/raft"), ConfigLoader.loadWitness(Optional.of(Configs.file(directory, Configs.SMALLEST)), Map.of())
            .config().raft().dataDir());
    }

    @Test
    void witnessNeedsAnAddressOfItsOwn() throws Exception {
        Path file = Configs.file(directory, "raft: {partner_addrs: [a:1]}");
        ConfigException e = assertThrows(ConfigException.class, () -> ConfigLoader.loadWitness(Optional.of(file), Map.of()));
        assertEquals(file + ": raft.self_addr: missing; required: HOST:PORT at which the other peers reach this witness", e.getMessage());
    }

    @Test
    void clientDoesWithNothing() throws Exception {
        ClientConfig config = ConfigLoader.loadClient(Optional.empty(), Map.of()).config();
        assertEquals(Optional.empty(), config.scope());
        assertEquals("/service", config.namespace());
    }

    @Test
    void clientTakesTheLoginOfTheRestApiWhenItHasNoneOfItsOwn() throws Exception {
        String yaml = Configs.SMALLEST.replace("restapi:", "restapi:\n  authentication: {username: u, password: p}");
        ClientConfig config = ConfigLoader.loadClient(Optional.of(Configs.file(directory, yaml)), Map.of()).config();
        assertEquals("u", config.ctl().authentication().orElseThrow().username());
        assertEquals(Optional.of(new HostPort("127.0.0.1", 8008)), config.restapi());
    }

    @Test
    void clientShowsTheCertificateOfTheRestApiWhereItMayReadTheKey() throws Exception {
        Path certificate = Files.createFile(directory.resolve("server.crt"));
        Path key = directory.resolve("server.key");
        Path file = Configs.file(directory, Configs.SMALLEST.replace("restapi:", "restapi:\n  certfile: " + certificate + "\n  keyfile: " + key)
            + "ctl: {cacert: /ca}\n");
        CtlConfig without = ConfigLoader.loadClient(Optional.of(file), Map.of()).config().ctl();
        assertEquals(new ClientTls(Optional.empty(), Optional.of(Path.of("/ca"))), without.tls());
        Files.createFile(key);
        assertEquals(Optional.of(new KeyFiles(certificate, key, Optional.empty())),
            ConfigLoader.loadClient(Optional.of(file), Map.of()).config().ctl().tls().own());
    }

    @Test
    void onlyWhoHasACertificateForItselfJudgesOtherMembers() throws Exception {
        assertFalse(Configs.load(directory, Configs.SMALLEST + "ctl: {cacert: /ca}\n").config().ctl().strictMembers());
        assertTrue(Configs.load(directory, Configs.SMALLEST + "ctl: {certfile: /c}\n").config().ctl().strictMembers());
    }

    @Test
    void environmentWinsOverTheFile() throws Exception {
        AgentConfig config = Configs.load(directory, Configs.SMALLEST, Map.ofEntries(
            Map.entry("PATRONI_SCOPE", "other"), Map.entry("PATRONI_NAMESPACE", "db//prod/"), Map.entry("PATRONI_NAME", ""),
            Map.entry("PATRONI_RESTAPI_USERNAME", "u"), Map.entry("PATRONI_RESTAPI_PASSWORD", "p"),
            Map.entry("PATRONI_SUPERUSER_PASSWORD", "s"), Map.entry("PATRONI_SUPERUSER_SSLMODE", "require"),
            Map.entry("PATRONI_REWIND_USERNAME", "r"), Map.entry("PATRONI_SITE", "east"),
            Map.entry("PATRONI_POSTGRESQL_LISTEN", "a,[::1]:6000"), Map.entry("PATRONI_POSTGRESQL_BIN_PG_CTL", "pgctl"),
            Map.entry("PATRONI_RAFT_PARTNER_ADDRS", "'b:1', 'c:2'"), Map.entry("MATRIARCH_RAFT_LEADER_LEASE", "1500ms"),
            Map.entry("PATRONI_RESTAPI_ALLOWLIST", "['10.0.0.0/8', h]"), Map.entry("PATRONI_RESTAPI_HTTP_EXTRA_HEADERS", "'X-A': b, C: 'd'"),
            Map.entry("PATRONI_POSTGRESQL_CONNECT_ADDRESS", "n1"), Map.entry("PATRONI_LOG_LEVEL", "warn"), Map.entry("MATRIARCH_GUARD", "off"),
            Map.entry("PATRONI_CTL_USERNAME", "cu"), Map.entry("PATRONI_CTL_PASSWORD", "cp"))).config();
        assertEquals("other", config.scope());
        assertEquals(Optional.of("east"), config.site());
        assertEquals("node1", config.name(), "an empty variable counts as unset");
        assertEquals("/db/prod", config.namespace());
        assertEquals("/db/prod", config.raft().orElseThrow().group());
        assertEquals(Optional.of(new Secret("p")), config.restapi().authentication().orElseThrow().password());
        assertEquals(new Credentials("postgres", Optional.of(new Secret("s")), Map.of("sslmode", "require")),
            config.postgresql().authentication().superuser());
        assertEquals("r", config.postgresql().authentication().rewind().orElseThrow().username());
        assertEquals("a,::1", config.postgresql().listenAddresses());
        assertEquals(6000, config.postgresql().listenPort());
        assertEquals(Map.of("pg_ctl", "pgctl"), config.postgresql().tools().binNames());
        assertEquals(List.of(new HostPort("b", 1), new HostPort("c", 2)), config.raft().orElseThrow().partnerAddrs());
        assertEquals(Duration.ofMillis(1500), config.raft().orElseThrow().leaderLease());
        assertEquals(List.of("10.0.0.0/8", "h"), config.restapi().allowlist());
        assertEquals(Map.of("X-A", "b", "C", "d"), config.restapi().httpExtraHeaders());
        assertEquals("WARNING", config.log().level());
        assertEquals(GuardMode.OFF, config.guard());
        assertEquals("cu", config.ctl().authentication().orElseThrow().username());
    }

    @Test
    void ownPrefixWinsOverPatronis() throws Exception {
        assertEquals("b", Configs.load(directory, Configs.SMALLEST, Map.of("PATRONI_NAME", "a", "MATRIARCH_NAME", "b")).config().name());
    }

    @Test
    void ownVariablesReachWhatPatronisDoNot() throws Exception {
        AgentConfig config = Configs.load(directory, Configs.SMALLEST + "tags: {Zone: a, clonefrom: true}\nbootstrap: {}\n", Map.of(
            "MATRIARCH_TAGS_ZONE", "b", "MATRIARCH_TAGS_RACK", "7", "MATRIARCH_TAGS_FAILOVER_PRIORITY", "2", "MATRIARCH_TAGS_CLONEFROM", "off",
            "MATRIARCH_WATCHDOG_MODE", "required", "MATRIARCH_WATCHDOG_DEVICE", "/dev/watchdog1", "MATRIARCH_WATCHDOG_SAFETY_MARGIN", "-1",
            "MATRIARCH_BOOTSTRAP_POST_BOOTSTRAP", "/bin/grant", "MATRIARCH_POSTGRESQL_CALLBACKS_ON_START", "/bin/tell")).config();
        assertEquals(Map.of("Zone", "b", "rack", 7, "failover_priority", 2), config.tags().all());
        assertEquals(2, config.tags().failoverPriority());
        assertEquals(new WatchdogConfig(WatchdogConfig.Mode.REQUIRED, "/dev/watchdog1", -1), config.watchdog());
        assertEquals(Optional.of("/bin/grant"), config.bootstrap().postBootstrap());
        assertEquals(Map.of("on_start", "/bin/tell"), config.postgresql().hooks().callbacks());
    }

    @Test
    void whatPatroniHasNoVariableForIsNotTakenFromOne() throws Exception {
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST, Map.of("PATRONI_TAGS_NOFAILOVER", "true"));
        assertEquals(Map.of(), loaded.config().tags().all());
        assertEquals(List.of("environment variable PATRONI_TAGS_NOFAILOVER has no effect; MATRIARCH_TAGS_NOFAILOVER has"), loaded.warnings());
    }

    @Test
    void listsInVariablesAreYaml() throws Exception {
        AgentConfig config = Configs.load(directory, Configs.SMALLEST + "bootstrap: {}\n", Map.of(
            "MATRIARCH_POSTGRESQL_PG_HBA", "['local all all trust', 'host a,b all all md5']", "MATRIARCH_BOOTSTRAP_PG_HBA", "- local all all peer",
            "MATRIARCH_BOOTSTRAP_INITDB", "[data-checksums, encoding: UTF8]", "MATRIARCH_POSTGRESQL_BASEBACKUP", "{max-rate: 100M}")).config();
        assertEquals(List.of("local all all trust", "host a,b all all md5"), config.postgresql().pgHba());
        assertEquals(List.of("local all all peer"), config.bootstrap().pgHba());
        assertEquals(List.of("--data-checksums", "--encoding=UTF8"), config.bootstrap().initdbOptions());
        assertEquals(List.of("--max-rate=100M"), config.postgresql().tools().basebackupOptions());
    }

    @Test
    void environmentAloneIsEnough() throws Exception {
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_SCOPE", "s", "PATRONI_NAME", "n",
            "PATRONI_RESTAPI_LISTEN", "h:1", "PATRONI_POSTGRESQL_LISTEN", "h:2", "PATRONI_POSTGRESQL_DATA_DIR", "/d",
            "PATRONI_SUPERUSER_USERNAME", "su", "PATRONI_REPLICATION_USERNAME", "re", "PATRONI_ETCD3_HOSTS", "e1:2379,e2:2379")).config();
        assertEquals("s", config.scope());
        assertEquals("etcd3", config.etcd().orElseThrow().section());
    }

    @ParameterizedTest
    @ValueSource(strings = {"MATRIARCH_ETCD_ADAPTER_OPEN_WRITES", "PATRONI_ETCD_PASSWORD", "PATRONI_ETCD3_USERNAME", "PATRONI_ETCD_PORT_2379_TCP"})
    void aVariableThatNamesNoServerMakesNoSectionForEtcd(String variable) throws Exception {
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST, Map.of(variable, "true"));
        assertEquals(Optional.empty(), loaded.config().etcd());
        assertEquals(List.of(), loaded.warnings());
    }

    @ParameterizedTest
    @CsvSource({"http://etcd_1:2380, etcd_1:2380", "https://etcd_1, etcd_1:2379", "'http://[::1]:2380/', '[::1]:2380'"})
    void theUrlOfEtcd(String url, String address) throws Exception {
        ClientConfig config = ConfigLoader.loadClient(Optional.of(Configs.file(directory, "etcd3: {url: '" + url + "'}")), Map.of()).config();
        assertEquals(List.of(HostPort.parse(address, 0)), config.etcd().orElseThrow().hosts());
        LoadedClient withLogin = ConfigLoader.loadClient(Optional.of(Configs.file(directory, "etcd3: {username: x, password: y, url: '"
            + url.replace("//", "//u:p@ss%41@") + "'}")), Map.of());
        EtcdConfig etcd = withLogin.config().etcd().orElseThrow();
        assertEquals(config.etcd().orElseThrow().hosts(), etcd.hosts());
        assertEquals(Optional.of("u"), etcd.username());
        assertEquals(Optional.of(new Secret("p@ss%41")), etcd.password());
        assertFalse(withLogin.settings().toString().contains("ss%41"), withLogin.settings().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://u:hu/sh@h:1", "ftp://u:hush@h:1", "http://u:hush@", "http://u:hush@h:port"})
    void aUrlThatCannotBeUsedIsNamedWithoutItsLogin(String url) throws Exception {
        Path file = Configs.file(directory, "etcd3: {url: '" + url + "'}");
        String message = assertThrows(ConfigException.class, () -> ConfigLoader.loadClient(Optional.of(file), Map.of())).getMessage();
        assertTrue(message.contains("etcd3.url: '***' is not valid"), message);
    }

    @ParameterizedTest
    @CsvSource({"/, /", "//, /", "'', /", "a, /a", "/a//b/, /a/b"})
    void aNamespaceMayBeNone(String written, String namespace) throws Exception {
        AgentConfig config = Configs.load(directory, Configs.SMALLEST + "namespace: '" + written + "'\n").config();
        assertEquals(namespace, config.namespace());
        assertEquals(namespace, config.raft().orElseThrow().group());
    }

    @Test
    void loginForEtcdFromTheEnvironment() throws Exception {
        Map<String, String> login = Map.of("PATRONI_ETCD3_USERNAME", "u", "PATRONI_ETCD3_PASSWORD", "p");
        Map<String, String> alone = new HashMap<>(login);
        alone.put("PATRONI_ETCD3_SRV", "example.org");
        for (ClientConfig config : List.of(ConfigLoader.loadClient(Optional.of(Configs.file(directory, "etcd3: {host: e1}")), login).config(),
                ConfigLoader.loadClient(Optional.empty(), alone).config())) {
            assertEquals(Optional.of("u"), config.etcd().orElseThrow().username());
            assertEquals(Optional.of(new Secret("p")), config.etcd().orElseThrow().password());
        }
    }

    @Test
    void wholeConfigurationInOneVariableSilencesTheOthers() throws Exception {
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", Configs.SMALLEST, "PATRONI_NAME", "x")).config();
        assertEquals("node1", config.name());
    }

    @Test
    void directoryIsMergedInNameOrder() throws Exception {
        Files.writeString(directory.resolve("10-base.yml"), Configs.SMALLEST + "tags: {clonefrom: true, zone: a}\n");
        Files.writeString(directory.resolve("20-more.yaml"), "name: node2\ntags: {clonefrom: null}\npostgresql: {parameters: {work_mem: 8MB}}\n");
        Files.writeString(directory.resolve("30-ignored.txt"), "name: node3\n");
        AgentConfig config = ConfigLoader.load(Optional.of(directory), Map.of()).config();
        assertEquals("node2", config.name());
        assertEquals(Map.of("zone", "a"), config.tags().all());
        assertEquals("8MB", config.postgresql().parameters().get("work_mem"));
        assertEquals("postgres", config.postgresql().authentication().superuser().username());
    }

    @Test
    void raftBesideEtcdWinsWithAWord() throws Exception {
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST + "etcd: {host: 'e:1'}\n");
        assertEquals(Optional.empty(), loaded.config().etcd());
        assertEquals(List.of(directory + "/m.yml:16: both raft and etcd are given; raft is used"), loaded.warnings());
    }

    @Test
    void groupCanBeUsedWithoutAPeerOfOnesOwn() throws Exception {
        RaftConfig raft = Configs.load(directory, Configs.SMALLEST.replace("self_addr: 127.0.0.1:2380", "partner_addrs: a:1,b:2"))
            .config().raft().orElseThrow();
        assertEquals(Optional.empty(), raft.selfAddr());
        assertEquals(List.of(new HostPort("a", 1), new HostPort("b", 2)), raft.partnerAddrs());
    }

    @Test
    void oldStyleLogins() throws Exception {
        String yaml = Configs.SMALLEST.replaceAll("(?s)  authentication:.*raft:",
            "  pg_rewind: {username: super, password: x}\n  replication: {username: repl}\nraft:");
        PostgresqlConfig postgresql = Configs.load(directory, yaml).config().postgresql();
        assertEquals("super", postgresql.authentication().superuser().username());
        assertEquals("super", postgresql.authentication().rewind().orElseThrow().username());
        assertEquals("repl", postgresql.authentication().replication().username());
        assertTrue(postgresql.tools().usePgRewind());
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf.d/mine.conf", "/etc/postgresql/mine.conf"})
    void ownConfigurationOfTheServerIsNamedAsPostgresqlIncludesIt(String written) throws Exception {
        assertEquals(Optional.of(written), customConf(written));
    }

    @Test
    void ownConfigurationOfTheServerWithoutANameIsNone() throws Exception {
        assertEquals(Optional.empty(), customConf("''"));
    }

    private Optional<String> customConf(String written) throws Exception {
        return Configs.load(directory, Configs.SMALLEST.replace("postgresql:", "postgresql:\n  custom_conf: " + written)).config()
            .postgresql().customConf().map(Path::toString);
    }

    @Test
    void anchorsAndMergeKeys() throws Exception {
        String yaml = Configs.SMALLEST + "tags: &t {zone: a, rack: r1}\nlog:\n  loggers: {<<: *t, zone: info, rack: debug}\n";
        assertEquals(Map.of("zone", "INFO", "rack", "DEBUG"), Configs.load(directory, yaml).config().log().loggers());
    }

    @Test
    void aTagThatIsOffIsNoneButAgainstAPriority() throws Exception {
        assertEquals("{zone=a, num=3}", tags("zone: a, nofailover: false, clonefrom: false, nosync: 'off', num: 3"));
        assertEquals("{nofailover=false, failover_priority=2}", tags("nofailover: false, failover_priority: 2"));
        assertEquals("{sync_priority=2, nosync=false}", tags("sync_priority: 2, nosync: false"));
    }

    private String tags(String yaml) throws Exception {
        return Configs.load(directory, Configs.SMALLEST + "tags: {" + yaml + "}\n").config().tags().all().toString();
    }

    @Test
    void tagsFollowPatronisRules() throws Exception {
        TagsConfig tags = Configs.load(directory, Configs.SMALLEST + "tags: {failover_priority: 0, sync_priority: 0, nostream: 'on', rack: 7}\n")
            .config().tags();
        assertTrue(tags.nofailover() && tags.nosync() && tags.nostream());
        assertEquals(0, tags.failoverPriority());
        assertEquals(Map.of("failover_priority", 0, "sync_priority", 0, "nostream", true, "rack", 7), tags.all());
    }

    @Test
    void flagsThatAreOffAreNoTags() throws Exception {
        assertEquals(Map.of("nosync", false, "sync_priority", 2), Configs.load(directory, Configs.SMALLEST
            + "tags: {nofailover: false, noloadbalance: false, clonefrom: false, nosync: false, nostream: 'off', sync_priority: 2}\n").config().tags().all());
    }

    @Test
    void bootstrapWithNothingInItStillFoundsACluster() throws Exception {
        assertTrue(Configs.load(directory, Configs.SMALLEST + "bootstrap:\n").config().bootstrap().present());
    }

    @Test
    void aPermanentSlotNeedsNoMoreThanAName() throws Exception {
        LoadedConfig loaded = Configs.load(directory, Configs.SMALLEST + "bootstrap:\n  dcs:\n    slots:\n      dr_site:\n      other: {type: physical}\n");
        assertEquals(Map.of("slots", Map.of("dr_site", Map.of(), "other", Map.of("type", "physical"))), loaded.config().bootstrap().dcs());
    }
}
