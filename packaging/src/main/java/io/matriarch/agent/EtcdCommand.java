package io.matriarch.agent;

import io.matriarch.config.ClientCheck;
import io.matriarch.config.ServerTls;
import io.matriarch.etcdapi.AutoCompaction;
import io.matriarch.etcdapi.Entrance;
import io.matriarch.etcdapi.EtcdAdapter;
import io.matriarch.etcdapi.EtcdListening;
import io.matriarch.etcdapi.EtcdPorts;
import io.matriarch.etcdapi.Retention;
import io.matriarch.etcdapi.ServingRules;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.LoneSurvivor;
import io.matriarch.raft.RaftStartException;
import io.matriarch.raft.RatisPeer;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code matriarch etcd FLAGS}: the store alone, started as etcd is. */
final class EtcdCommand {

    static final String VERB = "etcd";
    private static final Logger LOG = LoggerFactory.getLogger(EtcdCommand.class);
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(100);
    /** How long a member looks for the cluster that it is to join. */
    private static final Duration SEARCH = Duration.ofSeconds(10);
    private static final int BAD_USAGE = 2;

    private final EtcdFlags flags;
    private final SystemdNotices systemd = new SystemdNotices(System.getenv());
    /** What is closed at the end, the last first. */
    private final Deque<Runnable> open = new ConcurrentLinkedDeque<>();
    private final AtomicInteger code = new AtomicInteger();

    private EtcdCommand(EtcdFlags flags) {
        this.flags = flags;
    }

    /** Runs until the process is told to end; the result is the exit code of a start that failed, or of a removed member. */
    static int run(List<String> arguments) {
        if (Stream.of("-version", "--version").anyMatch(arguments::contains)) {
            System.out.println("etcd Version: " + EtcdAdapter.VERSION + "\nGit SHA: matriarch-" + Version.PRODUCT + "\nGo Version: none, Java "
                    + Runtime.version().feature() + "\nGo OS/Arch: " + System.getProperty("os.name").toLowerCase(java.util.Locale.ROOT) + "/"
                    + System.getProperty("os.arch"));
            return 0;
        }
        if (Stream.of("-h", "--h", "-help", "--help").anyMatch(arguments::contains)) {
            System.out.print(usage());
            return 0;
        }
        try {
            EtcdFlags flags = EtcdFlags.parse(arguments, System.getenv());
            EtcdLog.begin(flags);
            flags.remarks().forEach(LOG::warn);
            return new EtcdCommand(flags).run();
        } catch (UsageException e) {
            System.err.println(e.getMessage() + "\nSee 'matriarch etcd --help'.");
            return BAD_USAGE;
        } catch (StartupException | RaftStartException | IOException e) {
            LOG.error(e.getMessage());
            return 1;
        }
    }

