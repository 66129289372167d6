package io.matriarch.agent;

import io.matriarch.agent.RestartPreparation.Ready;
import io.matriarch.agent.doctor.ConfigurationRemarks;
import io.matriarch.agent.doctor.MemberDoctor;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberField;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.Credentials;
import io.matriarch.config.GuardMode;
import io.matriarch.config.system.OwnThread;
import io.matriarch.config.RaftConfig;
import io.matriarch.config.system.ThreadLimit;
import io.matriarch.dcs.Background;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.doctor.Finding;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Operation;
import io.matriarch.ha.RestartGrace;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Tick;
import io.matriarch.identity.ForeignAnswers;
import io.matriarch.identity.MemberIdentity;
import io.matriarch.loop.BackupKeeper;
import io.matriarch.loop.EventJournal;
import io.matriarch.loop.HaDriver;
import io.matriarch.loop.HaLoop;
import io.matriarch.loop.HaPorts;
import io.matriarch.loop.HttpPeerProbe;
import io.matriarch.loop.LeaderLockKeeper;
import io.matriarch.loop.MemberCalls;
import io.matriarch.loop.PromotionWarmUp;
import io.matriarch.loop.SharedJournal;
import io.matriarch.loop.StatusBoard;
import io.matriarch.loop.Ticker;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.PostgresSetupException;
import io.matriarch.postgres.StopProgress;
import io.matriarch.postgres.UnledStart;
import io.matriarch.postgres.Volumes;
import io.matriarch.removal.DataEvents;
import io.matriarch.rest.Measurement;
import io.matriarch.rest.MemberReadiness;
import io.matriarch.rest.RestPorts;
import io.matriarch.rest.RestServer;
import io.matriarch.rest.StartingListener;
import io.matriarch.rest.console.LiveConsole;
import io.matriarch.router.Router;
import io.matriarch.tools.Signals;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One agent: its parts put together, started in order, stopped in reverse. */
final class Agent {

    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final Duration STOPPING = Duration.ofSeconds(14);
    private static final Duration CLOSING = Duration.ofSeconds(3);

    private final CompletableFuture<Effect.Exit> ended = new CompletableFuture<>();
    private final FirstRenewal firstRenewal;
    private final StoreAccess store;
    private final MemberPostgres postgres;
    private final MemberTls memberTls;
    private final HttpPeerProbe peers;
    private final StoreDcs dcs;
    private final HaLoop loop;
    private final HaDriver driver;
    private final RestServer rest;
    private final StatusBoard board;
    private final SystemdNotices systemd;
    private final MemberDoctor doctor;
    private final LiveConsole console;
    private final MemberCalls consoleCalls;
    private final MemberCalls readinessCalls;
    private final Routing routing;
    private final BackupKeeper backups;
    private final Optional<EventFile> eventFile;
    private final Path dataDirectory;
    private final ServerLogEcho logEcho;
    private volatile boolean admitted;

