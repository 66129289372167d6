package io.matriarch.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads a configuration as Patroni does: a YAML file or a directory of them, with variables of the environment over it.
 *
 * <p>Without a file the variable {@code PATRONI_CONFIGURATION} may hold the whole YAML, and then no other variable
 * counts; without that one the variables alone are the configuration. Every single value has a variable: {@code PATRONI_}
 * and the path in capitals; {@code MATRIARCH_} in front works too and wins, and is the only one where Patroni has none.
 */
public final class ConfigLoader {

    static final String NAMESPACE = "/service";
    static final String WHOLE = "PATRONI_CONFIGURATION";
    private static final String RESERVED_NAME = "__patroni_strict_sync_replica_placeholder__";
    private static final String NO_STORE = "a section raft with self_addr and partner_addrs"
        + " (Can not find suitable configuration of distributed configuration store)";

    private final Reading reading;
    private final Setting.Block root;
    private final Section top;
    private boolean needsStore = true;

    private ConfigLoader(Reading reading, Setting.Block root) {
        this.reading = reading;
        this.root = root;
        this.top = Section.top(reading, root);
    }

    /**
     * Reads the configuration of an agent.
     *
     * @throws ConfigException naming every problem with its place, key, value and what is allowed
     */
    public static LoadedConfig load(Optional<Path> fileOrDirectory, Map<String, String> environment) throws ConfigException {
        return loaded(open(fileOrDirectory, environment));
    }

    /**
     * As {@link #load}, for a check that may run outside the agent's unit. There, a systemd credential that is out of
     * reach is absent, with a warning.
     */
    public static LoadedConfig loadForCheck(Optional<Path> file, Map<String, String> environment)
            throws ConfigException {
        return loaded(openForCheck(file, environment));
    }

    /** As {@link #loadForCheck}, for a witness. */
    public static LoadedWitness loadWitnessForCheck(Path file, Map<String, String> environment) throws ConfigException {
        return witness(openForCheck(Optional.of(file), environment));
    }

    /** Returns whether the configuration names a cluster, as an agent's must. Reads no secret. */
    public static boolean hasScope(Path file, Map<String, String> environment) throws ConfigException {
        return top(Optional.of(file), environment).has("scope");
    }

    private static ConfigLoader openForCheck(Optional<Path> file, Map<String, String> environment)
            throws ConfigException {
        ConfigLoader loader = open(file, environment);
        loader.reading.secretFiles().skipCredentials();
        return loader;
    }

    private static LoadedConfig loaded(ConfigLoader loader) throws ConfigException {
        loader.refuseEmpty();
        AgentConfig config = loader.agent();
        loader.reading.warnOfUnknown(loader.root);
        loader.reading.findings().throwIfBad();
        return new LoadedConfig(config, loader.reading.findings().warnings(), loader.reading.settings(),
            loader.reading.secretFiles().skipped());
    }

    /**
     * Reads the configuration of a witness: only {@code raft}, {@code namespace} and {@code log} count, an agent's file
     * will do.
     *
     * @throws ConfigException as {@link #load}
     */
    public static LoadedWitness loadWitness(Optional<Path> fileOrDirectory, Map<String, String> environment) throws ConfigException {
        return witness(open(fileOrDirectory, environment));
    }

    /** As {@link #loadCopy}, for the section {@code raft} of an agent or a witness. */
    public static RaftConfig loadRaftOfCopy(Path file) throws ConfigException {
        ConfigLoader loader = open(Optional.of(file), Map.of());
        loader.reading.secretFiles().needNone();
        return witness(loader).config().raft();
    }

    private static LoadedWitness witness(ConfigLoader loader) throws ConfigException {
        loader.refuseEmpty();
        String namespace = loader.namespace();
        Optional<RaftConfig> raft = loader.raft(namespace);
        if (raft.isEmpty()) {
            loader.top.missing("raft", "the section raft with self_addr and partner_addrs");
        } else if (!loader.raftSection().has("self_addr")) {
            loader.raftSection().missing("self_addr", "HOST:PORT at which the other peers reach this witness");
        }
        LogConfig log = LogReader.read(loader.top.child("log", "LOG_"));
        EtcdAdapterConfig adapter = StoreReader.adapter(loader.top);
        loader.throwIfBad();
        return new LoadedWitness(new WitnessConfig(namespace, raft.orElseThrow(), log, adapter), loader.reading.findings().warnings(),
            loader.reading.settings());
    }

