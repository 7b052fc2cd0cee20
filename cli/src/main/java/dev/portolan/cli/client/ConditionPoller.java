package dev.portolan.cli.client;

import java.time.Duration;
import java.util.Optional;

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

    /** Polls until the probe yields a value, and returns it; empty on timeout. */
    public <T> Optional<T> await(Duration timeout, Probe<Optional<T>> probe)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        Optional<T> result = probe.get();
        while (result.isEmpty() && System.nanoTime() - startNanos < timeout.toNanos()) {
            Thread.sleep(interval);
            result = probe.get();
        }
        return result;
    }

    /** Returns true if {@code condition} became true before the timeout. */
    public boolean until(Duration timeout, Probe<Boolean> condition) throws InterruptedException {
        return await(timeout, () -> Optional.of(condition.get()).filter(met -> met)).isPresent();
    }
}
