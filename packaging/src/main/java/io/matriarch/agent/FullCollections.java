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

    private FullCollections() {
    }

    /** @param isDelayed whether to omit a collection, which would stop a process that lacks CPU time for seconds */
    static void start(BooleanSupplier isDelayed) {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(OLD_GENERATION)) {
                NotificationEmitter memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
                memory.addNotificationListener((_, _) -> collect(pool, isDelayed), null, null);
                setThreshold(pool);
            }
        }
    }

    private static void collect(MemoryPoolMXBean pool, BooleanSupplier isDelayed) {
        if (!isDelayed.getAsBoolean()) {
            System.gc();
        }
        setThreshold(pool);
    }

    private static void setThreshold(MemoryPoolMXBean pool) {
        MemoryUsage usage = pool.getUsage();
        long base = Math.max(usage.getInit(), usage.getUsed());
        pool.setUsageThreshold(Math.min(base + base / 2, usage.getMax()));
    }
}
