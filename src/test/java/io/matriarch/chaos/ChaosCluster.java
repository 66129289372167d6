package io.matriarch.chaos;

import io.matriarch.cluster.Majority;
import io.matriarch.harness.CheapLogins;
import io.matriarch.harness.LongLease;
import io.matriarch.tls.TlsException;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import io.matriarch.users.Await;
import io.matriarch.users.ClusterPlan;
import io.matriarch.users.Login;
import io.matriarch.users.MemberPlan;
import io.matriarch.users.PlayedMember;
import io.matriarch.users.Processes;
import io.matriarch.users.TlsChoices;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Nodes and a repository in network namespaces, with their clients. A JVM can have one at a time. */
final class ChaosCluster implements AutoCloseable {

    private static final Duration STARTUP = Duration.ofMinutes(5);
    private static final long SUPERVISION_MILLIS = 5;
    private static final Pattern HAS_BACKUP = Pattern.compile("(?m)^matriarch_backups\\S* [1-9]");

    private final Mode mode;
    private final Options options;
    private final Layout layout;
    private final Path dir;
    private final NamespaceNetwork network;
    private final Interruptions interruptions;
    private final Repository repository;
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final Timeline timeline = new Timeline();
    private final Ledger ledger;
    private final Clients clients;
    private final Thread onExit = new Thread(this::remove);
    private Optional<SlowLink> link = Optional.empty();
    private Optional<Subscriber> subscriber = Optional.empty();
    private volatile Duration leaseGrowth = Duration.ZERO;
    private volatile boolean closed;

    ChaosCluster(Mode mode, Options options) throws IOException {
        this(mode, options, Layout.ONE_SITE);
    }