    /** What is in the way is found before anything is opened, so that a refused start leaves nothing behind. */
    private Agent(AgentConfig config, Optional<Path> file, Map<String, String> environment, FirstRenewal firstRenewal,
            Volumes volumes) throws IOException, StartupException {
        this.firstRenewal = firstRenewal;
        Twin twin = new Twin(config);
        Ticker ticker = Ticker.system();
        dataDirectory = config.postgresql().dataDir();
        boolean mayHang = volumes.absent(Volumes.HANGING).isPresent();
        Optional<StandIn.Former> former = mayHang ? Optional.empty() : StandIn.Former.of(dataDirectory, ticker);
        if (former.isEmpty()) {
            RestServer.requireFree(config.restapi()); // before the address is asked: its port may be taken by anything
        }
        twin.requireNoneAtOwnAddress();
        boolean primaryMayRun = !mayHang && Files.exists(dataDirectory.resolve("postmaster.pid"))
                && !Files.exists(dataDirectory.resolve("standby.signal"));
        Optional<StartingListener> starting = primaryMayRun && former.isEmpty()
                ? Optional.of(StartingListener.open(config.restapi())) : Optional.empty();
        if (former.isEmpty() && config.router().isPresent()) {
            Router.requireFree(config.router().get());
        }
        FileModes.requireSecret(config.raft(), config.etcdAdapter());
        FileModes.look(file, config.restapi());
        firstRenewal.admit();
        postgres = MemberPostgres.open(config, volumes);
        postgres.server().ifPresent(firstRenewal::attach);
        logEcho = new ServerLogEcho(() -> postgres.server().map(LocalPostgres::logFiles).orElse(List.of()),
                new FileOutputStream(FileDescriptor.out));
        LeaderLockKeeper keeper = firstRenewal.keeper();
        config.raft().filter(raft -> raft.selfAddr().isPresent()).map(raft -> new StallFile(raft.dataDir()))
                .ifPresent(stalls -> keeper.fit().remember(stalls.read(), stalls::write));
        former.ifPresent(standIn -> standIn.prolong(ticker, () -> keeper.hold().validUntil()));
        memberTls = MemberTls.of(config.ctl());
        Optional<Instant> lastWrite = config.raft().filter(raft -> raft.selfAddr().isPresent())
                .flatMap(raft -> RaftLogTime.lastWrite(raft.dataDir()));
        store = StoreAccess.open(config, twin);
        store.openToEtcdClients(config);
        ClusterKeys keys = ClusterKeys.of(config.namespace(), config.scope());
        dcs = new StoreDcs(store.replicated(), keys);
        routing = new Routing(memberTls, dcs::identity);
        board = new StatusBoard(keeper::hold);
        Supplier<MemberIdentity> identity = () -> new MemberIdentity(config.scope(), config.name(),
                dcs.identity().orElse(""), board.systemIdentifier());
        ForeignAnswers foreign = new ForeignAnswers(System::nanoTime);
        peers = new HttpPeerProbe(ticker, memberTls, identity, foreign);
        peers.reserveThreads();
        peers.logInWith(login(config));
        if (LateRemoval.isNoted(config)) {
            board.announceRemoval();
        }
        systemd = new SystemdNotices(environment);
        AgentSettings settings = new AgentSettings(config, file, environment, this::reconfigure, systemd);
        postgres.server().map(LocalPostgres::lastFollowedConfig).ifPresent(settings::beginWith);
        SecureRandom chance = new SecureRandom();
        loop = new HaLoop(new HaPorts(dcs, postgres.port(), peers, ticker, InstantSource.system(), settings,
                () -> new LeaseId(1 + chance.nextLong(Long.MAX_VALUE - 1)), board), keeper,
                new PromotionWarmUp(new OwnThread("promotion-warm-up")).andThen(postgres::explained));
        store.localState().ifPresent(loop::seeRenewals);
        EventJournal events = loop.journal().events();
        config.raft().flatMap(raft -> raft.selfAddr()).ifPresent(address -> events.stamp(JournalEvent.RAFT, address.toString()));
        eventFile = config.raft().filter(raft -> raft.selfAddr().isPresent())
                .map(raft -> new EventFile(raft.dataDir(), new OwnThread("write-events")));
        eventFile.ifPresent(kept -> kept.keep(events));
        SharedJournal.share(events, dcs, new MemberName(config.name()));
        HostEvents host = new HostEvents(events, new MemberName(config.name()));
        Instant started = Instant.now();
        host.started(started, firstRenewal.uptime());
        lastWrite.ifPresent(written -> host.resumed(written, started));
        postgres.onGuardKill(host::killed);
        DataEvents.sendTo(host::touchedData);
        if (postgres.server().filter(LocalPostgres::isLeftInPause).isPresent()) {
            LOG.info("PostgreSQL runs, and its cluster was paused when an agent last checked: it is not managed until the store is read");
            loop.foundPaused();
        }
        driver = new HaDriver(loop, keeper, ticker, ended::complete);
        Figures figures = new Figures(ticker, board, loop.journal(), store::group, certificates(config), this::findings);
        doctor = new MemberDoctor(config, new MemberDoctor.Means(Version.PRODUCT, file, board, ticker, postgres::server, store::group,
                new HttpPeerProbe(ticker, memberTls, identity, foreign), now -> new ConfigurationRemarks(
                FileModes.readable(file, now.restapi()), AgentSettings.complaints(file, environment),
                figures.ends(now.restapi())), postgres::problem, postgres::absent));
        doctor.useJournal(events::events);
        doctor.useForeignAnswers(
                () -> Stream.concat(store.replicated().foreignAnswers().stream(), foreign.recent().stream()).toList());
        backups = new BackupKeeper(board, dcs, dynamic -> postgres.server().flatMap(server -> server.backups().under(dynamic)), ticker, InstantSource.system());
        StopProgress stop = new StopProgress(dataDirectory);
        settings.remarkOn(() -> {
            Map<String, Object> remarks = new HashMap<>(doctor.remarks());
            remarks.putAll(backups.attend());
            remarks.putAll(routing.published(config.postgresql().connectAddress().host()));
            if (stop.advances(postgres.port().task(), ticker.now())) {
                MemberField.CHECKPOINT_ADVANCES.put(remarks, true);
            }
            return remarks;
        });
        readinessCalls = new MemberCalls(ticker, memberTls, identity);
        RestPorts ports = new RestPorts(board, ticker, InstantSource.system(), dcs,
                loop.control(), peers, config.scope(), config.name(), Version.SURFACE,
                figures.andThen(own -> Stream.of(own, routing.measurements(), assessment(),
                        ClusterInfo.of(store.replicated().origin(), keys, board.systemIdentifier()),
                        host.measurements(Instant.now())).flatMap(List::stream).toList()), Optional.of(Version.PRODUCT),
                doctor::document, events, Optional.empty(), () -> postgres.server().flatMap(LocalPostgres::hbaRules), doctor::logIn,
                Optional.of(new MemberReadiness(new ReadinessWiring(store, routing, readinessCalls))));
        consoleCalls = new MemberCalls(ticker, memberTls, identity);
        consoleCalls.logInWith(login(config));
        console = new LiveConsole(ports, new LiveConsole.Sources(doctor::findings, () -> GroupPeers.of(store.group()),
                () -> postgres.server().flatMap(LocalPostgres::progress), consoleCalls, doctor::watched));
        if (starting.isPresent()) {
            starting.get().close();
        }
        rest = former.isPresent() ? former.get().replace(config.restapi(), ports.with(console), now -> keeper.hold().isValidAt(now)) : RestServer.start(config.restapi(), ports.with(console));
    }

