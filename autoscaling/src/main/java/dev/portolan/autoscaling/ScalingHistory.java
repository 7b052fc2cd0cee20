package dev.portolan.autoscaling;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An autoscaler's recent recommendations and changes, oldest first. Only the leader's memory holds
 * it.
 *
 * @param changes the differences that the autoscaler made to the count
 * @param inheritedChange the time of the last change by an earlier leader, whose size is unknown
 */
record ScalingHistory(
        List<Entry> recommendations, List<Entry> changes, Optional<Instant> inheritedChange) {
    /** The longest {@code periodSeconds} that Kubernetes accepts. */
    private static final Duration MAX_PERIOD = Duration.ofMinutes(30);

    /** The longest {@code stabilizationWindowSeconds} that Kubernetes accepts. */
    private static final Duration MAX_WINDOW = Duration.ofHours(1);

    record Entry(Instant time, int replicas) {}

    ScalingHistory {
        recommendations = List.copyOf(recommendations);
        changes = List.copyOf(changes);
    }

    /**
     * Starts with the current count as a recommendation, so that nothing scales down for one
     * stabilization window.
     */
    static ScalingHistory start(int current, Optional<Instant> lastScaleTime, Instant now) {
        return new ScalingHistory(List.of(new Entry(now, current)), List.of(), lastScaleTime);
    }

    /**
     * Of equal recommendations in a row only the last is kept, because it is the last to leave any
     * window.
     */
    ScalingHistory withRecommendation(int replicas, Instant now) {
        List<Entry> kept = new ArrayList<>(within(recommendations, MAX_WINDOW, now).toList());
        if (!kept.isEmpty() && kept.getLast().replicas() == replicas) {
            kept.removeLast();
        }
        kept.add(new Entry(now, replicas));
        return new ScalingHistory(kept, changes, inheritedChange);
    }

    ScalingHistory withChange(int difference, Instant now) {
        return new ScalingHistory(
                recommendations,
                Stream.concat(
                                within(changes, MAX_PERIOD, now),
                                Stream.of(new Entry(now, difference)))
                        .toList(),
                inheritedChange);
    }

    IntStream recommendationsWithin(Duration window, Instant now) {
        return within(recommendations, window, now).mapToInt(Entry::replicas);
    }

    /** Returns the count at the start of a period that ends now. */
    long replicasBefore(Duration period, int current, Instant now) {
        return current - within(changes, period, now).mapToLong(Entry::replicas).sum();
    }

    /** Returns true if a period that ends now includes a change of unknown size. */
    boolean isIncompleteWithin(Duration period, Instant now) {
        return inheritedChange.filter(time -> time.isAfter(now.minus(period))).isPresent();
    }

    private static Stream<Entry> within(List<Entry> entries, Duration window, Instant now) {
        Instant cutoff = now.minus(window);
        return entries.stream().filter(entry -> entry.time().isAfter(cutoff));
    }
}
