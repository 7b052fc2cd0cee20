package dev.portolan.api.flow;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The flow control state of one user on this node: open requests, watches, buffers and CPU budget.
 * While it competes with others, CPU time is charged to two token buckets: one limits the average
 * rate, and a smaller one that refills faster paces bursts. Thread-safe.
 */
final class UserFlowAccount {
    private static final Logger LOG = LoggerFactory.getLogger(UserFlowAccount.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /**
     * The polling interval of waiting threads. Neither capacity that other users release nor the
     * end of contention notifies this account.
     */
    private static final long RECHECK_NANOS = Duration.ofMillis(250).toNanos();

    private static final String TOO_MUCH_WORK = "has too much work queued";

    /** An anonymous address has seats of its own, so that it takes none from users. */
    private static final int ANONYMOUS_SEATS = 4;

    private static final int BACKLOG_PER_SEAT = 4;

    /** The time between the requests that are read from a user with a backlog. */
    private static final long BACKLOG_INTERVAL_NANOS = Duration.ofMillis(3).toNanos();

    private static final long MAX_READ_DELAY_NANOS = Duration.ofMillis(20).toNanos();

    private static final long MAX_REQUESTS = 2048;
    private static final long MAX_ANONYMOUS_REQUESTS = 512;
    private static final long MAX_POD_STREAMS = 64;
    private static final long MAX_BODY_BYTES = 16 << 20;
    private static final long MAX_OUTPUT_BYTES = 16 << 20;
    private static final int ADMINISTRATOR_FACTOR = 8;
    private static final long MAX_ADMINISTRATOR_WATCHES = 16_384;

    /**
     * The combined usage of a group of accounts, to which a total limit applies. Authenticated
     * users, anonymous clients and administrators each have their own totals.
     */
    record Totals(
            AtomicLong requests,
            AtomicLong watches,
            AtomicLong podStreams,
            AtomicLong bodyBytes,
            AtomicLong outputBytes) {
        Totals() {
            this(
                    new AtomicLong(),
                    new AtomicLong(),
                    new AtomicLong(),
                    new AtomicLong(),
                    new AtomicLong());
        }
    }

    /**
     * Anonymous clients are always charged, and never count as competitors. Administrators are
     * never charged.
     */
    enum Kind {
        ANONYMOUS,
        AUTHENTICATED,
        ADMINISTRATOR
    }

    final Kind kind;

    /**
     * Open requests, excluding watches. Requests beyond half of the limit are rejected, but stay
     * open until their deliberately delayed error response is sent.
     */
    final UserShare requests;

    final UserShare watches;

    /** Open log, exec, attach and port-forward streams, each of which also counts as a watch. */
    final UserShare podStreams;

    final UserShare bodyBytes;

    /**
     * Output that the client has not read. Streams pause at half the limit, which leaves capacity
     * for ordinary requests.
     */
    final UserShare outputBytes;

    /**
     * Bounds the requests that have or await a seat, so that a user's backlog does not crowd the
     * node's queue.
     */
    private final Semaphore seatRequests;

    /** Streams encode one at a time, so that one user occupies one carrier thread at most. */
    final Semaphore encoderSlot = new Semaphore(1, true);

    /** Held by the one request that works on a large object. */
    final ReentrantLock largeObjectLock = new ReentrantLock(true);

    /** Held by the one request that uses or awaits a slot that all users share. */
    final Semaphore sharedSlotTurn = new Semaphore(1, true);

    private final String name;
    private final Contention contention;

    /** Written under the lock of this. */
    private volatile long nextReadAtNanos = System.nanoTime();

    // guarded by this
    private final CpuBudget cpuBudget;
    private final CpuBudget peakCpu;
    private long nextLogAtNanos = System.nanoTime();

    UserFlowAccount(
            String name, Kind kind, UserLimits limits, Totals totals, Contention contention) {
        this.name = name;
        this.kind = kind;
        this.contention = contention;
        seatRequests =
                new Semaphore(
                        kind == Kind.ANONYMOUS ? ANONYMOUS_SEATS : contention.maxSeats(), true);
        boolean isAdministrator = kind == Kind.ADMINISTRATOR;
        long factor = isAdministrator ? ADMINISTRATOR_FACTOR : 1;
        requests =
                new UserShare(
                        kind == Kind.ANONYMOUS ? MAX_ANONYMOUS_REQUESTS : MAX_REQUESTS * factor,
                        totals.requests());
        watches =
                new UserShare(
                        isAdministrator ? MAX_ADMINISTRATOR_WATCHES : limits.maxWatches(),
                        totals.watches());
        podStreams = new UserShare(MAX_POD_STREAMS * factor, totals.podStreams());
        bodyBytes = new UserShare(MAX_BODY_BYTES * factor, totals.bodyBytes());
        outputBytes = new UserShare(MAX_OUTPUT_BYTES * factor, totals.outputBytes());
        cpuBudget = new CpuBudget(limits, System.nanoTime());
        peakCpu = new CpuBudget(limits.peak(), System.nanoTime());
    }

    void recordRequest() {
        if (kind != Kind.ANONYMOUS) {
            contention.recordRequest(name);
        }
    }

    /** Counts a request on a connection with a {@link ReadPacer}. */
    synchronized void recordPacedRequest() {
        if (hasBacklog()) {
            long now = System.nanoTime();
            nextReadAtNanos = now + Math.max(0, nextReadAtNanos - now) + BACKLOG_INTERVAL_NANOS;
        }
    }

    /**
     * Returns the time for which the user's connections should pause before they ask again, or
     * zero.
     */
    long readDelayNanos() {
        long delayNanos = nextReadAtNanos - System.nanoTime();
        return delayNanos > 0 && hasBacklog() ? Math.min(delayNanos, MAX_READ_DELAY_NANOS) : 0;
    }

    /**
     * With so many requests open, a further one could only wait, so reading it later wastes
     * nothing.
     */
    private boolean hasBacklog() {
        return requests.exceeds((long) BACKLOG_PER_SEAT * contention.maxSeats()) && isRationed();
    }

    private boolean isRationed() {
        return kind == Kind.ANONYMOUS || (kind == Kind.AUTHENTICATED && contention.affects(name));
    }

    /**
     * Waits for CPU budget and then for a seat, which {@link #releaseSeat} returns.
     *
     * @throws ThrottledException if the deadline passes first
     */
    void takeSeat(long deadlineNanos) throws InterruptedException {
        acquire(seatRequests, deadlineNanos);
        boolean seated = false;
        try {
            awaitCapacity(false, deadlineNanos);
            seated = kind == Kind.ANONYMOUS || contention.takeSeat(name, deadlineNanos);
        } finally {
            if (!seated) {
                seatRequests.release();
            }
        }
        if (!seated) {
            throw throttled(TOO_MUCH_WORK);
        }
    }

    void releaseSeat() {
        if (kind != Kind.ANONYMOUS) {
            contention.releaseSeat(name);
        }
        seatRequests.release();
    }

    /**
     * Takes a permit of one of this account's semaphores, or throws {@link ThrottledException} at
     * the deadline.
     */
    void acquire(Semaphore semaphore, long deadlineNanos) throws InterruptedException {
        if (!semaphore.tryAcquire(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw throttled(TOO_MUCH_WORK);
        }
    }

    void charge(long cpuNanos) {
        if (cpuNanos > 0 && isRationed()) {
            synchronized (this) {
                long now = System.nanoTime();
                cpuBudget.charge(cpuNanos, now);
                peakCpu.charge(cpuNanos, now);
            }
        }
    }

    /**
     * Returns the time until CPU budget is available.
     *
     * @throws ThrottledException if that is after the deadline
     */
    synchronized long cpuDelayNanos(long deadlineNanos) {
        if (!isRationed()) {
            return 0;
        }
        long now = System.nanoTime();
        long delayNanos = cpuBudget.delayNanos(now);
        if (delayNanos > 0 && delayNanos > deadlineNanos - now) {
            throw throttled("has used up its share of CPU time");
        }
        // The peak rate only delays: a user with budget left is not refused for it.
        return Math.max(delayNanos, Math.min(peakCpu.delayNanos(now), deadlineNanos - now));
    }

    /**
     * Waits until the user has CPU budget and output buffer capacity.
     *
     * @throws ThrottledException if the deadline cannot be met
     */
    synchronized void awaitCapacity(boolean isStream, long deadlineNanos)
            throws InterruptedException {
        while (true) {
            long delayNanos = cpuDelayNanos(deadlineNanos);
            if (delayNanos == 0) {
                if (outputBytes.fits(0) && !(isStream && outputBytes.isOverHalf())) {
                    return;
                }
                delayNanos = Math.min(RECHECK_NANOS, deadlineNanos - System.nanoTime());
                if (delayNanos <= 0) {
                    throw throttled("has too many unread responses");
                }
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(delayNanos, RECHECK_NANOS));
        }
    }

    synchronized void releaseOutput(long bytes) {
        outputBytes.add(-bytes);
        notifyAll();
    }

    synchronized ThrottledException throttled(String reason) {
        long now = System.nanoTime();
        if (now - nextLogAtNanos >= 0) {
            nextLogAtNanos = now + LOG_INTERVAL_NANOS;
            LOG.warn("event=user-throttled user=\"{}\" reason=\"{}\"", name, reason);
        }
        return new ThrottledException(
                "user \"" + name + "\" " + reason,
                1 + (int) TimeUnit.NANOSECONDS.toSeconds(cpuBudget.delayNanos(now)));
    }

    /**
     * Returns true if the account holds nothing and has a full CPU budget, so it can be discarded.
     */
    synchronized boolean isIdle() {
        return requests.isUnused()
                && watches.isUnused()
                && outputBytes.isUnused()
                && cpuBudget.isFull(System.nanoTime());
    }
}
