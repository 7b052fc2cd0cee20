package dev.portolan.control.placement;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.Reservation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks templates that the scheduling loop deletes at a set time: unused capacity reservations, and finished Jobs with {@code ttlSecondsAfterFinished}. Not thread-safe.
 */
final class ExpiringObjects {
    private final Map<ResourceKey, Instant> until = new TreeMap<>();

    void clear() {
        until.clear();
    }

    void note(StoredObject object) {
        Reservation.until(object.content())
                .or(() ->
                        JobOutcome.expiry(object)
                                .filter(_ ->
                                        object.content().at("metadata", "finalizers").isEmpty()))
                .ifPresentOrElse(
                        end -> until.put(object.key(), end), () -> until.remove(object.key()));
    }

    /**
 * Returns deletions for the expired objects, and schedules a retry in case a deletion fails.
 */
    List<Effect> due(Mirror mirror, Instant now) {
        List<Effect> removals = new ArrayList<>();
        until.replaceAll((key, end) -> {
            if (end.isAfter(now)) {
                return end;
            }
            mirror.get(key)
                    .ifPresent(object -> removals.add(new Effect.Remove(key, object.revision())));
            return now.plus(Retries.LONGEST);
        });
        until.keySet().removeIf(key -> mirror.get(key).isEmpty());
        return removals;
    }

    Optional<Instant> next() {
        return until.values().stream().min(Instant::compareTo);
    }
}