    private List<Measurement> assessment() {
        return console.measurements();
    }

    /** Takes over what may change while the process runs. PostgreSQL reads its files again in any case: some are not ours. */
    private void reconfigure(AgentConfig config) {
        postgres.reconfigure(config);
        peers.logInWith(login(config));
        consoleCalls.logInWith(login(config));
        rest.reconfigure(config.restapi());
        doctor.reconfigure(config);
        routing.reconfigure(config.router());
    }

    private List<Finding> findings() {
        return doctor.findings();
    }

    /** What this member says to the REST APIs of the others. */
    static Optional<Credentials> login(AgentConfig config) {
        return config.ctl().authentication().or(() -> config.restapi().authentication());
    }

    /** A transfer of the Raft leadership would delay a switchover or late renewals, and might go to the successor. */
    private boolean leadsCalmly() {
        return board.read().filter(status -> status.isLeaderAt(Ticker.system().now()) && !status.lease().isOverloaded()
                && status.postgres().state() == PostgresState.RUNNING).isPresent();
    }

    /** Those that stay for the life of the process. */
    private static Map<String, Path> certificates(AgentConfig config) {
        Map<String, Path> files = new HashMap<>();
        config.ctl().tls().own().ifPresent(own -> files.put("ctl", own.certificate()));
        config.raft().flatMap(RaftConfig::tls).ifPresent(tls -> files.put("raft", tls.own().certificate()));
        config.etcdAdapter().tls().ifPresent(tls -> files.put("etcd_adapter", tls.own().certificate()));
        return files;
    }

