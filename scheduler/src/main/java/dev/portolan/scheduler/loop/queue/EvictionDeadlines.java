package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.scheduler.loop.cache.ClusterCache;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The times at which replicas must leave a member cluster that is unreachable, keeps their pods
 * pending, or refuses to create them. The scheduling loop computes them in every step and
 * reschedules a placement when its deadline passes.
 */
public final class EvictionDeadlines {
    private record Deadline(ResourceKey placement, Instant at) {}

    private final List<Deadline> deadlines = new ArrayList<>();

    /**
     * Collects the deadlines of all cached placements. This runs outside the fair queue, so it must
     * evaluate no policy selectors.
     */
    public EvictionDeadlines(ClusterCache cache) {
        for (Placement placement : cache.withBlockedPods()) {
            placement.status().clusters().stream()
                    .flatMap(report ->
                            Stream.concat(
                                    report.pendingDeadline().stream(),
                                    report.refusal().map(PodRefusal::movesAt).stream()))
                    .forEach(until -> deadlines.add(new Deadline(placement.key(), until)));
        }
        Map<ClusterName, Instant> lostSince = new TreeMap<>();
        cache.members()
                .forEach((name, member) ->
                        member.lostSince().ifPresent(since -> lostSince.put(name, since)));
        if (lostSince.isEmpty()) {
            return;
        }
        for (Map.Entry<ResourceKey, Placement> entry : cache.placements().entrySet()) {
            for (ClusterReplicas share : entry.getValue().spec().clusters()) {
                Instant since = lostSince.get(share.cluster());
                if (since != null) {
                    cache.matcher()
                            .policyOf(entry.getValue())
                            .flatMap(policy -> policy.spec().unreachableToleration())
                            .ifPresent(toleration ->
                                    deadlines.add(
                                            new Deadline(entry.getKey(), since.plus(toleration))));
                }
            }
        }
    }

    /** Returns the placements with a deadline in the interval {@code (lastCheck, now]}. */
    public List<ResourceKey> expiredBetween(Instant lastCheck, Instant now) {
        return deadlines.stream()
                .filter(deadline -> deadline.at().isAfter(lastCheck) && !deadline.at().isAfter(now))
                .map(Deadline::placement)
                .distinct()
                .toList();
    }

    public Optional<Instant> nextDeadline(Instant now) {
        return deadlines.stream()
                .map(Deadline::at)
                .filter(at -> at.isAfter(now))
                .min(Instant::compareTo);
    }
}
