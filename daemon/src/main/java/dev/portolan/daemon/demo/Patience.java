package dev.portolan.daemon.demo;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A poller with which the demo waits for a condition, up to a timeout.
 */
final class Patience {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final InstantSource clock;

    Patience(InstantSource clock) {
        this.clock = clock;
    }

    /**
 * Polls until the supplier yields a value, and returns it; empty on timeout.
 */
    <T> Optional<T> await(Duration limit, Supplier<Optional<T>> look) throws InterruptedException {
        Instant deadline = clock.instant().plus(limit);
        while (true) {
            Optional<T> found = look.get();
            if (found.isPresent() || clock.instant().isAfter(deadline)) {
                return found;
            }
            Thread.sleep(PAUSE);
        }
    }

    /**
 * Returns true if {@code condition} became true before the timeout.
 */
    boolean until(Duration limit, Supplier<Boolean> condition) throws InterruptedException {
        return await(limit, () -> condition.get() ? Optional.of(true) : Optional.<Boolean>empty())
                .isPresent();
    }
}
