package io.matriarch.postgres;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.config.BootstrapConfig;
import io.matriarch.config.HbaRules;
import io.matriarch.config.OwnThread;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.CallbackAction;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.Drained;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.RewindAdvice;
import io.matriarch.ha.SlotStep;
import io.matriarch.ha.TaskProgress;
import io.matriarch.ha.Tick;
import io.matriarch.postgres.archive.ArchiveAccess;
import io.matriarch.postgres.archive.BacklogArchiver;
import io.matriarch.postgres.archive.PredecessorWal;
import io.matriarch.postgres.backup.LocalBackups;
import io.matriarch.postgres.backup.LocalRestoreSite;
import io.matriarch.postgres.backup.RepositoryClone;
import io.matriarch.postgres.upgrade.LocalUpgradeSite;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A PostgreSQL server on this machine, run by the server programs. */
public final class LocalPostgres implements Postgres {

    private static final Logger LOG = LoggerFactory.getLogger(LocalPostgres.class);

    private final AtomicReference<ServerSettings> settings;
    private final DataDirectory dataDirectory;
    private final ConfigCache cache;
    private final OwnConfig ownConfig;
    private final ConfigurationFiles files;
    private final ControlFile control;
    private final Programs programs;
    private final ExitWatch exits = new ExitWatch();
    private final ServerLog log;
    private final Guard guard;
    private final ServerProcess server;
    private final Premises premises;
    private final LocalSql sql;
    private final FollowedSource followed;
    private final Slots slots;
    private final Heartbeat heartbeat;
    private final Monitor monitor;
    private final OperationRunner runner;
    private final Cut cut;
    private final Hooks hooks;
    private final Drain drain;
    private final HbaReader hba;
    private final BacklogArchiver archiver;
    private final ArchiveAccess archive;
    private final Operations operations;
    private final DivergedWal diverged;
    private final WaitingCommits waitingCommits;
    private final PostgresFactFinder facts;
    private final LocalRestoreSite restores;
    private final LocalUpgradeSite upgrades;
    private final Backups.Source backups;
    private volatile Timeline timeline = Timeline.UNKNOWN;
    private boolean applied;
    private boolean reloadWanted;
    private long looks;

