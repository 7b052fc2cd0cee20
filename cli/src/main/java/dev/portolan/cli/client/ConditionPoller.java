package dev.portolan.cli.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A poller with which commands and the demo wait for a condition. It probes at least once, and
 * measures the timeout on the monotonic clock.
 *
 * @param interval the pause between two probes
 */
public record ConditionPoller(Duration interval) {
    /** One blocking look at the awaited state. */
    public interface Probe<T> {
        T get() throws InterruptedException;
    }

    /** Polls until a result is final or the timeout has passed, and returns the last result. */
    public <T> T poll(Duration timeout, Probe<T> probe, Predicate<T> isFinal)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        T result = probe.get();
        while (!isFinal.test(result) && System.nanoTime() - startNanos < timeout.toNanos()) {
            Thread.sleep(interval);
            result = probe.get();
        }
        return result;
    }

    /** Polls until the probe yields a value, and returns it; empty on timeout. */
    public <T> Optional<T> await(Duration timeout, Probe<Optional<T>> probe)
            throws InterruptedException {
        return poll(timeout, probe, Optional::isPresent);
    }

    /** Returns true if {@code condition} became true before the timeout. */
    public boolean until(Duration timeout, Probe<Boolean> condition) throws InterruptedException {
        return poll(timeout, condition, Boolean::booleanValue);
    }
}
