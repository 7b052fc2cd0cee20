package dev.portolan.scheduler.loop;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.queue.RetryQueue;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks templates that the scheduling loop deletes at a set time: unused capacity reservations,
 * and finished Jobs with {@code ttlSecondsAfterFinished}. Not thread-safe.
 */
final class ExpiringObjects {
    private final Map<ResourceKey, Instant> expiryTimes = new TreeMap<>();

    void clear() {
        expiryTimes.clear();
    }

    void track(StoredObject object) {
        ReservationAnnotation.expiry(object.content())
                .or(() ->
                        JobOutcome.expiry(object)
                                .filter(_ ->
                                        object.content().at("metadata", "finalizers").isEmpty()))
                .ifPresentOrElse(
                        expiry -> expiryTimes.put(object.key(), expiry),
                        () -> expiryTimes.remove(object.key()));
    }

    /**
     * Returns deletions for the expired objects, and schedules a retry in case a deletion fails.
     */
    List<SchedulingEffect> dueEffects(ClusterCache cache, Instant now) {
        List<SchedulingEffect> deletions = new ArrayList<>();
        expiryTimes.replaceAll((key, expiry) -> {
            if (expiry.isAfter(now)) {
                return expiry;
            }
            cache.get(key)
                    .ifPresent(object ->
                            deletions.add(new SchedulingEffect.Delete(key, object.revision())));
            return now.plus(RetryQueue.MAX_BACKOFF);
        });
        expiryTimes.keySet().removeIf(key -> cache.get(key).isEmpty());
        return deletions;
    }

    Optional<Instant> nextDeadline() {
        return expiryTimes.values().stream().min(Instant::compareTo);
    }
}
