package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The times at which replicas must leave a member cluster that is unreachable, keeps their pods pending, or refuses to create them. The scheduling loop computes them in every step and reschedules a placement when its deadline passes.
 */
final class Deadlines {
    private record Deadline(ResourceKey placement, Instant at) {}

    private final List<Deadline> deadlines = new ArrayList<>();

    /**
 * Collects the deadlines of all cached placements.
 * @param tolerated returns the time that a placement may stay on an unreachable cluster, or empty for no limit
 */
    Deadlines(Mirror mirror, Function<ResourceKey, Optional<Duration>> tolerated) {
        for (Placement placement : mirror.pending()) {
            placement.status().clusters().stream()
                    .flatMap(seen ->
                            Stream.concat(
                                    seen.pendingUntil().stream(),
                                    seen.refusal().map(PodRefusal::movesAt).stream()))
                    .forEach(until -> deadlines.add(new Deadline(placement.key(), until)));
        }
        Map<ClusterName, Instant> silent = new TreeMap<>();
        mirror.members()
                .forEach((name, member) ->
                        member.lostSince().ifPresent(since -> silent.put(name, since)));
        if (silent.isEmpty()) {
            return;
        }
        for (Map.Entry<ResourceKey, Placement> entry : mirror.placements().entrySet()) {
            for (ClusterReplicas share : entry.getValue().spec().clusters()) {
                Instant since = silent.get(share.cluster());
                if (since != null) {
                    tolerated
                            .apply(entry.getKey())
                            .ifPresent(limit ->
                                    deadlines.add(new Deadline(entry.getKey(), since.plus(limit))));
                }
            }
        }
    }

    /**
 * Returns the placements with a deadline in the interval {@code (lastCheck, now]}.
 */
    List<ResourceKey> passed(Instant before, Instant now) {
        return deadlines.stream()
                .filter(deadline -> deadline.at().isAfter(before) && !deadline.at().isAfter(now))
                .map(Deadline::placement)
                .distinct()
                .toList();
    }

    Optional<Instant> next(Instant now) {
        return deadlines.stream()
                .map(Deadline::at)
                .filter(at -> at.isAfter(now))
                .min(Instant::compareTo);
    }
}
