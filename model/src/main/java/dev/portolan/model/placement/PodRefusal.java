package dev.portolan.model.placement;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A member's refusal of a workload's pods: its admission does not create them, or its scheduler
 * finds no node. The workload's replicas on that member are capped at the accepted number, and the
 * rest are placed elsewhere. The cap holds until the pods change, or more nodes have room.
 *
 * @param accepted the number of pods that the member did take
 * @param message the message of the member
 * @param since the time at which the control cluster first saw the refusal
 * @param movesAt the time from which the cap applies
 * @param podDigest a digest of the member's pod template
 * @param nodes the number of nodes that seemed to have room for a pod
 * @param stalled whether the pods hold no capacity although the cap does not apply yet
 * @param nodeDigest a digest of the nodes' free capacity when the refused replicas left
 * @param retryAt the time from which replicas that have no other place may try the member again;
 *     empty until the refused ones have left
 */
@RecordBuilder
public record PodRefusal(
        int accepted,
        String message,
        Instant since,
        Instant movesAt,
        String podDigest,
        int nodes,
        boolean stalled,
        String nodeDigest,
        Optional<Instant> retryAt)
        implements PodRefusalBuilder.With {
    /**
     * The time for which a refusal is ignored. Brief ones are normal, for example until a new
     * namespace has its ServiceAccount.
     */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    /** The longest time from the departure of the refused replicas to {@link #retryAt}. */
    public static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    public PodRefusal {
        if (accepted < 0 || since == null) {
            throw new IllegalArgumentException(
                    "a refusal needs the field since, and accepted must not be negative");
        }
        movesAt = movesAt == null ? since.plus(GRACE_PERIOD) : movesAt;
    }

    public boolean mayRetry(Instant now) {
        return retryAt.filter(time -> !now.isBefore(time)).isPresent();
    }
}
