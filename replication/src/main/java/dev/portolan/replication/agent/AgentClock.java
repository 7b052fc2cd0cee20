package dev.portolan.replication.agent;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The two clocks by which a volume agent judges lease expiry.
 *
 * @param nanos the monotonic clock
 * @param wall the wall clock, which timestamps snapshots and reveals a suspend during which {@code
 *     nanos} stood still
 */
public record AgentClock(LongSupplier nanos, InstantSource wall) {}
