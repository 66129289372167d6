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
                memory.addNotificationListener((_, _) -> collect(pool, isDelayed), null, null);
                awaitGrowthByHalf(pool);
            }
        }
    }

    private static void collect(MemoryPoolMXBean pool, BooleanSupplier isDelayed) {
        if (isDelayed.getAsBoolean()) {
            setThreshold(pool, pool.getUsage().getUsed() + RETRY_BYTES);
            return;
        }
        System.gc();
        awaitGrowthByHalf(pool);
    }

    private static void awaitGrowthByHalf(MemoryPoolMXBean pool) {
        MemoryUsage usage = pool.getUsage();
        long base = Math.max(usage.getInit(), usage.getUsed());
        setThreshold(pool, base + base / 2);
    }

    /** Java collects before the maximum is reached, so a threshold there would never be crossed. */
    private static void setThreshold(MemoryPoolMXBean pool, long bytes) {
        long maximum = pool.getUsage().getMax();
        pool.setUsageThreshold(Math.min(bytes, maximum - maximum / 8));
    }
}
