package dev.portolan.chaos.simulation;

import java.util.random.RandomGenerator;

/**
 * Decides at random whether a fault occurs at an injection point. No fault occurs after {@link #end}.
 */
final class Disturbance {
    private final Faults faults;
    private final RandomGenerator random;
    private boolean over;

    Disturbance(Faults faults, RandomGenerator random) {
        this.faults = faults;
        this.random = random;
    }

    void end() {
        over = true;
    }

    boolean isOver() {
        return over;
    }

/**
 * Returns true with probability {@code 1 / oneIn} if this kind of fault is enabled.
 */
    boolean strikes(Fault kind, int oneIn) {
        return !over && faults.has(kind) && random.nextInt(oneIn) == 0;
    }
}