    private LocalPostgres(ServerSettings initial, BootstrapConfig bootstrap, Programs programs, GuardSetup guarding) {
        this.programs = programs;
        programs.configure(initial.local().privateSettings().environment());
        settings = new AtomicReference<>(initial);
        PostgresqlConfig local = initial.local();
        dataDirectory = new DataDirectory(local.dataDir());
        cache = new ConfigCache(dataDirectory);
        ownConfig = new OwnConfig(dataDirectory, initial.scope(), local.connectAddress(), bootstrap.dcs());
        files = ConfigurationFiles.judgedBy(programs, dataDirectory, local.configDir().toAbsolutePath().normalize());
        files.renameAsStarted(initial.configBaseName());
        settings.set(files.withStandbysOnDisk(initial));
        control = new ControlFile(dataDirectory.path(), programs);
        log = new ServerLog(dataDirectory);
        guard = Guard.of(guarding, dataDirectory, programs, log, settings::get, exits::tell);
        server = new ServerProcess(dataDirectory, control, programs, log, exits, guard);
        PortCheck ports = new PortCheck(programs);
        premises = new Premises(dataDirectory, ports);
        LocalAddress address = new LocalAddress(dataDirectory, settings::get);
        heartbeat = new Heartbeat(address::ordinary, dataDirectory.pidFile()::refusesConnections, dataDirectory.path());
        sql = new LocalSql(address::ordinary, heartbeat);
        hba = new HbaReader(heartbeat);
        waitingCommits = new WaitingCommits(sql);
        PgPass pgpass = new PgPass(local.pgpass().orElse(dataDirectory.sibling("pgpass")));
        followed = new FollowedSource(files, server, sql, pgpass);
        SlotProofs proofs = new SlotProofs(upstream -> new UpstreamServer(upstream, settings.get(), pgpass));
        slots = new Slots(sql, proofs);
        monitor = new Monitor(dataDirectory, control, server, heartbeat, proofs, exits, settings::get);
        RecoverySync sync = new RecoverySync(() -> programs.binaries().majorVersion(), name -> files.mention(settings.get(), name));
        Starter starter = new Starter(dataDirectory, files, control, server, sql, sync, settings::get);
        Founding founding = new Founding(dataDirectory, programs, files, starter, bootstrap,
                new Founding.Tools(settings::get, address, sql, pgpass));
        hooks = new Hooks(settings::get, programs);
        drain = new Drain(new ClientSessions(sql, server), guard, exits::tell);
        restores = new LocalRestoreSite(dataDirectory, programs, settings::get, exits::tell);
        Operations.Parts parts = new Operations.Parts(dataDirectory, files, control, server, sql, starter,
                new ReplicaCreation(dataDirectory, programs, new BaseBackup(dataDirectory, programs), ports,
                        new RepositoryClone(dataDirectory, programs, restores::unusableBackups)::run),
                new Rewind(dataDirectory, control, files, programs), founding, hooks);
        diverged = new DivergedWal(dataDirectory, sql, new OwnThread("keep-wal"));
        operations = new Operations(parts, settings::get, pgpass, drain, diverged);
        upgrades = new LocalUpgradeSite(parts, programs, settings::get, pgpass, exits::tell);
        backups = dynamic -> LocalBackups.of(settings.get().withDynamic(dynamic), programs, address::ordinary, restores);
        archive = new ArchiveAccess(new ArchiveAccess.Parts(dataDirectory, files, control, server, pgpass), settings::get);
        runner = new OperationRunner(work -> {
            premises.prepare(work.operation(), server, programs, settings.get());
            if (work.operation() instanceof Operation.UpgradeStep step) {
                return upgrades.run(work, step);
            }
            String outcome = work.operation() instanceof Operation.RestoreStep step ? restores.run(work, step, parts)
                    : archive.during(work, operations::run);
            ownConfig.renew();
            return outcome;
        }, exits::tell);
        archiver = new BacklogArchiver(new BacklogArchiver.Parts(dataDirectory, control, server, sql, new ReadyWal(dataDirectory.path(), files, programs),
                new PredecessorWal(dataDirectory, sql, upstream -> new UpstreamServer(upstream, settings.get(), pgpass)),
                () -> runner.running().map(Work::operation)), settings::get);
        facts = new PostgresFactFinder(settings::get, address::ordinary, programs, pgpass, parts, archiver::facts);
        cut = new Cut(new Cut.Parts(dataDirectory, files, control, server, sql), settings::get);
    }

    /**
     * Takes charge of the data directory. A running server is adopted as it is; nothing is started, stopped or written.
     *
     * @param scope         name of the cluster
     * @param member        of this cluster; its {@code application_name} when it replicates
     * @param dynamicConfig the document of the config key as last known, empty when unknown
     * @param guarding      how it is guarded
     * @throws PostgresSetupException when the server cannot be run with this configuration
     */
    public static LocalPostgres open(PostgresqlConfig config, BootstrapConfig bootstrap, String scope, MemberName member,
            Map<String, Object> dynamicConfig, GuardSetup guarding) {
        Premises.refuseRoot();
        return open(new ServerSettings(config, scope, member, dynamicConfig), bootstrap, CommandPrefix.NONE, guarding);
    }

    static LocalPostgres open(ServerSettings settings, BootstrapConfig bootstrap, CommandPrefix prefix, GuardSetup guarding) {
        DataDirectory dataDirectory = new DataDirectory(settings.local().dataDir());
        ServerSettings known = new ConfigCache(dataDirectory).latest(settings);
        PostgresBinaries binaries = FittingPrograms.of(dataDirectory, known.tools());
        known.parameters().warnings().forEach(LOG::warn);
        return new LocalPostgres(known, bootstrap, new Programs(binaries, prefix, known.exported()), guarding);
    }

    /**
     * Why no server could be started here now, with the way out; empty when nothing is known to be in the way. For the time
     * before the first operation. Writes nothing.
     *
     * @param port whether that has to be free, too
     */
    public Optional<String> obstacle(boolean port) {
        return server.postmaster().isPresent() ? Optional.empty() : premises.obstacle(settings.get(), port);
    }

    /**
     * Clears away what an agent before this one was doing when it was killed: its programs that still copy, rewind or
     * found are killed, and a cluster whose founding was cut off is stopped and moved to a name ending in {@code .failed}.
     * To be called before the first operation, when no other agent can be at work here.
     *
     * @throws PostgresSetupException when that cannot be done
     */
    public void clearRuins() {
        diverged.resume();
        premises.clearRuins(server, programs, settings.get());
    }

