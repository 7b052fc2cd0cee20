package dev.portolan.discovery.member;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/**
 * The traffic ramp for a member cluster that starts or resumes serving. The member appears in a
 * tenth of the DNS answers at first, then in more in equal steps, so that it is not overwhelmed.
 *
 * <p>The ramp applies only if another member had finished its own ramp by then and can take the
 * remaining clients.
 *
 * @param duration the time to reach the full share; zero disables slow start
 */
public record SlowStart(Duration duration) {
    /** The share of a member that is not in slow start, in tenths. */
    public static final int FULL_SHARE = 10;

    public static final SlowStart DEFAULT = new SlowStart(Duration.ofSeconds(30));
    public static final SlowStart NONE = new SlowStart(Duration.ZERO);

    public SlowStart {
        if (duration.isNegative()) {
            throw new IllegalArgumentException(
                    "slow start must not be negative, but is " + duration);
        }
    }

    /**
     * Returns the number of answers out of ten that may include a member.
     *
     * @param start the time it started serving; empty if long ago
     * @param allStarts the start times of all serving members, including this one
     */
    public int shareTenths(
            Optional<Instant> start, Collection<Optional<Instant>> allStarts, Instant now) {
        if (start.isEmpty() || duration.isZero() || !anyWarmAt(allStarts, start.get())) {
            return FULL_SHARE;
        }
        if (!now.isBefore(start.get().plus(duration))) {
            return FULL_SHARE;
        }
        return 1 + (int) completedSteps(start.get(), now);
    }

    /** Returns the time at which the share next increases. */
    public Instant nextStep(Instant start, Instant now) {
        long millis = (completedSteps(start, now) + 1) * duration.toMillis();
        return start.plusMillis((millis + FULL_SHARE - 2) / (FULL_SHARE - 1));
    }

    /** Returns 0 if clock skew puts the start in the future. */
    private long completedSteps(Instant start, Instant now) {
        long elapsedMillis = Math.max(0, Duration.between(start, now).toMillis());
        return elapsedMillis * (FULL_SHARE - 1) / duration.toMillis();
    }

    private boolean anyWarmAt(Collection<Optional<Instant>> allStarts, Instant time) {
        return allStarts.stream()
                .anyMatch(other -> other.isEmpty() || !other.get().plus(duration).isAfter(time));
    }
}
