package dev.portolan.daemon.demo;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/** A poller with which the demo waits for a condition, up to a timeout. */
final class ConditionPoller {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final InstantSource clock;

    ConditionPoller(InstantSource clock) {
        this.clock = clock;
    }

    /** Polls until the supplier yields a value, and returns it; empty on timeout. */
    <T> Optional<T> await(Duration timeout, Supplier<Optional<T>> probe)
            throws InterruptedException {
        Instant deadline = clock.instant().plus(timeout);
        while (true) {
            Optional<T> result = probe.get();
            if (result.isPresent() || clock.instant().isAfter(deadline)) {
                return result;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Returns true if {@code condition} became true before the timeout. */
    boolean until(Duration timeout, Supplier<Boolean> condition) throws InterruptedException {
        return await(timeout, () -> condition.get() ? Optional.of(true) : Optional.<Boolean>empty())
                .isPresent();
    }
}
