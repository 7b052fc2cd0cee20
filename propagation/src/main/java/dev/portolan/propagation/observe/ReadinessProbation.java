package dev.portolan.propagation.observe;

import dev.portolan.members.informer.PodRecord;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Distrusts the pod readiness that a member reports right after an outage.
 *
 * <p>After a power cut, the API server serves the old status until the kubelets and the node
 * controller have corrected it. A move that relied on it would stop working replicas for dead ones.
 * During probation, a pod counts only if it has become ready since the outage. Not thread-safe.
 */
final class ReadinessProbation {
    private final Duration duration;
    private final Set<Map.Entry<String, Instant>> staleReadinessKeys = new HashSet<>();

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
    void recordOutage(Optional<Collection<PodRecord>> lastSeen) {
        lacksBaseline = lastSeen.isEmpty() && (lacksBaseline || !active);
        lastSeen.ifPresent(this::markStale);
        active = true;
        end = Instant.MAX;
    }

    /** Records an observation. The first one after an outage starts the probation period. */
    void recordObservation(Collection<PodRecord> pods, Instant now) {
        if (lacksBaseline) {
            markStale(pods);
            lacksBaseline = false;
        }
        if (active && end.equals(Instant.MAX)) {
            end = now.plus(duration);
        }
        if (isDueToEnd(now)) {
            active = false;
            staleReadinessKeys.clear();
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
    int readyLimit(List<PodRecord> pods) {
        if (!active) {
            return Integer.MAX_VALUE;
        }
        return (int)
                pods.stream()
                        .filter(PodRecord::isServing)
                        .filter(pod -> !staleReadinessKeys.contains(readinessKey(pod)))
                        .count();
    }

    private void markStale(Collection<PodRecord> pods) {
        staleReadinessKeys.clear();
        pods.forEach(pod -> staleReadinessKeys.add(readinessKey(pod)));
    }

    /** Identifies one period of a pod's readiness without comparing clocks. */
    private static Map.Entry<String, Instant> readinessKey(PodRecord pod) {
        return Map.entry(pod.uid(), pod.readyChangedAt());
    }
}