    /**
     * Reads what a command-line tool needs; unlike an agent it can do with very little, even with nothing at all.
     *
     * @throws ConfigException as {@link #load}
     */
    public static LoadedClient loadClient(Optional<Path> fileOrDirectory, Map<String, String> environment) throws ConfigException {
        ConfigLoader loader = open(fileOrDirectory, environment);
        SecretFiles files = loader.reading.secretFiles();
        Optional<String> scope = loader.top.text("scope");
        String namespace = loader.namespace();
        Section restapi = loader.top.child("restapi", "RESTAPI_");
        Optional<HostPort> address = restapi.address("connect_address", AddressRule.REACHABLE)
            .or(() -> restapi.address("listen", AddressRule.LISTEN).filter(a -> !a.isWildcard()));
        Optional<Credentials> ofServer = files.ifReadable(() -> RestApiReader.authentication(restapi));
        CtlConfig ctl = files.ifReadable(() -> RestApiReader.ctl(loader.top.child("ctl", "CTL_"), restapi));
        Optional<Credentials> login = ctl.authentication().or(() -> ofServer).filter(c -> c.password().isPresent());
        Optional<String> unread = Stream.of("ctl.authentication", "restapi.authentication", "restapi")
            .flatMap(section -> files.unread(section + ".password_file").stream()).findFirst();
        ClientConfig config = new ClientConfig(scope, namespace, address,
            new CtlConfig(login, ctl.insecure(), ctl.tls(), ctl.strictMembers(), unread.filter(why -> login.isEmpty())),
            files.ifReadable(() -> loader.raft(namespace)), loader.etcd());
        loader.throwIfBad();
        return new LoadedClient(config, loader.reading.findings().warnings(), loader.reading.settings());
    }

    /**
     * Reads what a router needs in a process without an agent: {@code router}, {@code scope}, {@code ctl} and {@code log}.
     *
     * @param required whether it is an error that there is none
     * @throws ConfigException as {@link #load}
     */
    public static LoadedRouter loadRouter(Optional<Path> fileOrDirectory, Map<String, String> environment, boolean required) throws ConfigException {
        ConfigLoader loader = open(fileOrDirectory, environment);
        loader.refuseEmpty();
        // A peer that waits for its agent has the agent's file, whose router asks that agent.
        boolean needsAgent = !required && loader.root.entries().containsKey("postgresql") && !RouterReader.namesMembers(loader.top);
        Optional<RouterConfig> router = needsAgent ? Optional.empty() : RouterReader.read(loader.top, loader.top.text("scope"), Optional.empty());
        if (router.isEmpty() && required && loader.reading.findings().problems().isEmpty()) {
            loader.top.missing("router", "the section router with listen and members");
        }
        CtlConfig ctl = router.isEmpty() ? new CtlConfig(Optional.empty(), false)
                : RestApiReader.ctl(loader.top.child("ctl", "CTL_"), loader.top.child("restapi", "RESTAPI_"));
        LogConfig log = LogReader.read(loader.top.child("log", "LOG_"));
        loader.throwIfBad();
        Optional.ofNullable(loader.root.entries().get("router")).filter(section -> !needsAgent)
                .ifPresent(section -> loader.reading.warnOfUnknown(new Setting.Block(Map.of("router", section), section.origin())));
        boolean verifies = ctl.strictMembers() || (ctl.tls().authority().isPresent() && !ctl.insecure());
        return new LoadedRouter(router, new CtlConfig(ctl.authentication(), ctl.insecure(), ctl.tls(), verifies), log, loader.reading.findings().warnings());
    }

    static Section top(Optional<Path> file, Map<String, String> environment) throws ConfigException {
        return open(file, environment).top;
    }

    static AgentConfig loadWithAnyStore(Path file) throws ConfigException {
        return withAnyStore(open(Optional.of(file), Map.of()));
    }

