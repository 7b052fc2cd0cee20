package dev.portolan.daemon.join;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A poller for the waiting steps of {@code join} and {@code unjoin}. A blocker is a message that
 * says why a step is not finished; each distinct one is reported once.
 */
final class BlockerPoller {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private BlockerPoller() {}

    /**
     * Polls until there is no blocker. Returns empty on success, or the last blocker on timeout.
     */
    static Optional<String> awaitCleared(
            Supplier<Optional<String>> blocker, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        Set<String> reported = new HashSet<>();
        Optional<String> current = blocker.get();
        while (current.isPresent() && System.nanoTime() - startNanos < timeout.toNanos()) {
            if (reported.add(current.get())) {
                progress.accept("waiting: " + current.get());
            }
            Thread.sleep(INTERVAL);
            current = blocker.get();
        }
        return current;
    }
}
