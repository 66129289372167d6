package io.matriarch.agent;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.DynamicNumber;
import io.matriarch.config.HostPort;
import io.matriarch.config.RaftConfig;
import io.matriarch.dcs.LeaseRenewals;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.RestartGrace;
import io.matriarch.ha.Tick;
import io.matriarch.loop.LeaderLockKeeper;
import io.matriarch.loop.PrimaryDeadline;
import io.matriarch.loop.Ticker;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.SurvivingPrimary;
import io.matriarch.raft.NodeClients;
import io.matriarch.raft.RemoteStore;
import io.matriarch.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the lock of a primary that outlived its agent while the new agent still starts: what is left of the lease is less
 * than a start takes. The renewals go through the peers of other members.
 *
 * <p>The lock is this member's if the store says so and the guard of the running PostgreSQL watches it under the epoch of
 * that very lock. A thread of its own works from {@link #begin} until the loop takes over or the start fails; renewals end
 * with it, or after {@link RestartGrace#LONGEST}, and then the guard does its work.
 */
final class FirstRenewal implements LeaseRenewals, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FirstRenewal.class);
    private static final Duration HEAD_START = Duration.ofMillis(1200);
    private static final Duration START = Duration.ofSeconds(10);
    /** The first answer takes longer than any later one: all that it needs is loaded and connected meanwhile. */
    private static final Duration ANSWER = Duration.ofMillis(900);
    private static final int TRIES = 4;
    private static final int REHEARSALS = 20;
    private static final long LONGEST_SLEEP_MILLIS = 50;

    private final long began = System.nanoTime();
    private final Ticker ticker = Ticker.system();
    private final BootClock suspendAware;
    private final LeaderLockKeeper keeper;
    private final CountDownLatch admitted = new CountDownLatch(1);
    private final CountDownLatch ahead = new CountDownLatch(1);
    private volatile LeaseRenewals target;
    private volatile boolean ended;
    private volatile PrimaryDeadline deadline = (lock, until) -> { };
    private Thread thread;
    private SurvivingPrimary survivor;
    private LocalPostgres postgres;

    private FirstRenewal(BootClock suspendAware) {
        this.suspendAware = suspendAware;
        keeper = new LeaderLockKeeper(this, ticker, suspendAware);
        keeper.endsNotBefore(suspendAware.now().plus(RestartGrace.LONGEST)); // until the guard has said on what it relies
    }

    /** Looks for a lock to keep, in the background; returns at once. Nothing is touched before {@link #admit}. */
    static FirstRenewal begin(AgentConfig config) throws StartupException {
        FirstRenewal renewal;
        try {
            renewal = new FirstRenewal(new BootClock());
        } catch (IOException e) {
            throw new StartupException("cannot read the uptime of this machine: " + e.getMessage(), e);
        }
        config.raft().filter(r -> r.selfAddr().isPresent() && !r.partnerAddrs().isEmpty())
                .ifPresent(raft -> renewal.start(config, raft));
        return renewal;
    }

    private void start(AgentConfig config, RaftConfig raft) {
        thread = new Thread(() -> {
            try {
                Path data = config.postgresql().dataDir();
                Optional<SurvivingPrimary> found = SurvivingPrimary.find(data);
                if (found.isPresent()) {
                    keeper.outlasts(found.get().deadline());
                    survives(found.get());
                    keep(config, raft, found.get());
                } else if (!SurvivingPrimary.isGuarded(data)) {
                    keeper.endsNotBefore(suspendAware.now());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                ahead.countDown();
            }
        }, "first-renewal");
        thread.setDaemon(true);
        thread.setPriority(Thread.MAX_PRIORITY);
        thread.start();
    }

    /** How long ago the configuration was read. */
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** What keeps the leases of this agent, now and later. */
    LeaderLockKeeper keeper() {
        return keeper;
    }

    /**
     * Goes the ways of a first renewal and of later ones with a lease that does not exist, through the peer of this process:
     * for the record of classes, since they are new to every process that needs them in a hurry.
     */
    static void rehearse(AgentConfig config) {
        RaftConfig raft = config.raft().orElseThrow();
        List<HostPort> self = List.of(raft.selfAddr().orElseThrow());
        try (RemoteStore inHaste = NodeClients.connectInHaste(raft, self);
             RemoteStore later = RemoteStore.connect(self, raft.group(), raft.tls())) {
            rehearse(config, inHaste, raft.leaderLease());
            rehearse(config, later, raft.leaderLease());
        } catch (TlsException e) {
            LOG.warn("warm-up of the first renewal failed: {}", e.getMessage());
        }
    }

    private static void rehearse(AgentConfig config, RemoteStore store, Duration lease) {
        try (StoreDcs partners = new StoreDcs(store, ClusterKeys.of(config.namespace(), config.scope()))) {
            boolean seen = false;
            for (int i = 0; i < REHEARSALS && !seen; i++) {
                seen = partners.lock(ANSWER).isPresent();
            }
            WriteResult refused = partners.renewLock(new LeaseId(1), new Lsn(0), lease, ANSWER).join();
            LOG.info("warmed up the first renewal: {}, {}", seen, refused);
        }
    }

    /**
     * No other agent serves here, so the primary may be taken over. Leaves the processors to the first renewal: returns when
     * it is through, or there is nothing to renew, or it has had its time.
     */
    void admit() {
        admitted.countDown();
        if (thread == null) {
            return;
        }
        try {
            if (!ahead.await(HEAD_START.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("the first renewal takes longer than {} ms", HEAD_START.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keep(AgentConfig config, RaftConfig raft, SurvivingPrimary primary) throws InterruptedException {
        try (RemoteStore store = NodeClients.connectInHaste(raft, raft.partnerAddrs());
             StoreDcs partners = new StoreDcs(store, ClusterKeys.of(config.namespace(), config.scope()))) {
            Optional<LeaderLock> lock = find(partners).filter(l -> l.holder().value().equals(config.name())
                    && l.epoch().value() == primary.epoch());
            if (lock.isPresent() && admitted.await(START.toMillis(), TimeUnit.MILLISECONDS) && lead(partners)) {
                // Reading the dynamic configuration would delay this. The keeper covers what the guard relies on, so a
                // longer lease is not shortened before the loop moves the lock to it.
                renew(lock.get(), raft.leaseKeys().usual(Duration.ofSeconds(DynamicNumber.TTL.least())));
            }
        } catch (TlsException e) {
            LOG.warn("the leader lock cannot be kept through the partners: {}", e.getMessage());
        }
    }

    private Optional<LeaderLock> find(StoreDcs partners) {
        Optional<LeaderLock> lock = Optional.empty();
        for (int i = 0; i < TRIES && !ended && lock.isEmpty(); i++) {
            lock = partners.lock(ANSWER.multipliedBy(1L << i));
        }
        return lock;
    }

    private void renew(LeaderLock lock, Duration lease) throws InterruptedException {
        Tick until = ticker.now().plus(RestartGrace.LONGEST);
        AtomicBoolean first = new AtomicBoolean(true);
        keeper.onProof((held, end) -> {
            deadline.until(held, end);
            ahead.countDown();
            if (first.compareAndSet(true, false)) {
                LOG.info("first renewal of the leader lock {} ms after the configuration was read",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
            }
        });
        keeper.permit(until);
        keeper.adopt(lock, ticker.now(), lease);
        takeOver();
        LOG.info("renewing the leader lock of the running primary while the agent starts");
        while (!ended && ticker.now().isBefore(until)) {
            Tick next = keeper.poll(ticker.now());
            Thread.sleep(Math.max(1, Math.min(LONGEST_SLEEP_MILLIS, next.since(ticker.now()).toMillis())));
        }
    }

    private synchronized void survives(SurvivingPrimary primary) {
        survivor = primary;
    }

    /** The server has been looked at: from now on it talks to its guard itself. */
    synchronized void attach(LocalPostgres opened) {
        postgres = opened;
        if (survivor != null) {
            survivor.close();
        }
        if (keeper.hold().lock().isPresent()) {
            takeOver();
        }
    }

    private synchronized void takeOver() {
        if (postgres == null) {
            survivor.adopt();
            deadline = survivor::feed;
            return;
        }
        deadline = postgres::feed;
        LeaderLock lock = keeper.hold().lock().orElseThrow();
        if (!postgres.isRunning() || !postgres.arm(lock.lease(), lock.epoch())) {
            LOG.warn("the primary that outlived its agent has exited");
        }
    }

    private synchronized boolean lead(LeaseRenewals partners) {
        boolean first = target == null;
        target = first ? partners : target;
        return first;
    }

    /** From now on renewals go this way. */
    synchronized void handOver(LeaseRenewals own) {
        target = own;
    }

    @Override
    public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration duration, Duration timeout) {
        LeaseRenewals way = target;
        return way == null ? notYet() : way.renewLock(lease, flushed, duration, timeout);
    }

    @Override
    public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration life, Duration counted,
                                                    Duration limit, Duration timeout) {
        LeaseRenewals way = target;
        return way == null ? notYet() : way.renewLock(lease, flushed, life, counted, limit, timeout);
    }

    @Override
    public boolean detectsSilence() {
        LeaseRenewals way = target;
        return way != null && way.detectsSilence();
    }

    @Override
    public CompletableFuture<WriteResult> renewSession(LeaseId session, Duration ttl, Duration timeout) {
        LeaseRenewals way = target;
        return way == null ? notYet() : way.renewSession(session, ttl, timeout);
    }

    @Override
    public Duration lasts(LeaseId lease, Duration asked) {
        LeaseRenewals way = target;
        return way == null ? asked : way.lasts(lease, asked);
    }

    private static CompletableFuture<WriteResult> notYet() {
        return CompletableFuture.completedFuture(new WriteResult.Unknown("the store is not there yet"));
    }

    /** Ends the thread of the beginning; the way of the renewals stays. */
    @Override
    public void close() {
        ended = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** Returns the time since the host was booted. */
    Duration uptime() {
        return Duration.ofNanos(suspendAware.now().nanos());
    }
}