    static AgentConfig loadWithAnyStore(Setting.Block root) throws ConfigException {
        return withAnyStore(new ConfigLoader(new Reading("the configuration", Map.of(), new Findings()), root));
    }

    private static AgentConfig withAnyStore(ConfigLoader loader) throws ConfigException {
        loader.needsStore = false;
        return loader.copy();
    }

    /**
     * Reads a copy of an agent's configuration, which may be that of another host. A secret whose file cannot be read
     * here is absent.
     *
     * @throws ConfigException as {@link #load}
     */
    public static AgentConfig loadCopy(Optional<Path> file, Map<String, String> environment) throws ConfigException {
        ConfigLoader loader = open(file, environment);
        loader.refuseEmpty();
        return loader.copy();
    }

    private AgentConfig copy() throws ConfigException {
        reading.secretFiles().needNone();
        AgentConfig config = agent();
        reading.warnOfUnknown(root);
        reading.findings().throwIfBad();
        return config;
    }

    /** Only who reads all of a configuration, as an agent does, knows which keys mean nothing. */
    private void throwIfBad() throws ConfigException {
        List<String> problems = reading.findings().problems();
        if (!problems.isEmpty()) {
            agent();
            reading.warnOfUnknown(root);
            throw new ConfigException(problems, reading.findings().hints());
        }
    }

    /** The paths of all keys that are looked at when the configuration of an agent is read. */
    static Set<String> knownKeys(Optional<Path> fileOrDirectory, Map<String, String> environment) throws ConfigException {
        ConfigLoader loader = open(fileOrDirectory, environment);
        loader.agent();
        return loader.reading.knownKeys();
    }

    private static ConfigLoader open(Optional<Path> fileOrDirectory, Map<String, String> environment) throws ConfigException {
        Findings findings = new Findings();
        String whole = environment.getOrDefault(WHOLE, "");
        boolean wholeCounts = fileOrDirectory.isEmpty() && !whole.isEmpty();
        String source = wholeCounts ? "environment " + WHOLE : fileOrDirectory.map(Path::toString).orElse("environment");
        Reading reading = new Reading(source, wholeCounts ? Map.of() : environment, findings,
            new SecretFiles(findings, environment));
        Optional<Setting.Block> root = wholeCounts ? reading.yaml().readText(whole, source)
            : fileOrDirectory.flatMap(reading.yaml()::read);
        findings.throwIfBad();
        return new ConfigLoader(reading, root.orElse(new Setting.Block(Map.of(), new Origin(source))));
    }

    private void refuseEmpty() throws ConfigException {
        if (root.entries().isEmpty() && !reading.hasVariables("")) {
            throw new ConfigException(List.of("Config is empty. Give a file, a directory with *.yml files, or PATRONI_* variables"
                + " (looked in: " + reading.source() + ")"));
        }
    }

    private AgentConfig agent() {
        String scope = keyPart("scope", "the name of the PostgreSQL cluster, without a slash");
        String name = keyPart("name", "the name of this member, unique in the cluster and without a slash");
        if (name.equals(RESERVED_NAME)) {
            top.bad("name", "any name but this one, which is reserved");
        }
        String namespace = namespace();
        Section rest = top.child("restapi", "RESTAPI_");
        RestApiConfig restapi = RestApiReader.read(rest, top.child("console", "CONSOLE_"));
        CtlConfig ctl = RestApiReader.ctl(top.child("ctl", "CTL_"), rest);
        BootstrapConfig bootstrap = BootstrapReader.read(top.child("bootstrap", "BOOTSTRAP_"), root.entries().containsKey("bootstrap"));
        PostgresqlConfig postgresql = PostgresqlReader.read(top.child("postgresql", "POSTGRESQL_"), top,
                bootstrap.fromBackup());
        Optional<RaftConfig> raft = raft(namespace);
        Optional<EtcdConfig> etcd = etcd();
        store(raft, etcd);
        TagsConfig tags = TagsReader.read(top);
        WatchdogConfig watchdog = ProcessReader.watchdog(top.child("watchdog", "WATCHDOG_"));
        GuardMode guard = ProcessReader.guard(top);
        LogConfig log = LogReader.read(top.child("log", "LOG_"));
        top.withoutEffect("thread pools are sized automatically", "thread_pool_size", "thread_stack_size");
        top.withoutEffect("Citus is not supported in this version", "citus");
        // These belong into the dynamic configuration; Patroni ignores them here as well.
        top.withoutEffect("it belongs in the dynamic configuration (bootstrap.dcs, then edit-config)", "ttl", "loop_wait",
            "retry_timeout", "maximum_lag_on_failover", "synchronous_mode", "synchronous_mode_strict", SyncPlacement.KEY, "standby_cluster", "slots");
        AgentConfig config = new AgentConfig(scope, name, namespace, restapi, ctl, bootstrap, postgresql, raft,
            raft.isPresent() ? Optional.empty() : etcd, tags, watchdog, guard, log, StoreReader.adapter(top),
                RouterReader.read(top, Optional.of(scope), Optional.of((restapi.tls().isPresent() ? "https://" : "http://") + restapi.connectAddress())),
                top.text("site").filter(site -> !site.isBlank()));
        Collisions.report(config, reading.findings(), reading.source());
        TrustedLogins.report(config, reading);
        return config;
    }

