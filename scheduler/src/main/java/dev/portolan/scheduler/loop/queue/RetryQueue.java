package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Exponential backoff for placements whose commit was refused or failed. Not thread-safe. */
public final class RetryQueue {
    static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
    public static final Duration MAX_BACKOFF = Duration.ofSeconds(10);
    private static final int MAX_DOUBLINGS = 10;

    private record Retry(int attempts, Optional<Instant> dueAt) {}

    private final Map<ResourceKey, Retry> retries = new HashMap<>();

    /** Schedules a retry, and doubles the delay for the next one. */
    public void schedule(ResourceKey key, Instant now) {
        int attempts = Optional.ofNullable(retries.get(key)).map(Retry::attempts).orElse(0);
        Duration delay = INITIAL_BACKOFF.multipliedBy(1L << Math.min(attempts, MAX_DOUBLINGS));
        Instant dueAt = now.plus(delay.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : delay);
        retries.put(key, new Retry(attempts + 1, Optional.of(dueAt)));
    }

    public void forget(ResourceKey key) {
        retries.remove(key);
    }

    public void clear() {
        retries.clear();
    }

    /** Returns the retries that are due, once for each call of {@link #schedule}. */
    public List<ResourceKey> pollDue(Instant now) {
        List<ResourceKey> due =
                retries.entrySet().stream()
                        .filter(entry ->
                                entry.getValue()
                                        .dueAt()
                                        .filter(dueAt -> !dueAt.isAfter(now))
                                        .isPresent())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();

        due.forEach(key ->
                retries.computeIfPresent(
                        key, (_, retry) -> new Retry(retry.attempts(), Optional.empty())));
        return due;
    }

    public Optional<Instant> nextDeadline() {
        return retries.values().stream()
                .flatMap(retry -> retry.dueAt().stream())
                .min(Instant::compareTo);
    }
}
