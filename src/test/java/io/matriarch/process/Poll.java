package io.matriarch.process;

import io.matriarch.users.Await;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** The step between two looks at a condition. */
final class Poll {

    private static final long STEP_MILLIS = 50;
    private static final long LONGEST_STEP_MILLIS = 500;
    private static final int PAUSE_PER_CPU_TIME = 20;

    private long cpuBefore = cpuMillis();

    /** Pauses longer after a look that cost this thread much, such as a login. */
    void pauseByCost() {
        long millis = (cpuMillis() - cpuBefore) * PAUSE_PER_CPU_TIME;
        Await.pause(Math.max(STEP_MILLIS, Math.min(millis, LONGEST_STEP_MILLIS)));
        cpuBefore = cpuMillis();
    }

    private static long cpuMillis() {
        return TimeUnit.NANOSECONDS.toMillis(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    static void pause() {
        Await.pause(STEP_MILLIS);
    }
}
