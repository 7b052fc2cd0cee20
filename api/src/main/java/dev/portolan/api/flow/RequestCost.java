package dev.portolan.api.flow;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The cost model of flow control, in nanoseconds of CPU time. Time on the executing thread is
 * measured, and work on other threads and nodes is estimated. Costs are charged to the user whose
 * {@link RequestPermit#execute} the current thread is running, if any.
 */
public final class RequestCost {
    /** Only seats limit a request up to this cost, which covers a write of about 15 KB. */
    static final long ORDINARY_REQUEST_NANOS = 25_000_000;

    /** Covers parsing, authentication and context switches. */
    static final long NANOS_PER_REQUEST = 500_000;

    /** Starting and ending a watch: two threads, a subscription, and a stream on the event loop. */
    static final long NANOS_PER_WATCH = 10_000_000;

    static final long NANOS_PER_SOCKET_WRITE = 30_000;

    /** Covers TLS, buffer copies and garbage collection. */
    static final long NANOS_PER_NETWORK_BYTE = 20;

    /** Covers replication and the controllers that react to a change on every node. */
    private static final long NANOS_PER_WRITE = 5_000_000;

    /** Deliberately high, because a large log entry delays all other writes. */
    private static final long NANOS_PER_STORED_BYTE = 1_000;

    /**
     * Caps the charge for waiting on a shared thread. Longer waits are probably caused by other
     * users.
     */
    private static final long MAX_DELEGATED_NANOS = 250_000_000;

    private static final long LARGE_OBJECT_BYTES = 128 * 1024;

    private static final ScopedValue<RequestPermit> CURRENT_REQUEST = ScopedValue.newInstance();
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private RequestCost() {}

    /** Charges for a store write. Evaluates {@code bytes} only if there is a user to charge. */
    public static void chargeWrite(LongSupplier bytes) {
        if (CURRENT_REQUEST.isBound()) {
            CURRENT_REQUEST
                    .get()
                    .charge(NANOS_PER_WRITE + NANOS_PER_STORED_BYTE * bytes.getAsLong());
        }
    }

    /**
     * Takes the user's large-object lock for the rest of the request if the object is large.
     * Updating an object needs up to a hundred times its size in memory, so each user updates one
     * at a time.
     */
    public static void lockIfLargeObject(LongSupplier objectBytes) {
        if (CURRENT_REQUEST.isBound()
                && !CURRENT_REQUEST.get().largeObjectLock().isHeldByCurrentThread()
                && objectBytes.getAsLong() > LARGE_OBJECT_BYTES) {
            CURRENT_REQUEST.get().largeObjectLock().lock();
        }
    }

    /**
     * Returns the user's one place in the queue for a slot that all users share. Without a user to
     * charge, each call gets a place of its own.
     */
    public static Semaphore sharedSlotTurn() {
        return CURRENT_REQUEST.isBound()
                ? CURRENT_REQUEST.get().account().sharedSlotTurn
                : new Semaphore(1);
    }

    /** Makes a call that waits for work on another thread, and charges the elapsed time. */
    public static <T> T chargeElapsedTime(Supplier<T> call) {
        long startNanos = System.nanoTime();
        try {
            return call.get();
        } finally {
            if (CURRENT_REQUEST.isBound()) {
                CURRENT_REQUEST
                        .get()
                        .charge(Math.min(System.nanoTime() - startNanos, MAX_DELEGATED_NANOS));
            }
        }
    }

    /** Runs work on the current platform thread, and charges its CPU time. */
    static <T> T chargeCpuTime(RequestPermit permit, Supplier<T> work) {

        long startNanos = THREADS.getCurrentThreadCpuTime();
        try {
            return ScopedValue.where(CURRENT_REQUEST, permit).call(work::get);
        } finally {
            permit.charge(THREADS.getCurrentThreadCpuTime() - startNanos);
            if (permit.largeObjectLock().isHeldByCurrentThread()) {
                permit.largeObjectLock().unlock();
            }
        }
    }
}