    /** Why the server cannot be run by the present operating system user; empty when it can. */
    public static Optional<String> rootComplaint() {
        return Premises.rootComplaint();
    }

    @Override
    public PostgresStatus observe(Duration timeout) {
        if (looks++ % 64 == 0) {
            log.bound();
            archiver.start();
        }
        PostgresStatus status = monitor.look(timeout, runner.running());
        timeline = status.timeline();
        archive.observed(status);
        waitingCommits.observed(status);
        return status.withSync(settings.get().standbysOf(status), cut.epoch()).withGuard(guard.state(status.alive()));
    }

    @Override
    public boolean begin(Operation operation, Tick now, BooleanSupplier permit) {
        boolean begun = runner.begin(operation, now, permit);
        archiver.onOperation(operation);
        return begun;
    }

    @Override
    public void advise(RewindAdvice advice) {
        operations.advise(advice);
    }

    @Override
    public void advise(ArchiveAdvice advice) {
        if (runner.running().filter(work -> work.operation() instanceof Operation.Promote).isEmpty()) {
            archive.advise(advice); // a promotion goes by the advice under which it was decided
        }
    }

    @Override
    public Optional<LongTaskStatus> task() {
        return runner.status();
    }

    /** The progress of the base backup or rewind that runs now. Threads: any. */
    @Override
    public Optional<TaskProgress> progress() {
        return runner.running().flatMap(Work::progress);
    }

    @Override
    public boolean wantsHold() {
        return runner.running().filter(Work::wantsHold).isPresent();
    }

    @Override
    public void holdAnnounced() {
        runner.running().filter(Work::wantsHold).ifPresent(Work::holdAnnounced);
    }

    @Override
    public Optional<Drained> takeDrained() {
        return drain.take();
    }

    @Override
    public void acknowledge() {
        runner.acknowledge();
    }

    @Override
    public void cancel(Duration timeout) {
        runner.cancel(timeout);
    }

    @Override
    public boolean fence(Duration timeout) {
        return server.fence(runner.running(), timeout);
    }

    @Override
    public void nudge() {
        server.nudge();
    }

    @Override
    public Optional<WalStreams> streams() {
        return Optional.of(new LocalWalStreams(sql, server));
    }

    @Override
    public boolean resumeReplay() {
        return PausedReplay.resume(sql);
    }

    @Override
    public boolean unblockReplay() {
        return Starter.RecoveryConflicts.resolve(sql, server);
    }

    @Override
    public boolean changeSlots(List<SlotStep> steps) {
        return slots.change(steps);
    }

    @Override
    public Map<String, Object> cachedConfig() {
        return ownConfig.read();
    }

    @Override
    public boolean applySettings(Map<String, Object> dynamicConfig) {
        ownConfig.store(dynamicConfig);
        return apply(settings.get().withDynamic(dynamicConfig));
    }

    /**
     * Takes over the agent's own configuration after it was read anew, and has the server read its files again even when
     * none of ours changed: the user's own, its certificates and what it includes may have. The places of data directory,
     * configuration directory and programs stay as they were.
     */
    public boolean reconfigure(PostgresqlConfig config) {
        reloadWanted = true;
        programs.configure(config.privateSettings().environment());
        return apply(settings.get().withLocal(config));
    }

