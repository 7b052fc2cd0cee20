package dev.portolan.daemon.resolver;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;

/**
 * Keeps a resolver's heap in proportion to its live data. The serial collector of Java 25 collects
 * the old generation only at the maximum heap size, so evicted cache entries would pile up to 1
 * GiB. This thread collects it whenever it has grown by a third. With other collectors it ends at
 * once.
 */
public final class OldGenerationLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(OldGenerationLimiter.class);
    private static final String SERIAL_OLD_GENERATION = "Tenured Gen";
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final long MIN_GROWTH_BYTES = 8L << 20;

    private OldGenerationLimiter() {}

    /** Starts the thread. Closing the result stops it. */
    public static AutoCloseable start() {
        Thread thread =
                Thread.ofPlatform().daemon().name("heap-limit").start(OldGenerationLimiter::run);
        return thread::interrupt;
    }

    private static void run() {
        try {
            for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
                if (pool.getName().equals(SERIAL_OLD_GENERATION)) {
                    limit(pool);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=dns-heap-limit-stopped");
        }
    }

    private static void limit(MemoryPoolMXBean pool) throws InterruptedException {
        while (true) {
            Thread.sleep(CHECK_INTERVAL);
            long liveBytes = pool.getCollectionUsage().getUsed();
            if (pool.getUsage().getUsed() > liveBytes + Math.max(MIN_GROWTH_BYTES, liveBytes / 3)) {
                System.gc();
            }
        }
    }
}
