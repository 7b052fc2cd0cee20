package dev.portolan.model.control;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Named leases in the control cluster's replicated state, each with at most one holder at a time.
 * Blocking and thread-safe.
 */
public interface LeaseStore {
    /**
     * Acquires or renews a lease.
     *
     * @param now the caller's time, which decides whether the lease has expired
     * @return the lease after the call; it has a different holder if the attempt failed
     */
    Lease acquire(String name, String holder, Duration ttl, Instant now);

    /** Releases a lease. Does nothing unless {@code holder} holds it. */
    void release(String name, String holder);

    Optional<Lease> find(String name);

    /**
     * A granted lease.
     *
     * @param expires the time from which another holder may acquire it
     */
    record Lease(String name, String holder, Instant expires) {}
}