    /** Creates the network. {@link #start} does the rest, so that the logs of a failed start can be kept. */
    ChaosCluster(Mode mode, Options options, Layout layout) throws IOException {
        NodeVolume.assumeAvailable();
        this.layout = layout;
        this.mode = mode;
        this.options = options;
        this.ledger = new Ledger(mode, options.loopWait().plus(options.longestLease()).plusSeconds(1));
        this.clients = new Clients(nodes, ledger, timeline);
        this.network = NamespaceNetwork.create(layout.nodes() + 1);
        this.interruptions = new Interruptions(network, nodes, timeline);
        this.repository = new Repository(outside(), outsideHost());
        this.dir = Files.createTempDirectory(Path.of("/dev/shm"), "chaos");
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /** Returns when the clients write and the first backup exists. */
    void start() throws IOException, TlsException {
        start(Map.of());
    }

    /** Does the same, with further environment variables for the agents. */
    void start(Map<String, String> environment) throws IOException, TlsException {
        ServerAccount account = ServerAccount.choose();
        account.own(dir);
        ClusterPlan plan = ChaosPlan.of(dir, options, mode, layout, network);
        plan.members.forEach(member -> member.environment.putAll(environment));
        if (options.hasBackups()) {
            repository.serve(plan);
        }
        if (Subscriber.takesPart(mode, options, layout)) {
            Subscriber.configure(plan);
            subscriber = Optional.of(new Subscriber(this));
        }
        plan.prefix.addAll(account.prefix());
        KeptCertificates.prepare(plan);
        HttpClient http = TlsChoices.trusting(plan.restAuthority).version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2)).build();
        for (MemberPlan planned : plan.members) {
            Files.createSymbolicLink(Files.createDirectory(planned.dir).resolve("bin"), plan.binDir);
            PlayedMember member = new PlayedMember(plan, planned, account, http,
                    () -> timeline.note("  the agent of " + planned.name + " starts"));
            member.writeConfig();
            nodes.add(new Node(member, NodeVolume.mount(planned, account)));
        }
        if (layout == Layout.ZONES) {
            Witness.start(plan, outside(), outsideHost());
        } else if (layout == Layout.TWO_CLUSTERS) {
            link = Optional.of(new SlowLink(network, layout));
        }
        List<Node> standbyCluster = nodes.stream().skip(layout.members()).toList();
        standbyCluster.forEach(Node::keepDown);
        Clients.background(this::supervise);
        Clients.background(this::watchSuspensions);
        Clients.background(this::watchFrozenVoters);
        await("its replicas", () -> isTrueOnPrimary("select count(distinct client_addr) = " + (layout.members() - 1)
                + " from pg_stat_replication where state = 'streaming'"));
        await("the schema", () -> createSchema(plan));
        standbyCluster.forEach(Node::heal);
        if (subscriber.isPresent()) {
            subscriber.get().start(dir);
        }
        if (!options.hasSlots()) {
            clients.stopConsumer();
        }
        clients.start();
        if (LocalWriter.takesPart()) {
            await("local commits", () -> clients.localLedger().count() > 0);
            Await.pause(LocalWriter.NOTICED_MILLIS);
        }
        if (options.hasBackups()) {
            await("the first backup", () -> primary()
                    .filter(node -> HAS_BACKUP.matcher(node.rest().get("/metrics").text()).find()).isPresent());
        }
    }

    private boolean createSchema(ClusterPlan plan) {
        List<String> statements = new ArrayList<>(Clients.SCHEMA);
        statements.addAll(Registers.SCHEMA);
        if (LocalWriter.takesPart()) {
            statements.addAll(LocalWriter.SCHEMA);
        }
        if (options.lease().equals(LongLease.LENGTH)) {
            for (Login login : List.of(plan.superuser, plan.replication, Clients.APP)) {
                statements.add(CheapLogins.statement(login.user(), login.password()));
            }
        }
        primary().flatMap(node -> node.sql().execute(String.join(";", statements)))
                .ifPresent(error -> timeline.note("the schema was not created: " + error));
        return isTrueOnPrimary("select to_regproc('put') is not null");
    }

    private void await(String what, BooleanSupplier condition) {
        BooleanSupplier failed = () -> nodes.stream().anyMatch(node -> !node.unexpectedExits().isEmpty());
        if (!Await.until(() -> failed.getAsBoolean() || condition.getAsBoolean(), STARTUP) || failed.getAsBoolean()) {
            throw new IllegalStateException("the new cluster did not get " + what + "; " + troubles());
        }
        timeline.note("the cluster has " + what);
    }

    private void supervise() {
        List<LogTail> logs = new ArrayList<>();
        for (Node node : nodes) {
            logs.add(new LogTail(node.member().plan().log(), node.name()));
            logs.add(new LogTail(node.postgresLog(), node.name()));
        }
        while (!closed) {
            logs.forEach(log -> log.readInto(timeline));
            nodes.forEach(Node::supervise);
            Await.pause(SUPERVISION_MILLIS);
        }
    }

    private void watchSuspensions() {
        while (!closed) {
            boolean isAnyStarved = nodes.stream().anyMatch(Node::isStarved);
            for (Node node : nodes) {
                // The guard waits for as long as the agent last asked, which is up to ttl after a delay.
                if (isAnyStarved || node.hasFrozenAgent() || node.agent().isEmpty()) {
                    node.suspensions().allowLongerLimit();
                }
                node.suspensions().sample(System.nanoTime());
            }
            Await.pause(Suspensions.SAMPLE_MILLIS);
        }
    }

    /** A frozen voter accepts connections, but never answers. Trying them would delay the samples of suspensions. */
    private void watchFrozenVoters() {
        while (!closed) {
            boolean isAnyFrozen = nodes.stream().anyMatch(Node::hasFrozenAgent);
            for (Node node : nodes) {
                if (isAnyFrozen && node.suspensions().isServerSuspended() && connectsToMajority(node)) {
                    node.suspensions().allowLongerLimit();
                }
            }
            Await.pause(Suspensions.SAMPLE_MILLIS);
        }
    }

    /** Counts the nodes as the voters, as they are at one site. */
    private boolean connectsToMajority(Node from) {
        long accepting = nodes.stream()
                .filter(to -> to == from || from.namespace().connectsTo(to.host(), ChaosPlan.RAFT_PORT)).count();
        return accepting >= Majority.of(nodes.size());
    }

    /** Returns by how much the lease exceeds that of the options in this round. */
    Duration leaseGrowth() {
        return leaseGrowth;
    }

    void setLeaseGrowth(Duration growth) {
        leaseGrowth = growth;
        ledger.setLeaseGrowth(growth);
    }

    Mode mode() {
        return mode;
    }

    Layout layout() {
        return layout;
    }

    Options options() {
        return options;
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    Node node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }

    List<Node> others(Node node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /** Returns the machine of the repository, which is not a node. */
    Namespace outside() {
        return new Namespace(network.prefix(layout.nodes()));
    }

    String outsideHost() {
        return network.host(layout.nodes());
    }

    int siteOf(Node node) {
        return layout.siteOf(node.member().plan());
    }

    List<Node> site(int index) {
        return nodes.stream().filter(node -> siteOf(node) == index).toList();
    }

    List<String> commandLine(Node node, String... words) {
        List<String> command = node.namespace().command(PlayedMember.home() + "/bin/matriarch", "-c",
                node.member().plan().configFile().toString());
        command.addAll(List.of(words));
        return command;
    }

    /** Runs a command on a node. Returns its exit code as the first word, and then its output. */
    String command(Node node, String... words) {
        String result = Processes.run(commandLine(node, words));
        timeline.note("  " + List.of(words) + " on " + node.name() + ": exit code " + result);
        return result;
    }

    /** Does the same outside the nodes, so that no power cut ends the command. */
    String commandOutside(String... words) {
        List<String> command = outside().command(PlayedMember.home() + "/bin/matriarch", "-c",
                nodes.get(0).member().plan().configFile().toString());
        command.addAll(List.of(words));
        String result = Processes.run(command);
        timeline.note(List.of(words) + ": exit code " + result);
        return result;
    }

    /** Returns once one of these nodes leads the Raft group, and the cluster has settled. */
    void placeRaftLeader(List<Node> allowed) {
        Node target = allowed.get(0);
        boolean placed = Await.until(() -> {
            if (allowed.stream().noneMatch(Node::leadsRaft)) {
                timeline.note(InProcess.attempt(target.member().plan().configFile(),
                        "raft", "transfer-leader", target.host() + ":" + ChaosPlan.RAFT_PORT).output());
            }
            Await.pause(Outage.SETTLING_MILLIS);
            return allowed.stream().anyMatch(Node::leadsRaft);
        }, Inspection.TIMEOUT);
        if (!placed) {
            throw new IllegalStateException("the Raft leader did not move; " + troubles());
        }
    }

    Interruptions interruptions() {
        return interruptions;
    }

    Repository repository() {
        return repository;
    }

    Optional<Subscriber> subscriber() {
        return subscriber;
    }

    Timeline timeline() {
        return timeline;
    }

    Ledger ledger() {
        return ledger;
    }

    Clients clients() {
        return clients;
    }

    /** Asks the servers, which takes seconds if one of them is frozen. */
    Optional<Node> primary() {
        return nodes.stream().filter(node -> node.sql().isPrimary()).findFirst();
    }

    boolean isTrueOnPrimary(String query) {
        return primary().flatMap(node -> node.sql().value(query)).filter("t"::equals).isPresent();
    }

    /** Returns the last error or warning of each agent. */
    String troubles() {
        return nodes.stream().map(node -> node.name() + ": " + node.member().trouble())
                .collect(Collectors.joining("; "));
    }

    /** Copies the timeline, the logs and the state of each member to a directory. */
    void keepEvidence(Path kept) throws IOException {
        noteInterrupt();
        Files.createDirectories(kept);
        Files.write(kept.resolve("timeline.log"), timeline.lines());
        for (Node node : nodes) {
            MemberPlan plan = node.member().plan();
            copy(plan.configFile(), kept.resolve(node.name() + ".yml"));
            copy(plan.log(), kept.resolve(node.name() + "-agent.log"));
            copy(node.postgresLog(), kept.resolve(node.name() + "-postgres.log"));
            String files = Shell.output(List.of("sh", "-c",
                    "cd \"$1\" && ls -l . .. pg_wal pg_wal/archive_status && tail -n 50 pg_wal/*.history",
                    "sh", plan.dataDir().toString()));
            Files.write(kept.resolve(node.name() + "-state.txt"), List.of(node.rest().get("/patroni").text(),
                    node.rest().get("/cluster").text(), String.join("\n", node.namespace().titles()), files));
        }
        copy(dir.resolve(Subscriber.LOG), kept.resolve(Subscriber.LOG));
        copy(dir.resolve("s3.log"), kept.resolve("s3.log"));
    }

    private static void copy(Path file, Path copy) throws IOException {
        if (Files.exists(file)) {
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** A test's timeout interrupts its thread, which could then wait for none of the programs that clean up. */
    private void noteInterrupt() {
        if (Thread.interrupted()) {
            timeline.note("the test was interrupted");
        }
    }

    private synchronized void remove() {
        noteInterrupt();
        closed = true;
        clients.close();
        try {
            nodes.forEach(Node::remove);
            subscriber.ifPresent(server -> server.sql().close());
            repository.stop();
        } finally {
            link.ifPresent(SlowLink::close);
            network.close();
            Shell.must(List.of("rm", "-rf", dir.toString()));
        }
    }

    @Override
    public void close() {
        remove();
        Runtime.getRuntime().removeShutdownHook(onExit);
    }
}
