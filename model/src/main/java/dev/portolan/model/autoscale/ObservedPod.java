package dev.portolan.model.autoscale;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The fields of a member's pod that an autoscaler needs.
 *
 * @param readyChangedAt the last transition of the condition Ready; empty if the pod lacks it
 * @param containerRequests the requests of each container and sidecar, by resource name, in
 *     thousandths of the unit
 * @param podRequests the pod-level requests (KEP-2837), likewise
 */
public record ObservedPod(
        String name,
        boolean isTerminating,
        boolean isPending,
        Optional<Instant> startedAt,
        boolean isUnready,
        Optional<Instant> readyChangedAt,
        Map<String, Map<String, Long>> containerRequests,
        Map<String, Long> podRequests) {}