    private boolean apply(ServerSettings wanted) {
        boolean ofThisRole = !wanted.dependOnRole() || files.areOfReplica() == dataDirectory.isMarkedStandby();
        if (wanted.equals(settings.get()) && applied && !reloadWanted && ofThisRole) {
            return true;
        }
        settings.set(wanted);
        applied = true;
        wanted.warnings().forEach(LOG::warn);
        if (runner.running().isPresent() || dataDirectory.kind() != PostgresStatus.DataDirectory.PRESENT) {
            return true; // the next start writes the files
        }
        try {
            new SettingsWriter(dataDirectory, files, control, server, followed, cut, hooks).write(wanted, reloadWanted);
            reloadWanted = false;
            return true;
        } catch (IOException | SQLException | OperationFailedException e) {
            applied = false;
            LOG.warn("cannot apply the settings: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public boolean setStandbyNames(String names) {
        return setStandbyNames(names, settings.get().standbySlots());
    }

    @Override
    public boolean setStandbyNames(String names, List<String> standbySlots) {
        return standbyNames(Optional.of(names), standbySlots);
    }

    @Override
    public boolean setStandbySlots(List<String> standbySlots) {
        ServerSettings old = settings.get();
        LOG.info("Assigning synchronized_standby_slots to {}", standbySlots);
        reloadWanted = true; // an earlier attempt may have written the file, and failed to reload
        boolean done = apply(old.withStandbySlots(standbySlots));
        settings.updateAndGet(now -> done ? now : old); // the next round repeats a failed attempt
        return done;
    }

    @Override
    public boolean releaseStandbyNames() {
        return standbyNames(Optional.empty(), List.of());
    }

    /** Writes and reloads even when nothing changed: the server may have missed it before. */
    private boolean standbyNames(Optional<String> names, List<String> standbySlots) {
        try {
            if (names.isPresent() && dataDirectory.kind() == PostgresStatus.DataDirectory.PRESENT) {
                files.stripStandbyNames();
            }
            boolean same = settings.get().standbyNames().equals(names) && applied;
            boolean done = apply(settings.get().withStandbyNames(names).withStandbySlots(standbySlots));
            if (done && same && server.postmaster().isPresent()) {
                server.reload();
            }
            return done;
        } catch (IOException | OperationFailedException e) {
            LOG.warn("cannot set synchronous_standby_names: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public Optional<CutVote> cut(Revision epoch, Duration timeout) {
        if (runner.running().isPresent()) {
            LOG.info("not cut for epoch {}: an operation is in progress", epoch);
            return Optional.empty();
        }
        archive.revoke();
        return cut.perform(epoch, timeline, timeout);
    }

    @Override
    public boolean forgetCut() {
        return cut.forget();
    }

    @Override
    public Optional<TimelineHistory> timelineHistory() {
        return dataDirectory.history(timeline);
    }

    @Override
    public void feed(LeaderLock lock, Tick deadline) {
        guard.feed(lock, deadline);
    }

    @Override
    public void spare(LeaderLock lock, Tick until) {
        guard.spare(lock, until);
    }

    @Override
    public void continues(LeaderLock from, LeaderLock to) {
        guard.continues(from, to);
    }

    @Override
    public GuardSight guardSight(Duration patience) {
        return guard.sight(patience);
    }

    @Override
    public boolean arm(LeaseId lease, Revision epoch) {
        return guard.arm(epoch, server.postmaster());
    }

    @Override
    public boolean disarm() {
        return guard.disarm();
    }

    /** Who gets in how; empty while the server does not tell. For one thread, and may take seconds. */
    public Optional<HbaRules> hbaRules() {
        return hba.read();
    }

    @Override
    public Optional<RestoreSite> restoreSite() {
        return Optional.of(restores);
    }

    @Override
    public Optional<UpgradeSite> upgradeSite() {
        return Optional.of(upgrades);
    }

    /** Returns the port for managed backups. */
    public Backups.Source backups() {
        return backups;
    }

    /** Finds out for the doctor. */
    public PostgresFactFinder facts() {
        return facts;
    }

    /** Whether a server of the data directory runs, in whatever state. */
    public boolean isRunning() {
        return server.postmaster().isPresent();
    }

    /** Whether the running server is unguarded, and its last agent, ours or Patroni's, exited during a pause. */
    public boolean isLeftInPause() {
        return isRunning() && cache.saysPaused() && guard.isOff();
    }

    /** Whether a guard that runs says that it watches PostgreSQL under this lock; asked by an agent that comes back. */
    public boolean isWatchedUnder(Revision epoch) {
        return guard.isWatching(epoch);
    }

    /** Whether a guard runs PostgreSQL and kills it when its time has ended. */
    public boolean isGuarded() {
        return guard.isUsed();
    }

    @Override
    public void call(CallbackAction action, PostgresRole role) {
        hooks.call(action, role);
    }

    @Override
    public void onExit(Runnable listener) {
        exits.add(listener);
    }

    @Override
    public void close() {
        runner.cancel(Duration.ofSeconds(5));
        restores.close();
        upgrades.close();
        archiver.close();
        diverged.close();
        archive.close();
        waitingCommits.close();
        hooks.close();
        slots.close();
        heartbeat.close();
        guard.close();
        server.close();
        exits.close();
    }
}
