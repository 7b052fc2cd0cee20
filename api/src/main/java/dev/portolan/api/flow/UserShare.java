package dev.portolan.api.flow;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One user's usage of a shared resource, such as connections or buffer bytes, with a per-user limit
 * and a total limit. Light users are exempt from the total limit, so a few heavy users cannot lock
 * out the rest. Thread-safe.
 */
final class UserShare {
    /** Usage up to the per-user limit divided by this number is exempt from the total limit. */
    private static final int GUARANTEED_SHARE_DIVISOR = 64;

    /** The total limit for all users, as a multiple of the per-user limit. */
    private static final int TOTAL_LIMIT_FACTOR = 6;

    private final AtomicLong used = new AtomicLong();
    private final AtomicLong total;
    private final long limit;

    UserShare(long limit, AtomicLong total) {
        this.limit = limit;
        this.total = total;
    }

    /** Adds the amount and returns true if it is within the limits. */
    synchronized boolean tryAdd(long amount) {
        boolean fits = fits(amount);
        if (fits) {
            add(amount);
        }
        return fits;
    }

    boolean fits(long amount) {
        long newUsage = used.get() + amount;
        return newUsage <= limit
                && (newUsage <= limit / GUARANTEED_SHARE_DIVISOR
                        || total.get() + amount <= limit * TOTAL_LIMIT_FACTOR);
    }

    /** Adds the amount without checking the limits. A negative amount releases usage. */
    void add(long amount) {
        used.addAndGet(amount);
        total.addAndGet(amount);
    }

    boolean exceeds(long amount) {
        return used.get() > amount;
    }

    boolean isOverHalf() {
        return exceeds(limit / 2);
    }

    boolean isUnused() {
        return used.get() == 0;
    }
}
