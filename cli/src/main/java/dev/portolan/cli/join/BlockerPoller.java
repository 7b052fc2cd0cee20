package dev.portolan.cli.join;

import dev.portolan.cli.client.ConditionPoller;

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
    private static final ConditionPoller POLLER = new ConditionPoller(Duration.ofMillis(400));

    private BlockerPoller() {}

    /**
     * Polls until there is no blocker. Returns empty on success, or the last blocker on timeout.
     */
    static Optional<String> awaitCleared(
            Supplier<Optional<String>> blocker, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        Set<String> reported = new HashSet<>();
        return POLLER.poll(
                timeout,
                () -> {
                    Optional<String> current = blocker.get();
                    current.filter(reported::add)
                            .ifPresent(text -> progress.accept("waiting: " + text));
                    return current;
                },
                Optional::isEmpty);
    }
}
