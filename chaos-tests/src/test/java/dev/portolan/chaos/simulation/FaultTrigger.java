package dev.portolan.chaos.simulation;

import java.util.random.RandomGenerator;

/**
 * Decides at random whether a fault occurs at an injection point. No fault occurs after {@link
 * #disable}.
 */
final class FaultTrigger {
    private final EnabledFaults faults;
    private final RandomGenerator random;
    private boolean disabled;

    FaultTrigger(EnabledFaults faults, RandomGenerator random) {
        this.faults = faults;
        this.random = random;
    }

    void disable() {
        disabled = true;
    }

    /** Returns true with probability {@code 1 / oneIn} if this kind of fault is enabled. */
    boolean fires(SimulatedFault kind, int oneIn) {
        return !disabled && faults.contains(kind) && random.nextInt(oneIn) == 0;
    }
}
