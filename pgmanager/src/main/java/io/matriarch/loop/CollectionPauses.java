package io.matriarch.loop;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Logs long pauses of this process for garbage collection, in which no lease is renewed. One thread at a time. */
final class CollectionPauses {

    /** The interval between two renewals of the default lease. */
    private static final long NOTABLE_MILLIS = 500;

    private final LongSupplier totalMillis;
    private final Logger log;
    private long reported;

    /** @param totalMillis the time of all collections so far */
    CollectionPauses(LongSupplier totalMillis, Logger log) {
        this.totalMillis = totalMillis;
        this.log = log;
    }

    static long totalOfThisProcess() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    }

    /** Logs the pauses since the last call, if they were long. It is called about once a second. */
    void check() {
        long total = totalMillis.getAsLong();
        if (total - reported >= NOTABLE_MILLIS) {
            log.warn("the agent was paused for {} ms by its garbage collection; the machine lacks CPU or memory",
                    total - reported);
        }
        reported = total;
    }
}
