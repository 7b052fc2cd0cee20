package dev.portolan.benchmarks;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Polling with a timeout, for example to wait until a child process is ready.
 */
public final class Patience {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private Patience() {}

    /**
 * Polls until the probe returns a value.
 * @throws IllegalStateException on timeout or interruption
 */
    public static <T> T until(Duration patience, String what, Supplier<Optional<T>> question) {
        return until(patience, PAUSE, what, question);
    }

    /**
 * Polls at the given interval, for probes that are expensive.
 */
    public static <T> T until(
            Duration patience, Duration pause, String what, Supplier<Optional<T>> question) {
        long end = System.nanoTime() + patience.toNanos();
        while (System.nanoTime() < end) {
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            try {
                Thread.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
        }
        throw new IllegalStateException(
                "timed out waiting for " + what + " after " + patience.toSeconds() + " s");
    }
}
