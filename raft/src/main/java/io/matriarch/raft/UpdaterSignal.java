package io.matriarch.raft;

import java.lang.reflect.Method;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signal that wakes Ratis' thread that applies committed entries. Ratis' own signal is lost when it comes just before the wait, so that
 * thread looks ten times a second, and an entry can be applied that much later. This one is kept until somebody has waited for it.
 */
final class UpdaterSignal extends AwaitForSignal {
    private static final Logger LOG = LoggerFactory.getLogger(UpdaterSignal.class);
    private static final String CONSEQUENCE = "Ratis wakes up more often than it needs to";
    /** A signal that Ratis gives to its own one during the replacement is made up for after this time. */
    private static final long LONGEST_WAIT_MILLIS = 1000;

    private final AwaitForSignal kept = new FollowerFeed.Signal();

    UpdaterSignal() {
        super("state machine updater");
    }

    /** Puts one in place of Ratis' own, once for each opened group. Where that fails, the log says so and Ratis' own stays. */
    static void install(RaftServer.Division division) {
        try {
            Object updater = get(get(division, "getState"), "getStateMachineUpdater");
            UpdaterSignal signal = new UpdaterSignal();
            signal.signal();
            FinalField.of(updater.getClass(), "awaitForSignal", CONSEQUENCE).set(updater, signal);
        } catch (ReflectiveOperationException e) {
            LOG.warn("The thread that applies entries cannot be found, so {}: {}", CONSEQUENCE, e.toString());
        }
    }

    private static Object get(Object owner, String getter) throws ReflectiveOperationException {
        Method method = owner.getClass().getDeclaredMethod(getter);
        method.setAccessible(true);
        return method.invoke(owner);
    }

    @Override
    public void await() throws InterruptedException {
        kept.await();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        return kept.await(Math.max(unit.toMillis(time), LONGEST_WAIT_MILLIS), TimeUnit.MILLISECONDS);
    }

    @Override
    public void signal() {
        kept.signal();
    }
}
