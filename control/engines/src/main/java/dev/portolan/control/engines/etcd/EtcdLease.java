package dev.portolan.control.engines.etcd;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** An etcd lease that is replaced when it has expired. One thread renews it; any may read it. */
final class EtcdLease {
    private static final long NONE = 0;

    /**
     * The lease, and the times at which its last successful renewals were sent.
     *
     * @param renewedNanos by {@link #renew}
     * @param extendedNanos by {@link #renew} or {@link #extend}
     */
    private record State(long id, long renewedNanos, long extendedNanos) {}

    private final Duration timeToLive;
    private final AtomicReference<State> state = new AtomicReference<>(new State(NONE, 0, 0));

    EtcdLease(Duration timeToLive) {
        this.timeToLive = timeToLive;
    }

    long id() {
        return state.get().id();
    }

    boolean isGranted() {
        return id() != NONE;
    }

    /** Returns the time since the last {@link #renew} of a granted lease. */
    Duration sinceRenewal() {
        return Duration.ofNanos(System.nanoTime() - state.get().renewedNanos());
    }

    /** Returns true if etcd may have revoked the lease by now. */
    boolean mayHaveExpired() {
        return !isGranted()
                || System.nanoTime() - state.get().extendedNanos() > timeToLive.toNanos();
    }

    /** Renews the lease or, if there is none, obtains one. Returns false if the old one expired. */
    boolean renew(EtcdConnection etcd) {
        long sentNanos = System.nanoTime();
        boolean hasExpired = isGranted() && !etcd.renewLease(id());
        if (hasExpired) {
            state.set(new State(NONE, 0, 0));
        }
        state.set(
                new State(isGranted() ? id() : etcd.grantLease(timeToLive), sentNanos, sentNanos));
        return !hasExpired;
    }

    /**
     * Renews the lease from any thread, and returns true if that worked. Never gives the lease up,
     * because a member that was cut off may not know it.
     */
    boolean extend(EtcdConnection etcd) {
        long id = id();
        long sentNanos = System.nanoTime();
        if (!etcd.renewLease(id)) {
            return false;
        }
        state.updateAndGet(old ->
                old.id() == id && sentNanos - old.extendedNanos() > 0
                        ? new State(id, old.renewedNanos(), sentNanos)
                        : old);
        return true;
    }
}
