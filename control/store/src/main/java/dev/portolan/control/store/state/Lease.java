package dev.portolan.control.store.state;

import java.time.Instant;

/**
 * A named lease with at most one holder at a time. No node proposes leases, but the log and
 * snapshot formats include them, so the state machine still applies and stores them.
 *
 * @param expires the time from which another holder may acquire it
 */
public record Lease(String name, String holder, Instant expires) {}