    /**
     * Runs an agent until it ends by itself or is told to.
     *
     * @param firstRenewal begun as early as could be
     * @return the exit code
     * @throws StartupException when it cannot serve
     */
    static int run(AgentConfig config, Optional<Path> file, Map<String, String> environment, FirstRenewal firstRenewal,
            Volumes volumes) throws StartupException {
        // Until there is an agent, nothing runs that would have to be stopped.
        AtomicReference<Runnable> end = new AtomicReference<>(() -> Runtime.getRuntime().halt(AgentLog.end(0)));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end.get().run(), "shutdown"));
        // a reload may come at any time; one that comes before there is an agent waits for it
        CompletableFuture<Agent> begun = new CompletableFuture<>();
        Signals.onHangup(() -> Background.run(LOG, "reload", begun.thenAccept(agent -> agent.loop.control().reload())));
        RestartPreparation restart = new RestartPreparation();
        AtomicReference<Optional<Ready>> leaves = new AtomicReference<>(Optional.empty());
        Signals.onUser(() -> {
            if (restart.request()) { // the thread of the signals has to stay free
                new OwnThread("restart")
                        .execute(() -> restart(restart, Optional.ofNullable(begun.getNow(null)), leaves));
            }
        });
        Agent agent;
        try {
            agent = assemble(config, file, environment, firstRenewal, volumes);
        } catch (StartupException e) {
            end.set(() -> AgentLog.end(1));
            throw e;
        }
        firstRenewal.keeper().fit().started(firstRenewal.age());
        end.set(() -> agent.endOrderly(leaves.get()));
        begun.complete(agent);
        // before the group has formed: units that are started one after another would wait for each other
        agent.systemd.ready();
        agent.systemd.watch(agent::turns);
        AgentPriority.raise();
        if (ServerLogEcho.isInContainer(environment)) {
            agent.logEcho.start();
        }
        agent.admit(config);
        volumes.startRecording();
        agent.firstRenewal.handOver(agent.dcs);
        DetachedOutput.ofStandardError();
        agent.driver.start();
        agent.firstRenewal.close();
        agent.routing.start(config.router());
        agent.doctor.start();
        FullCollections.start(agent.firstRenewal.keeper().fit()::isDelayed);
        if (agent.postgres.server().filter(server -> !server.isGuarded()).isPresent()) {
            LOG.warn("PostgreSQL runs without a guard{}: it outlives an agent that is killed or frozen, and keeps accepting writes when another member"
                    + " takes over", config.guard() == GuardMode.OFF ? " (guard: off)" : "");
        }
        agent.store.keepRaftLeaderAway(agent::leadsCalmly);
        Rehearsal.whenRecording(config, environment);
        Effect.Exit exit = agent.ended.join();
        if (exit.code() == 0) {
            LOG.info(exit.message());
        } else {
            LOG.error(PatroniLevel.CRITICAL, exit.message());
        }
        return exit.code();
    }

    /** Whether the loop is not overdue; one that has not begun yet waits for the store. */
    private boolean turns() {
        return board.read().filter(s -> s.nextTick().plus(s.settings().ttl().multipliedBy(2)).isBefore(Ticker.system().now())).isEmpty();
    }

    /** @throws StartupException when it must not take part; the process then ends with 1 */
    private void admit(AgentConfig config) throws StartupException {
        try {
            Optional<Operation> forReaders = new Admission(dcs, new Twin(config), postgres.port(), store::silence).await(() ->
                    LateRemoval.isNoted(config) || postgres.server().isEmpty() ? Optional.empty() : UnledStart.of(config.postgresql().dataDir(),
                            Duration.ofSeconds(config.postgresql().tools().pgCtlTimeoutSeconds())));
            postgres.clearRuins();
            forReaders.ifPresent(this::startForReaders);
            if (forReaders.isEmpty() && !board.isRemovalPending() && postgres.server().filter(LocalPostgres::isRunning).isEmpty()) {
                PendingRemovalWait.await(config, dcs);
            }
            RemovalAttempt attempt = new RemovalAttempt(dcs, store.localState(),
                    () -> firstRenewal.keeper().hold().lock().isPresent());
            LateRemoval.carryOut(config, attempt, postgres.port(),
                    () -> postgres.server().filter(LocalPostgres::wasPausedLast).isPresent());
            admitted = true;
        } catch (StartupException e) {
            ended.complete(new Effect.Exit(1, e.getMessage()));
            throw e;
        } catch (PostgresSetupException e) {
            ended.complete(new Effect.Exit(1, e.getMessage()));
            throw new StartupException(e.getMessage(), e);
        }
    }

    private void startForReaders(Operation start) {
        LOG.info("the store does not answer: PostgreSQL is started read-only");
        postgres.port().disarm();
        postgres.port().begin(start, Ticker.system().now(), () -> false);
    }

    private static Agent assemble(AgentConfig config, Optional<Path> file, Map<String, String> environment, FirstRenewal firstRenewal,
            Volumes volumes) throws StartupException {
        try {
            return new Agent(config, file, environment, firstRenewal, volumes);
        } catch (PostgresSetupException | IOException e) {
            throw new StartupException(e.getMessage(), e);
        }
    }

    /** Prepares before the shutdown begins, so that SIGTERM can still stop an agent whose restart is postponed. */
    private static void restart(RestartPreparation preparation, Optional<Agent> agent,
            AtomicReference<Optional<Ready>> leaves) {
        Ready ready = new Ready(Optional.empty(), Duration.ZERO);
        if (agent.isPresent()) {
            Agent running = agent.get();
            try {
                ready = preparation.await(running.dataDirectory,
                        () -> running.turns() ? running.board.read() : Optional.empty(), running.systemd);
            } catch (InterruptedException e) {
                LOG.warn("interrupted while preparing the restart", e);
            }
        }
        leaves.set(Optional.of(ready));
        System.exit(0);
    }

    /**
     * The end of the process, whoever asked for it. PostgreSQL is stopped first, while the lock can still be given up.
     *
     * @param leaves present if PostgreSQL goes on running instead, for the next agent
     */
    private void endOrderly(Optional<Ready> leaves) {
        int code = 0;
        systemd.stopping();
        QuietEnd.begin();
        Optional<StandIn> standIn = leaves.flatMap(Ready::standIn);
        Duration startup = leaves.map(Ready::startup).orElse(Duration.ZERO);
        routing.retire();
        try {
            if (!admitted) {
                ended.complete(new Effect.Exit(0, "stopped during startup"));
            }
            if (leaves.isPresent()) {
                loop.leave(startup);
            } else {
                loop.shutdown();
            }
            code = awaitEnd().code();
            standIn.ifPresent(ready -> leaveTo(ready, RestartGrace.after(startup)));
        } catch (TimeoutException e) {
            LOG.error("the agent could not shut down cleanly within {} s, and leaves PostgreSQL as it is", STOPPING.toSeconds());
            code = 1;
        } catch (InterruptedException | java.util.concurrent.ExecutionException e) {
            LOG.error("interrupted while stopping", e);
            code = 1;
        }
        Thread closing = new Thread(this::close, "close");
        closing.setDaemon(true);
        ThreadLimit.attempt(closing::start);
        try {
            closing.join(CLOSING.toMillis());
        } catch (InterruptedException e) {
            LOG.warn("interrupted while closing");
        }
        Runtime.getRuntime().halt(AgentLog.end(code));
    }

    /** What answers for the agent says for how long the lock is proven, or that a replica goes on. */
    private void leaveTo(StandIn standIn, Duration grace) {
        Tick now = Ticker.system().now();
        Optional<Tick> until = firstRenewal.keeper().hold().validUntil();
        if (postgres.server().filter(LocalPostgres::isRunning).isPresent() && until.filter(end -> !now.isBefore(end)).isEmpty()) {
            standIn.takeOver(rest, until.map(end -> end.since(now)).filter(proven -> proven.compareTo(grace) < 0).orElse(grace));
        } else {
            standIn.cancel();
        }
    }

    /** PostgreSQL has the time that it needs to stop, here and on the primary; systemd is told so. */
    private Effect.Exit awaitEnd() throws TimeoutException, InterruptedException, java.util.concurrent.ExecutionException {
        long since = System.nanoTime();
        long waits = 0;
        while (true) {
            try {
                return ended.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                long waitsBefore = waits;
                waits = loop.journal().counts().getOrDefault(Rule.SHUTDOWN_AWAITS_PRIMARY, 0L);
                if (waits > waitsBefore || postgres.port().task().filter(task -> task.isRunning() && task.operation() instanceof Operation.Stop).isPresent()) {
                    since = System.nanoTime();
                    systemd.stillStopping(STOPPING);
                } else if (System.nanoTime() - since > STOPPING.toNanos()) {
                    throw e;
                }
            }
        }
    }

    private void close() {
        firstRenewal.close();
        driver.close();
        backups.close();
        routing.close();
        rest.close();
        eventFile.ifPresent(EventFile::append); // before the store, whose closing may outlast the process
        console.close();
        doctor.close();
        readinessCalls.close();
        peers.close();
        memberTls.close();
        postgres.close();
        logEcho.close();
        dcs.close();
        store.close();
    }
}
