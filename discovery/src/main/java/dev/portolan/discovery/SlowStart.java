package dev.portolan.discovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/**
 * The traffic ramp for a member cluster that starts or resumes serving. The member appears in a tenth of the DNS answers at first, then in more in equal steps, so that it is not overwhelmed.
 * 
 * <p>The ramp applies only if another member had finished its own ramp by then and can take the remaining clients.
 * @param length the time to reach the full share; zero disables slow start
 */
public record SlowStart(Duration length) {
    /**
 * The share of a member that is not in slow start, in tenths.
 */
    public static final int FULL = 10;

    public static final SlowStart DEFAULT = new SlowStart(Duration.ofSeconds(30));
    public static final SlowStart NONE = new SlowStart(Duration.ZERO);

    public SlowStart {
        if (length.isNegative()) {
            throw new IllegalArgumentException("slow start must not be negative, but is " + length);
        }
    }

    /**
 * Returns the number of answers out of ten that may include a member.
 * @param began the time it started serving; empty if long ago
 * @param all the start times of all serving members, including this one
 */
    int share(Optional<Instant> began, Collection<Optional<Instant>> all, Instant now) {
        if (began.isEmpty() || length.isZero() || !hadSettled(all, began.get())) {
            return FULL;
        }
        if (!now.isBefore(began.get().plus(length))) {
            return FULL;
        }
        return 1 + (int) steps(began.get(), now);
    }

    /**
 * Returns the time at which the share next increases.
 */
    Instant nextStep(Instant began, Instant now) {
        long millis = (steps(began, now) + 1) * length.toMillis();
        return began.plusMillis((millis + FULL - 2) / (FULL - 1));
    }

    /**
 * Returns 0 if clock skew puts the start in the future.
 */
    private long steps(Instant began, Instant now) {
        long served = Math.max(0, Duration.between(began, now).toMillis());
        return served * (FULL - 1) / length.toMillis();
    }

    private boolean hadSettled(Collection<Optional<Instant>> all, Instant then) {
        return all.stream()
                .anyMatch(other -> other.isEmpty() || !other.get().plus(length).isAfter(then));
    }
}
