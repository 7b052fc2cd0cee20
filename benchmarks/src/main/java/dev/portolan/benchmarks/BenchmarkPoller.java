package dev.portolan.benchmarks;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polling with a timeout, for example to wait until a child process is ready. */
public final class BenchmarkPoller {
    private static final Duration DEFAULT_INTERVAL = Duration.ofMillis(50);

    private BenchmarkPoller() {}

    /**
     * Polls until the probe returns a value.
     *
     * @throws IllegalStateException on timeout or interruption
     */
    public static <T> T until(Duration timeout, String description, Supplier<Optional<T>> probe) {
        return until(timeout, DEFAULT_INTERVAL, description, probe);
    }

    /** Polls until the condition holds. */
    public static void untilTrue(
            Duration timeout, Duration interval, String description, BooleanSupplier condition) {
        Supplier<Optional<Boolean>> probe =
                () -> Optional.of(condition.getAsBoolean()).filter(holds -> holds);
        var _ = until(timeout, interval, description, probe);
    }

    /** Polls at the given interval, for probes that are expensive. */
    public static <T> T until(
            Duration timeout, Duration interval, String description, Supplier<Optional<T>> probe) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < deadline) {
            Optional<T> result = probe.get();
            if (result.isPresent()) {
                return result.get();
            }
            try {
                Thread.sleep(interval);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + description, e);
            }
        }
        throw new IllegalStateException(
                "timed out waiting for " + description + " after " + timeout.toSeconds() + " s");
    }
}
