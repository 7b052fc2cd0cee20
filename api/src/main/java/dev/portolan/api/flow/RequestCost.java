package dev.portolan.api.flow;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The prices of work, in CPU time. The executing thread is measured. Work that a request causes on
 * other threads and nodes is estimated, and charged to the user for whom the current thread runs
 * {@link RequestPermit#execute}, if any.
 */
public final class RequestCost {
    /** Parsing, authentication and thread switches. */
    static final long NANOS_PER_REQUEST = 500_000;

    /** Starting and ending a watch: two threads, a subscription, and a stream on the event loop. */
static final long NANOS_PER_WATCH = 10_000_000;

static final long NANOS_PER_SOCKET_WRITE = 30_000;

    /** TLS, copies and their garbage. */
    static final long NANOS_PER_NETWORK_BYTE = 20;

    /** Replication, and the loops that react to a change on every node. */
    private static final long NANOS_PER_WRITE = 5_000_000;

    /** High, since all other writes wait behind a large log entry. */
    private static final long NANOS_PER_STORED_BYTE = 500;

    /** A longer wait for a shared loop is more likely due to other users' work. */
    private static final long MAX_DELEGATED_NANOS = 250_000_000;

    private static final long LARGE_OBJECT_BYTES = 128 * 1024;

    private static final ScopedValue<UserAccount> PAYER = ScopedValue.newInstance();

    private RequestCost() {}

    /** Charges a write to the store; {@code bytes} is called only if a user pays. */
    public static void chargeWrite(LongSupplier bytes) {
        if (PAYER.isBound()) {
            PAYER.get().charge(NANOS_PER_WRITE + NANOS_PER_STORED_BYTE * bytes.getAsLong());
        }
    }

    /**
     * Waits, if the object is large, until the user's other requests for large objects have ended.
     * Changing an object takes up to a hundred times its size in memory.
     */
    public static void awaitTurnFor(LongSupplier objectBytes) {
        if (PAYER.isBound()
                && !PAYER.get().largeObject.isHeldByCurrentThread()
                && objectBytes.getAsLong() > LARGE_OBJECT_BYTES) {
            PAYER.get().largeObject.lock();
        }
    }

    /** Makes a call that waits for work on another thread, and charges the elapsed time. */
    public static <T> T delegated(Supplier<T> call) {
        long start = System.nanoTime();
        try {
            return call.get();
        } finally {
            if (PAYER.isBound()) {
                PAYER.get().charge(Math.min(System.nanoTime() - start, MAX_DELEGATED_NANOS));
            }
        }
    }

    /** Runs work on the current platform thread, and charges its CPU time. */
    static <T> T measured(UserAccount payer, Supplier<T> work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        try {
            return ScopedValue.where(PAYER, payer).call(work::get);
        } finally {
            payer.charge(threads.getCurrentThreadCpuTime() - start);
            if (payer.largeObject.isHeldByCurrentThread()) {
                payer.largeObject.unlock();
            }
        }
    }
}
