package dev.portolan.model.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A member cluster's refusal to create a workload's pods, for example by a ResourceQuota, pod
 * security admission, a LimitRange or a webhook. The scheduler caps the workload's replicas on that
 * member at the accepted number, and places the rest elsewhere.
 *
 * @param accepted the number of pods that the member did create, which limits its share of the
 *     replicas
 * @param message the member's error message
 * @param since the time at which the control cluster first saw the refusal
 * @param retryAt the time at which the limit is lifted; empty while the member is still assigned
 *     more pods
 */
public record PodRefusal(int accepted, String message, Instant since, Optional<Instant> retryAt) {
    /**
     * The time for which a refusal is ignored. Brief ones are normal, for example until a new
     * namespace has its ServiceAccount.
     */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    /**
     * The time for which the cap stays after the refused replicas have moved away, so that they do
     * not return at once.
     */
    public static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    public PodRefusal {
        if (accepted < 0 || since == null) {
            throw new IllegalArgumentException(
                    "a refusal needs the field since, and accepted must not be negative");
        }
    }

    /** Returns the time from which the scheduler places the refused replicas elsewhere. */
    public Instant movesAt() {
        return since.plus(GRACE_PERIOD);
    }
}
