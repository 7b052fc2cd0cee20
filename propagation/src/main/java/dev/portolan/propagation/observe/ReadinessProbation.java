package dev.portolan.propagation.observe;

import dev.portolan.members.informer.PodGroup;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Distrusts the pod readiness that a member reports right after an outage.
 *
 * <p>After a power cut, the API server serves the old status until the kubelets and the node
 * controller have corrected it. A move that relied on it would stop working replicas for dead ones.
 * During probation, a pod counts only if it has become ready since the outage. Not thread-safe.
 */
final class ReadinessProbation {
    private final Duration duration;

    /** The latest time at which a pod became ready before the outage, by the member's clock. */
    private Instant staleUntil = Instant.MIN;

    private boolean active;
    private boolean lacksBaseline;
    private Instant end = Instant.MAX;

    ReadinessProbation(Duration duration) {
        this.duration = duration;
    }

    /**
     * Records an outage.
     *
     * @param lastSeen the pods before the outage; if unknown, the pods of the next observation are
     *     used
     */
    void recordOutage(Optional<Collection<PodGroup>> lastSeen) {
        lacksBaseline = lastSeen.isEmpty() && (lacksBaseline || !active);
        lastSeen.ifPresent(this::markStale);
        active = true;
        end = Instant.MAX;
    }

    /** Records an observation. The first one after an outage starts the probation period. */
    void recordObservation(Collection<PodGroup> pods, Instant now) {
        if (lacksBaseline) {
            markStale(pods);
            lacksBaseline = false;
        }
        if (active && end.equals(Instant.MAX)) {
            end = now.plus(duration);
        }
        if (isDueToEnd(now)) {
            active = false;
        }
    }

    /** Returns true if the next observation will end the probation. */
    boolean isDueToEnd(Instant now) {
        return active && !now.isBefore(end);
    }

    /**
     * Returns the maximum number of a workload's pods that may count as ready; unlimited outside
     * probation.
     */
    int readyLimit(List<PodGroup> pods) {
        if (!active) {
            return Integer.MAX_VALUE;
        }
        return pods.stream().mapToInt(group -> group.countReadyAfter(staleUntil)).sum();
    }

    private void markStale(Collection<PodGroup> pods) {
        staleUntil =
                pods.stream()
                        .flatMap(group -> group.readySince().stream())
                        .max(Comparator.naturalOrder())
                        .orElse(Instant.MIN);
    }
}
