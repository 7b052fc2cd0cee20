package dev.portolan.chaos.simulation;

import dev.portolan.model.simulation.VirtualTime;

import java.time.Duration;
import java.time.Instant;

/**
 * The simulation's clock and timer queue: {@link VirtualTime} expressed as {@link Instant}s. Not
 * thread-safe.
 */
final class SimulationClock {
    private final Instant start;
    private final VirtualTime time = new VirtualTime();

    SimulationClock(Instant start) {
        this.start = start;
    }

    Instant now() {
        return start.plusNanos(time.now());
    }

    /** Schedules a task. A time in the past means as soon as possible. */
    void scheduleAt(Instant dueAt, Runnable task) {
        time.scheduleAt(Duration.between(start, dueAt).toNanos(), task);
    }

    void scheduleAfter(Duration delay, Runnable task) {
        time.scheduleAfter(delay.toNanos(), task);
    }

    /** Advances the clock and runs every task that becomes due. */
    void advance(Duration duration) {
        time.advance(duration.toNanos());
    }
}
