package dev.portolan.control.placement;

import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Exponential backoff for placements whose commit was refused or failed. Not thread-safe.
 */
final class Retries {
    static final Duration FIRST = Duration.ofMillis(50);
    static final Duration LONGEST = Duration.ofSeconds(10);
    private static final int MOST_DOUBLINGS = 10;

    private record Retry(int count, boolean owes, Optional<Instant> at) {}

    /**
 * The placements whose backoff has elapsed.
 * @param owed true if one of the failed commits would have released capacity that other workloads may be waiting for
 */
    record Due(List<ResourceKey> placements, boolean owed) {}

    private final Map<ResourceKey, Retry> retries = new HashMap<>();

    /**
 * Schedules a retry, and doubles the delay for the next one.
 * @param owes true if the failed commit would have released capacity
 */
    void later(ResourceKey key, boolean owes, Instant now) {
        int count = Optional.ofNullable(retries.get(key)).map(Retry::count).orElse(0);
        Duration delay = FIRST.multipliedBy(1L << Math.min(count, MOST_DOUBLINGS));
        Instant at = now.plus(delay.compareTo(LONGEST) > 0 ? LONGEST : delay);
        retries.put(key, new Retry(count + 1, owes, Optional.of(at)));
    }

    void done(ResourceKey key) {
        retries.remove(key);
    }

    void clear() {
        retries.clear();
    }

    /**
 * Returns the retries that are due, once for each call of {@link #later}.
 */
    Due due(Instant now) {
        List<ResourceKey> due =
                retries.entrySet().stream()
                        .filter(entry ->
                                entry.getValue().at().filter(at -> !at.isAfter(now)).isPresent())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
        boolean owed =
                due.stream().map(retries::get).anyMatch(retry -> retry != null && retry.owes());
        due.forEach(key ->
                retries.computeIfPresent(
                        key, (same, retry) -> new Retry(retry.count(), false, Optional.empty())));
        return new Due(due, owed);
    }

    Optional<Instant> next() {
        return retries.values().stream()
                .flatMap(retry -> retry.at().stream())
                .min(Instant::compareTo);
    }
}
