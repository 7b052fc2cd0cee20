package dev.portolan.replication.recovery;

import java.time.Duration;
import java.time.Instant;

/**
 * The time of one reconciliation, on both the wall clock and the monotonic clock.
 *
 * @param wall for status timestamps, and for comparison with timestamps from other processes
 * @param uptime monotonic time since the controller started, for measuring waits
 */
public record ReconcileTime(Instant wall, Duration uptime) {}
