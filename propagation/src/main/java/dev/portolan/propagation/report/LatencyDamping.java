package dev.portolan.propagation.report;

import dev.portolan.members.health.LatencyJitter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.LatencySample.Rise;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Filters measured round trips before they are stored. Jitter is dropped. An increase is stored at
 * once, but counts for placement only after {@link #HOLD_TIME}. A decrease counts at once, because
 * load and queueing only ever add delay. Pure: the state is in the samples, and survives a leader
 * change.
 */
final class LatencyDamping {
    static final Duration HOLD_TIME = Duration.ofSeconds(30);

    private LatencyDamping() {}

    /** Returns the samples to store. Without measurements, the stored ones remain. */
    static List<LatencySample> next(
            List<LatencySample> stored, List<LatencySample> measured, Instant now) {
        if (measured.isEmpty()) {
            return stored;
        }
        Map<ClusterName, LatencySample> storedByPeer = new HashMap<>();
        stored.forEach(sample -> storedByPeer.put(sample.to(), sample));
        return measured.stream()
                .map(sample -> sample.withRise(Optional.empty()))
                .map(sample -> next(storedByPeer.getOrDefault(sample.to(), sample), sample, now))
                .toList();
    }

    /** Returns the time until the next increase has lasted long enough, at most {@code limit}. */
    static Duration untilNextHoldEnds(Stream<LatencySample> stored, Instant now, Duration limit) {
        return stored.flatMap(sample -> sample.rise().stream())
                .map(rise -> Duration.between(now, rise.since().plus(HOLD_TIME)))
                .filter(remaining -> remaining.isPositive() && remaining.compareTo(limit) < 0)
                .min(Comparator.naturalOrder())
                .orElse(limit);
    }

    /**
     * Updates one peer's sample. A {@code Rise} holds the median that still counts, the lowest
     * median since the increase, and its start. When the hold time ends, that lowest median counts,
     * and any excess over it starts a new hold.
     */
    private static LatencySample next(LatencySample stored, LatencySample measured, Instant now) {
        LatencySample current =
                LatencyJitter.isJitter(stored.p50Millis(), measured.p50Millis())
                        ? stored
                        : measured;
        double median = current.p50Millis();
        Rise before = stored.rise().orElseGet(() -> new Rise(stored.p50Millis(), median, now));
        double lowest = Math.min(before.lowestMillis(), median);
        Rise rise =
                now.isBefore(before.since().plus(HOLD_TIME))
                        ? new Rise(before.fromMillis(), lowest, before.since())
                        : new Rise(lowest, median, now);
        boolean elevated =
                median > rise.fromMillis() && !LatencyJitter.isJitter(rise.fromMillis(), median);
        return current.withRise(elevated ? Optional.of(rise) : Optional.empty());
    }
}
