package dev.portolan.api.flow;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The cost model of flow control, in nanoseconds of CPU time. Time on the executing thread is measured, and work on other threads and nodes is estimated. Costs are charged to the user whose {@link RequestPermit#execute} the current thread is running, if any.
 */
public final class RequestCost {
    /**
 * Covers parsing, authentication and context switches.
 */
    static final long NANOS_PER_REQUEST = 500_000;

    /** Starting and ending a watch: two threads, a subscription, and a stream on the event loop. */
static final long NANOS_PER_WATCH = 10_000_000;

static final long NANOS_PER_SOCKET_WRITE = 30_000;

    /**
 * Covers TLS, buffer copies and garbage collection.
 */
    static final long NANOS_PER_NETWORK_BYTE = 20;

    /**
 * Covers replication and the controllers that react to a change on every node.
 */
    private static final long NANOS_PER_WRITE = 5_000_000;

    /**
 * Deliberately high, because a large log entry delays all other writes.
 */
    private static final long NANOS_PER_STORED_BYTE = 500;

    /**
 * Caps the charge for waiting on a shared thread. Longer waits are probably caused by other users.
 */
    private static final long MAX_DELEGATED_NANOS = 250_000_000;

    private static final long LARGE_OBJECT_BYTES = 128 * 1024;

    private static final ScopedValue<UserAccount> PAYER = ScopedValue.newInstance();

    private RequestCost() {}

    /**
 * Charges for a store write. Evaluates {@code bytes} only if there is a user to charge.
 */
    public static void chargeWrite(LongSupplier bytes) {
        if (PAYER.isBound()) {
            PAYER.get().charge(NANOS_PER_WRITE + NANOS_PER_STORED_BYTE * bytes.getAsLong());
        }
    }

    /**
 * Takes the user's large-object lock for the rest of the request if the object is large. Updating an object needs up to a hundred times its size in memory, so each user updates one at a time.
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