    private String keyPart(String key, String meaning) {
        String text = top.requiredText(key, meaning);
        if (text.indexOf('/') >= 0) {
            top.bad(key, meaning);
        }
        return text;
    }

    private String namespace() {
        String written = top.find("namespace").filter(Setting.Scalar.class::isInstance).map(s -> ((Setting.Scalar) s).text()).orElse(NAMESPACE);
        String namespace = normalised(written);
        if (top.has("namespace")) {
            top.text("namespace");
        } else {
            top.show("namespace", namespace, Origin.DEFAULT);
        }
        return namespace;
    }

    /** One slash in front, single ones between, none behind; that of nothing but slashes is one. */
    static String normalised(String namespace) {
        return "/" + namespace.trim().replaceAll("/+", "/").replaceAll("^/|/$", "");
    }

    private Section raftSection() {
        return top.child("raft", "RAFT_");
    }

    private Optional<RaftConfig> raft(String namespace) {
        Section bootstrap = top.child("bootstrap");
        reading.findings().warningsOf(() -> DynamicSettings.check(bootstrap)); // used once, and may be stale
        BackupSettings.refuseSecrets(bootstrap);
        return StoreReader.raft(raftSection(), namespace);
    }

    private Optional<EtcdConfig> etcd() {
        Optional<EtcdConfig> old = StoreReader.etcd(top.child("etcd", "ETCD_"), "etcd");
        Optional<EtcdConfig> current = StoreReader.etcd(top.child("etcd3", "ETCD3_"), "etcd3");
        return current.or(() -> old);
    }

    private void store(Optional<RaftConfig> raft, Optional<EtcdConfig> etcd) {
        String advice = "";
        for (PatroniFile.Store other : List.of(PatroniFile.Store.CONSUL, PatroniFile.Store.ZOOKEEPER, PatroniFile.Store.EXHIBITOR,
                PatroniFile.Store.KUBERNETES)) {
            top.child(other.section());
            if (top.has(other.section())) {
                top.withoutEffect("this store is not supported; use the raft section instead. " + other.wayToMigrate(), other.section());
                advice = ". The agent cannot use " + other.section() + ". " + other.wayToMigrate();
            }
        }
        if (needsStore && raft.isEmpty() && etcd.isEmpty()) {
            reading.findings().missing(reading.source(), "raft", NO_STORE + advice);
        }
        if (raft.isEmpty() && etcd.filter(e -> e.section().equals("etcd")).isPresent()) {
            reading.findings().warn(top.origin("etcd"), "etcd: the etcd v2 API is not supported, so v3 is used, as with an etcd3 section; v2 keys are not"
                    + " visible. " + PatroniFile.Store.ETCD.wayToMigrate());
        }
        if (raft.isPresent() && etcd.isPresent()) {
            reading.findings().warn(top.origin(etcd.get().section()), "both raft and " + etcd.get().section()
                + " are given; raft is used");
        }
    }
}
