package dev.portolan.daemon.join;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A poller for the waiting steps of {@code join} and {@code unjoin}. A blocker is a message that says why a step is not finished; each distinct one is reported once.
 */
final class Polling {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private Polling() {}

    /**
 * Polls until there is no blocker. Returns empty on success, or the last blocker on timeout.
 */
    static Optional<String> until(
            Supplier<Optional<String>> obstacle, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        Set<String> reported = new HashSet<>();
        Optional<String> current = obstacle.get();
        while (current.isPresent() && System.nanoTime() - startNanos < timeout.toNanos()) {
            if (reported.add(current.get())) {
                progress.accept("waiting: " + current.get());
            }
            Thread.sleep(INTERVAL);
            current = obstacle.get();
        }
        return current;
    }
}
