package dev.portolan.chaos.simulation;

import dev.portolan.model.simulation.VirtualTime;

import java.time.Duration;
import java.time.Instant;

/**
 * The simulation's clock and timer queue: {@link VirtualTime} expressed as {@link Instant}s. Not thread-safe.
 */
final class Agenda {
    private final Instant start;
    private final VirtualTime time = new VirtualTime();

    Agenda(Instant start) {
        this.start = start;
    }

    Instant now() {
        return start.plusNanos(time.now());
    }

    /**
 * Schedules a task. A time in the past means as soon as possible.
 */
    void at(Instant date, Runnable what) {
        time.at(Duration.between(start, date).toNanos(), what);
    }

    void after(Duration delay, Runnable what) {
        time.in(delay.toNanos(), what);
    }

    /**
 * Advances the clock and runs every task that becomes due.
 */
    void pass(Duration duration) {
        time.pass(duration.toNanos());
    }
}
