package io.matriarch.agent;

import io.matriarch.ha.RestartGrace;
import io.matriarch.loop.NodeStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the {@link StandIn} for a restart, which shows how long the next agent will need. If a starved primary's lock
 * would expire meanwhile, the restart waits for the end of the starvation. The agent keeps working until then.
 */
final class RestartPreparation {

    private static final Logger LOG = LoggerFactory.getLogger(RestartPreparation.class);
    /** For so long systemd waits for the next sign of life. */
    private static final Duration NOTICE = Duration.ofSeconds(28);

    private final AtomicBoolean requested = new AtomicBoolean();
    private final CountDownLatch insisted = new CountDownLatch(1);

    /** @param startup how long the stand-in took to start, or to fail */
    record Ready(Optional<StandIn> standIn, Duration startup) {
    }

    /** Records a request, and returns whether it is the first. A further one ends the waiting. Any thread. */
    boolean request() {
        boolean first = requested.compareAndSet(false, true);
        if (!first) {
            insisted.countDown();
        }
        return first;
    }

    /**
     * Blocks until the agent may exit.
     *
     * @param status empty while the HA loop does not run; such an agent keeps no lock, and is restarted at once
     */
    Ready await(Path dataDirectory, Supplier<Optional<NodeStatus>> status, SystemdNotices systemd)
            throws InterruptedException {
        while (true) {
            long launched = System.nanoTime();
            Optional<StandIn> standIn = StandIn.launch(dataDirectory, () -> systemd.stillStopping(NOTICE));
            Duration startup = Duration.ofNanos(System.nanoTime() - launched);
            boolean mayWait = insisted.getCount() > 0;
            if (!mayWait || !endangersLock(status.get(), startup)) {
                return new Ready(standIn, startup);
            }
            standIn.ifPresent(StandIn::cancel);
            LOG.warn("The restart is postponed while this primary is starved of CPU: starting a process took {} s, so"
                    + " the leader lock could expire before the next agent runs. Reduce the load or switch over; a"
                    + " second SIGUSR1 restarts regardless.", startup.toSeconds());
            while (mayWait) {
                systemd.stillStopping(NOTICE);
                mayWait = !insisted.await(1, TimeUnit.SECONDS) && endangersLock(status.get(), startup);
            }
        }
    }

    private static boolean endangersLock(Optional<NodeStatus> status, Duration startup) {
        if (status.isEmpty()) {
            return false;
        }
        NodeStatus node = status.get();
        boolean holdsLock = node.lock().lock().isPresent();
        return holdsLock && node.lease().isStarved() && !RestartGrace.suffices(startup, node.settings().ttl());
    }
}
