package dev.portolan.api.flow;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells whether users compete for a node, and divides its seats among them. A request needs a seat
 * while it executes. Every user always has one, so nobody waits for another's slow request. The
 * others are lent in the order of asking: four for each core to a user who is alone, and one for
 * each core while users compete. Thread-safe.
 *
 * <p>Seats are those of Kubernetes' API priority and fairness (KEP-1040), with a flow for each
 * user.
 */
final class Contention {
    /** A user competes with the others for this long after each request. */
    static final Duration MEMORY = Duration.ofSeconds(10);

    private static final int IDLE_SEATS_PER_CORE = 4;

    private final int cores;
    private final LongSupplier nanoTime;

    // guarded by this
    private final Multiset<String> seated = HashMultiset.create();
    private final Deque<Object> borrowers = new ArrayDeque<>();
    private String latestUser = "";
    private long latestRequestNanos;

    /** The time of the last request of anybody but {@link #latestUser}. */
    private long otherRequestNanos;

    Contention(int cores, LongSupplier nanoTime) {
        this.cores = cores;
        this.nanoTime = nanoTime;
        latestRequestNanos = nanoTime.getAsLong() - MEMORY.toNanos();
        otherRequestNanos = latestRequestNanos;
    }

    synchronized void recordRequest(String user) {
        if (!user.equals(latestUser)) {
            otherRequestNanos = latestRequestNanos;
            latestUser = user;
        }
        latestRequestNanos = nanoTime.getAsLong();
    }

    /** Returns true if another user has lately made a request. */
    synchronized boolean affects(String user) {
        long lastNanos = user.equals(latestUser) ? otherRequestNanos : latestRequestNanos;
        return nanoTime.getAsLong() - lastNanos < MEMORY.toNanos();
    }

    /** Returns the most seats that one user can have. */
    int maxSeats() {
        return IDLE_SEATS_PER_CORE * cores;
    }

    /**
     * Waits for a seat. Returns false if the deadline, on the clock of {@link System#nanoTime},
     * passes first.
     */
    synchronized boolean takeSeat(String user, long deadlineNanos) throws InterruptedException {
        var turn = new Object();
        borrowers.add(turn);
        try {
            while (seated.contains(user) && !(turn.equals(borrowers.peek()) && canLendTo(user))) {
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (remainingNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
            seated.add(user);
            return true;
        } finally {
            borrowers.remove(turn);
            notifyAll();
        }
    }

    private boolean canLendTo(String user) {
        int lent = seated.size() - seated.elementSet().size();
        return lent + 1 < (affects(user) ? cores : maxSeats());
    }

    synchronized void releaseSeat(String user) {
        seated.remove(user);
        notifyAll();
    }
}
