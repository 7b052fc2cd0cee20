package dev.portolan.api.flow;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The flow control handle of one request, held from the arrival of its headers to the end of its
 * response. Methods throw {@link ThrottledException} if the user is over a limit. Only {@link
 * #execute} and {@link #encode} block. Thread-safe.
 */
public final class RequestPermit implements AutoCloseable {
    /**
     * Streams may wait longer than requests, because a client whose watch ends does an expensive
     * relist.
     */
    private static final int STREAM_WAIT_FACTOR = 6;

    /** Queue entries, promises and frame headers of one pending write. */
    private static final int WRITE_OVERHEAD_BYTES = 512;

    /** The longest time for which a stream sends without a check of its caller's access. */
    private static final long GUARD_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final UserFlowAccount account;
    private final long maxWaitNanos;
    private final ExecutorService executor;

    private volatile @Nullable Thread ownThread;
    private volatile Runnable guard = () -> {};
    private volatile long guardedAtNanos = System.nanoTime();

    // guarded by this
    private long allowanceNanos;
    private long bodyBytes;
    private boolean isWatch;
    private boolean isPodStream;
    private boolean closed;

    RequestPermit(UserFlowAccount account, Duration maxWait, ExecutorService executor) {
        this.account = account;
        this.maxWaitNanos = maxWait.toNanos();
        this.executor = executor;
        allowanceNanos =
                account.kind == UserFlowAccount.Kind.ANONYMOUS
                        ? 0
                        : RequestCost.ORDINARY_REQUEST_NANOS;
    }

    /** Charges the user for what this request costs beyond an ordinary one. */
    synchronized void charge(long cpuNanos) {
        long freeNanos = Math.min(allowanceNanos, cpuNanos);
        allowanceNanos -= freeNanos;
        account.charge(cpuNanos - freeNanos);
    }

    UserFlowAccount account() {
        return account;
    }

    ReentrantLock largeObjectLock() {
        return account.largeObjectLock;
    }

    /**
     * Charges the fixed request cost, or rejects the request before its body is buffered if it
     * cannot execute in time. Only half of the user's limit on open requests is admitted; the other
     * half is for requests that await their delayed rejection.
     */
    public void admit() {
        if (account.requests.isOverHalf()) {
            throw account.throttled("has too many open requests");
        }
        var _ = account.cpuDelayNanos(System.nanoTime() + maxWaitNanos);
        charge(RequestCost.NANOS_PER_REQUEST);
    }

    /** Reserves memory for input until the permit is closed. */
    public synchronized void reserveInput(long bytes) {
        if (closed) {
            return;
        }
        if (!account.bodyBytes.tryAdd(bytes)) {
            throw account.throttled("has too many bytes of request bodies in flight");
        }
        bodyBytes += bytes;
        charge(bytes * RequestCost.NANOS_PER_NETWORK_BYTE);
    }

    /** Counts the request as a watch from now on. */
    public synchronized void startWatch() {
        if (closed) {
            return;
        }
        allowanceNanos = 0; // A watch needs no seat, so only its price limits it.
        charge(RequestCost.NANOS_PER_WATCH);
        if (!account.watches.tryAdd(1)) {
            throw account.throttled("has too many open watches");
        }
        isWatch = true;
        account.requests.add(-1);
    }

    /** Counts the request as a stream to a member's pod, and as a watch, from now on. */
    public synchronized void startPodStream() {
        if (closed) {
            return;
        }
        if (!account.podStreams.tryAdd(1)) {
            throw account.throttled("has too many open log, exec and port-forward streams");
        }
        isPodStream = true;
        startWatch();
    }

    /**
     * Charges for input that passes through a stream, and returns the nanoseconds to wait before
     * reading more.
     */
    public long chargeStreamInput(int bytes) {
        charge(RequestCost.NANOS_PER_SOCKET_WRITE + bytes * RequestCost.NANOS_PER_NETWORK_BYTE);
        return account.cpuDelayNanos(System.nanoTime() + Long.MAX_VALUE / 2);
    }

    /**
     * Starts to serve a request that will not become a stream. A user's only open request gets a
     * platform thread at once, which saves {@link #execute} two of its four thread switches. Any
     * other may have to queue, and so starts on {@code virtualThreads}.
     */
    public void start(Runnable request, Executor virtualThreads) {
        if (account.kind != UserFlowAccount.Kind.AUTHENTICATED || account.requests.exceeds(1)) {
            virtualThreads.execute(request);
            return;
        }
        executor.execute(() -> {
            ownThread = Thread.currentThread();
            request.run();
        });
    }

    /**
     * Waits for CPU budget and for a {@linkplain Contention seat}. Then runs the work and charges
     * its CPU time. Administrators skip both waits. Rethrows the work's exceptions.
     */
    public <T> T execute(Supplier<T> work) throws InterruptedException {
        if (account.kind == UserFlowAccount.Kind.ADMINISTRATOR) {
            return work.get();
        }
        long deadlineNanos = System.nanoTime() + maxWaitNanos;
        account.takeSeat(deadlineNanos);
        try {

            return Thread.currentThread().equals(ownThread)
                    ? RequestCost.chargeCpuTime(this, work)
                    : join(executor.submit(() -> RequestCost.chargeCpuTime(this, work)));
        } finally {
            account.releaseSeat();
        }
    }

    /**
     * Makes {@link #encode} run a check every few seconds, at the user's cost.
     *
     * @param check throws to end the stream; must not block
     */
    public void guardOutput(Runnable check) {
        guard = check;
    }

    /**
     * Waits until the user has output buffer capacity, then encodes the next chunk of a stream. The
     * chunk is already counted by {@link #reserveOutput} on return.
     *
     * @param encoder must not block; returns empty if there is nothing to send
     * @param size returns the size of a chunk in bytes
     */
    public <T> Optional<T> encode(Supplier<Optional<T>> encoder, ToIntFunction<T> size)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + maxWaitNanos * STREAM_WAIT_FACTOR;
        if (account.kind == UserFlowAccount.Kind.ADMINISTRATOR) {
            return awaitCapacityAndEncode(encoder, size, deadlineNanos);
        }
        account.acquire(account.encoderSlot, deadlineNanos);
        try {
            return awaitCapacityAndEncode(encoder, size, deadlineNanos);
        } finally {
            account.encoderSlot.release();
            // Yield: virtual threads are not preempted, and a watch that filters out all events
            // never blocks.
            Thread.sleep(Duration.ZERO);
        }
    }

    /**
     * Counts output as unread until {@link #releaseOutput}, even if the permit is closed before.
     */
    public void reserveOutput(int bytes) {
        account.outputBytes.add((long) bytes + WRITE_OVERHEAD_BYTES);
        charge(RequestCost.NANOS_PER_SOCKET_WRITE + bytes * RequestCost.NANOS_PER_NETWORK_BYTE);
    }

    /** Releases output that was written or dropped. */
    public void releaseOutput(int bytes) {
        account.releaseOutput((long) bytes + WRITE_OVERHEAD_BYTES);
    }

    /** Releases the request and its input. Idempotent. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            account.bodyBytes.add(-bodyBytes);
            account.podStreams.add(isPodStream ? -1 : 0);
            (isWatch ? account.watches : account.requests).add(-1);
        }
    }

    private <T> Optional<T> awaitCapacityAndEncode(
            Supplier<Optional<T>> encoder, ToIntFunction<T> size, long deadlineNanos)
            throws InterruptedException {
        account.awaitCapacity(true, deadlineNanos);
        long startNanos = System.nanoTime();
        if (startNanos - guardedAtNanos >= GUARD_INTERVAL_NANOS) {
            guard.run();
            guardedAtNanos = startNanos;
        }
        Optional<T> chunk = encoder.get();
        charge(System.nanoTime() - startNanos);
        chunk.ifPresent(encoded -> reserveOutput(size.applyAsInt(encoded)));
        return chunk;
    }

    private static <T> T join(Future<T> result) throws InterruptedException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            result.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException("a request failed", e);
        }
    }
}
