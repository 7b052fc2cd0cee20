package dev.portolan.chaos.federation;

import com.google.common.base.Ticker;

import dev.portolan.model.simulation.VirtualTime;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** The wall clock, monotonic clock and timers of a simulated federation. */
final class FederationClock extends Ticker implements InstantSource {
    /** The resolution of the simulation. Every process runs until it is idle once in each step. */
    static final Duration STEP = Duration.ofMillis(250);

    /** The time from which the simulated volume agents count. */
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final VirtualTime time = new VirtualTime();
    private Duration jumped = Duration.ZERO;

    @Override
    public long read() {
        return time.now();
    }

    @Override
    public Instant instant() {
        return START.plusNanos(time.now()).plus(jumped);
    }

    /** Moves every wall clock ahead, and leaves the monotonic clocks. */
    void jump(Duration duration) {
        jumped = jumped.plus(duration);
    }

    Duration jumped() {
        return jumped;
    }

    Duration elapsed() {
        return Duration.ofNanos(time.now());
    }

    void after(Duration delay, Runnable action) {
        time.scheduleAfter(delay.toNanos(), action);
    }

    /** Runs an action in the next step, and then periodically. */
    void every(Duration period, Runnable action) {
        after(
                Duration.ZERO,
                () -> {
                    action.run();
                    after(period, () -> every(period, action));
                });
    }

    void step() {
        time.advance(STEP.toNanos());
    }
}
