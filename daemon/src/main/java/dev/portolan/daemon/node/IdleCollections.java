package dev.portolan.daemon.node;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Spaces out G1's periodic collections if the heap is large, and while they free nothing. They
 * shrink the heap of a quiet daemon, but each marks all live objects, which takes seconds of CPU
 * time in a large federation. After a burst that has filled the old generation, it brings them
 * forward instead; see {@link BurstCleanup}. With another collector, or without {@code
 * G1PeriodicGCInterval}, this does nothing.
 */
public final class IdleCollections {
    private static final String INTERVAL_OPTION = "G1PeriodicGCInterval";
    private static final String PERIODIC_CAUSE = "G1 Periodic Collection";
    private static final String YOUNG_COLLECTOR = "G1 Young Generation";
    private static final int BACKOFF_FACTOR = 4;
    private static final int MAX_FACTOR = 16;

    /** The used heap that adds one interval. Marking it every 15 s takes about 1 % of a core. */
    private static final long USED_BYTES_PER_FACTOR = 128L << 20;

    private final BurstCleanup cleanup = new BurstCleanup();
    private int factor = 1;

    /** The heap's size at the last collection. */
    private long heapBytes;

    private boolean resizedSincePeriodic;

    /** Follows the collections of this JVM until it ends. */
    public static void limit() {
        HotSpotDiagnosticMXBean options =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long intervalMillis = Long.parseLong(options.getVMOption(INTERVAL_OPTION).getValue());
        if (intervalMillis == 0) {
            return;
        }
        var collections = new IdleCollections();
        BurstCleanup cleanup = collections.cleanup;
        var usualMillis = new AtomicLong(intervalMillis);
        NotificationListener listener =
                (notification, _) -> {
                    var collection =
                            GarbageCollectionNotificationInfo.from(
                                    (CompositeData) notification.getUserData());
                    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
                    if (collection.getGcName().equals(YOUNG_COLLECTOR)) {
                        boolean isPeriodic = collection.getGcCause().equals(PERIODIC_CAUSE);
                        usualMillis.set(
                                intervalMillis
                                        * collections.onYoungCollection(
                                                isPeriodic, heap.getCommitted(), heap.getUsed()));

                    } else {
                        cleanup.onMarking();
                    }
                    long nextMillis =
                            cleanup.interval().map(Duration::toMillis).orElseGet(usualMillis::get);
                    options.setVMOption(INTERVAL_OPTION, Long.toString(nextMillis));
                };
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector.getName().startsWith("G1 ")
                    && collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(listener, null, null);
            }
        }
    }

    /**
     * Returns the factor of the usual interval. The quick collections of a cleanup do not raise it:
     * G1 sleeps through a long interval, even if the next burst shortens it.
     */
    int onYoungCollection(boolean isPeriodic, long newHeapBytes, long usedBytes) {
        boolean isUsual = isPeriodic && cleanup.interval().isEmpty();
        cleanup.onYoungCollection(isPeriodic, usedBytes);
        return intervalFactorAfter(isUsual, newHeapBytes, usedBytes);
    }

    /**
     * Returns the multiple of the configured interval that applies after a young collection. A
     * periodic one shrinks the heap only later.
     */
    synchronized int intervalFactorAfter(boolean isPeriodic, long newHeapBytes, long usedBytes) {
        if (newHeapBytes > heapBytes + heapBytes / 8) {
            factor = 1;
        }
        resizedSincePeriodic |= newHeapBytes != heapBytes;
        heapBytes = newHeapBytes;
        if (isPeriodic) {
            factor =
                    Math.clamp(
                            resizedSincePeriodic
                                    ? usedBytes / USED_BYTES_PER_FACTOR
                                    : (long) BACKOFF_FACTOR * factor,
                            1,
                            MAX_FACTOR);
            resizedSincePeriodic = false;
        }
        return factor;
    }
}
