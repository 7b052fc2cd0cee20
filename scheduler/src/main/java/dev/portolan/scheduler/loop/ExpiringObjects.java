package dev.portolan.scheduler.loop;

import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.queue.RetryQueue;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the users' objects that the scheduling loop deletes at a set time: workloads that only
 * reserve capacity until the time in an annotation, and finished Jobs with {@code
 * ttlSecondsAfterFinished}. Not thread-safe.
 */
final class ExpiringObjects {
    private record Expiry(Instant at, SchedulingEffect.Delete deletion) {}

    private final ClusterCache cache;
    private final Map<ResourceKey, Expiry> byKey = new TreeMap<>();
    private final TreeSet<Expiry> byTime =
            new TreeSet<>(
                    Comparator.comparing(Expiry::at)
                            .thenComparing(expiry -> expiry.deletion().key()));

    ExpiringObjects(ClusterCache cache) {
        this.cache = cache;
    }

    void clear() {
        byKey.clear();
        byTime.clear();
    }

    /** Updates an object's expiry after the cache has stored or removed it. */
    void track(ResourceKey key) {
        Optional.ofNullable(byKey.remove(key)).ifPresent(byTime::remove);
        cache.get(key).flatMap(ExpiringObjects::expiryOf).ifPresent(this::add);
    }

    /**
     * Returns deletions for the expired objects, and schedules a retry in case a deletion fails.
     */
    List<SchedulingEffect> dueEffects(Instant now) {
        List<SchedulingEffect> deletions = new ArrayList<>();
        while (nextDeadline().filter(at -> !at.isAfter(now)).isPresent()) {
            SchedulingEffect.Delete deletion = byTime.removeFirst().deletion();
            deletions.add(deletion);
            add(new Expiry(now.plus(RetryQueue.MAX_BACKOFF), deletion));
        }
        return deletions;
    }

    /** Nothing expires in a stale state, whose objects may have been renewed since. */
    Optional<Instant> nextDeadline() {
        return byTime.stream()
                .findFirst()
                .map(Expiry::at)
                .filter(_ -> !ControlState.of(cache.get(ControlState.KEY)).isStale());
    }

    private void add(Expiry expiry) {
        byKey.put(expiry.deletion().key(), expiry);
        byTime.add(expiry);
    }

    private static Optional<Expiry> expiryOf(StoredObject object) {
        Document content = object.content();
        return ReservationAnnotation.expiry(content)
                .filter(_ -> ReservationAnnotation.appliesTo(object.key()))
                .or(() -> JobOutcome.expiry(object))
                .filter(_ -> content.at("metadata", "finalizers").isEmpty())
                .map(at ->
                        new Expiry(
                                at, new SchedulingEffect.Delete(object.key(), object.revision())));
    }
}
