package io.matriarch.agent;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.function.BooleanSupplier;
import javax.management.NotificationEmitter;

/**
 * Starts a full garbage collection whenever the old generation has grown by half. Java's serial collector would let it
 * fill the whole heap with garbage first, so a server would in time occupy all of {@code -Xmx}.
 */
final class FullCollections {

    /** Only the serial collector has a pool of this name. */
    private static final String OLD_GENERATION = "Tenured Gen";
    /** After so much more growth, an omitted collection is tried again. */
    private static final long RETRY_BYTES = 2L * 1024 * 1024;

    private FullCollections() {
    }

    /** @param isDelayed whether to omit a collection, which would stop a process that lacks CPU time for seconds */
    static void start(BooleanSupplier isDelayed) {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(OLD_GENERATION)) {
                NotificationEmitter memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
                memory.addNotificationListener((_, _) -> onThreshold(pool, isDelayed), null, null);
                awaitGrowthByHalf(pool);
            }
        }
    }

    /** Java does not report a threshold that is set during a notification and is already exceeded. */
    private static void onThreshold(MemoryPoolMXBean pool, BooleanSupplier isDelayed) {
        do {
            collect(pool, isDelayed);
        } while (hasMissedThreshold(pool));
    }

    /** The pool's own check is always true during a notification. */
    private static boolean hasMissedThreshold(MemoryPoolMXBean pool) {
        long threshold = pool.getUsageThreshold();
        return pool.getUsage().getUsed() >= threshold && threshold < highestRetry(pool);
    }

    private static void collect(MemoryPoolMXBean pool, BooleanSupplier isDelayed) {
        if (isDelayed.getAsBoolean()) {
            pool.setUsageThreshold(Math.min(pool.getUsage().getUsed() + RETRY_BYTES, highestRetry(pool)));
            return;
        }
        System.gc();
        awaitGrowthByHalf(pool);
    }

    /** If two thirds of the pool are alive, this leaves all further collections to Java. */
    private static void awaitGrowthByHalf(MemoryPoolMXBean pool) {
        MemoryUsage usage = pool.getUsage();
        long base = Math.max(usage.getInit(), usage.getUsed());
        pool.setUsageThreshold(Math.min(base + base / 2, usage.getMax()));
    }

    /** Java collects before the maximum is reached, so a retry there would never happen. */
    private static long highestRetry(MemoryPoolMXBean pool) {
        long maximum = pool.getUsage().getMax();
        return maximum - maximum / 8;
    }
}