    private int run() throws StartupException, RaftStartException, IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "shutdown"));
        boolean failed = true;
        try {
            code.set(serve().curedByRestart() ? 1 : 0);
            failed = false;
            return code.get();
        } finally {
            if (failed) {
                code.set(1);
            }
        }
    }

    private RatisPeer.End serve() throws StartupException, RaftStartException, IOException {
        EtcdPlan plan = EtcdPlan.of(flags);
        ServingRules rules = new EtcdServing(flags).rules();
        Optional<Retention> retention = new EtcdServing(flags).retention();
        EtcdTls tls = new EtcdTls(flags, plan.data());
        Optional<ServerTls> secure = tls.clients();
        EtcdListening listening = new EtcdListening(entrances(), advertised(), identity(tls, secure),
                secure.map(ServerTls::clients).orElse(ClientCheck.NONE), tls.terms());
        if (flags.isOn("force-new-cluster") && !plan.fresh()) {
            goOnAlone(plan);
        }
        RatisPeer peer = RatisPeer.start(plan.raft(), plan.options());
        FullCollections.start(peer::isDelayed);
        open.push(peer::close);
        EtcdIds ids = new EtcdIds(plan.founders(), plan.raft().group(), peer.localState());
        EtcdPorts ports = new EtcdPorts(peer.store(), peer.localState(), new PeerGroup(peer, ids, plan.raft().tls().isPresent()), plan.name(), true, rules);
        EtcdAdapter adapter = EtcdAdapter.start(listening, ports);
        open.push(adapter::close);
        retention.ifPresent(kept -> open.push(AutoCompaction.start(kept, ports)::close));
        LOG.info("As with etcd, any client that reaches {} may write until authentication is enabled{}", flags.text("listen-client-urls"),
                secure.filter(x -> x.clients() == ClientCheck.REQUIRED).map(x -> ", if it has a certificate").orElse(""));
        announce(peer, adapter, plan, ids);
        return peer.ended().join();
    }

    private void end() {
        QuietEnd.begin();
        systemd.stopping();
        open.forEach(Runnable::run);
        Runtime.getRuntime().halt(code.get());
    }

    private static Optional<TlsIdentity> identity(EtcdTls flags, Optional<ServerTls> tls) throws StartupException {
        if (tls.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(TlsIdentity.open("etcd", Optional.of(tls.get().own()), tls.get().authority(), flags.clientRules()).watched());
        } catch (TlsException e) {
            throw new StartupException(e.getMessage(), e);
        }
    }

    private List<Entrance> entrances() {
        List<Entrance> entrances = new ArrayList<>();
        Stream.of("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls").forEach(flag -> flags.urls(flag).forEach(url ->
                entrances.add(new Entrance(url.address(), url.secure(), flag.equals("listen-metrics-urls")))));
        return entrances;
    }

    private List<String> advertised() {
        return flags.words(flags.isGiven("advertise-client-urls") ? "advertise-client-urls" : "listen-client-urls");
    }

    /** Where there is no need, nothing is done: the flag may have been left in a script. */
    private static void goOnAlone(EtcdPlan plan) {
        try (LoneSurvivor survivor = LoneSurvivor.open(plan.raft())) {
            LOG.warn("--force-new-cluster: this member continues as the only voter, which may {}", survivor.confirmation());
            survivor.found();
        } catch (RaftStartException e) {
            LOG.warn("--force-new-cluster has no effect: {}", e.getMessage());
        }
    }

    /** Supervisors of etcd wait for these words; they come when the store can be read and written. */
    private void announce(RatisPeer peer, EtcdAdapter adapter, EtcdPlan plan, EtcdIds ids) throws StartupException {
        boolean ready = false;
        long begun = System.nanoTime();
        while (!ready && !peer.ended().isDone()) {
            ready = peer.localState().current(ROUND).join() && adapter.published().join();
            if (!ready && plan.fresh() && plan.raft().part().joins() && System.nanoTime() - begun > SEARCH.toNanos()
                    && peer.status().formation() == GroupStatus.Formation.WAITING) {
                throw new StartupException("cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs: "
                        + peer.status().explanation());
            }
            if (!ready) {
                LockSupport.parkNanos(BETWEEN_ROUNDS.toNanos());
            }
        }
        if (ready) {
            if (!plan.raft().part().joins()) {
                ids.note(peer.store(), ROUND);
            }
            LOG.info("published {name:{} clientURLs:{}} to the cluster", plan.name(), advertised());
            LOG.info("enabled capabilities for version {}", EtcdAdapter.CAPABILITIES);
            LOG.info("ready to serve client requests");
            systemd.ready();
        }
    }

    static String usage() {
        return "Usage:\n\n  etcd [flags]\n    Start a member.\n\n  etcd --version\n  etcd --help\n\n"
                + "  etcd --config-file FILE\n    Read all flags from a YAML file and ignore other flags.\n\n"
                + "Example: matriarch etcd --data-dir /var/lib/matriarch/etcd\n" + FlagTable.load().usage();
    }
}
