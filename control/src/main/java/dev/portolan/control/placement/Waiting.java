package dev.portolan.control.placement;

import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One-shot timers that let placements wait briefly, either for their dependencies to be placed or for nominated capacity to appear in a member's report. Not thread-safe.
 */
final class Waiting {
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Map<ResourceKey, Instant> since = new TreeMap<>();

    /**
 * The keys that {@link #overdue} has not returned yet.
 */
    private final Set<ResourceKey> open = new TreeSet<>();

    /**
 * Returns true during a placement's grace period, and starts the period if there is none. After expiry, removes the timer and returns false.
 */
    boolean waits(ResourceKey key, Instant now) {
        Instant first = since.get(key);
        if (first == null) {
            since.put(key, now);
            open.add(key);
            return true;
        }
        if (now.isBefore(first.plus(PATIENCE))) {
            return true;
        }
        remove(key);
        return false;
    }

    void remove(ResourceKey key) {
        since.remove(key);
        open.remove(key);
    }

    void clear() {
        since.clear();
        open.clear();
    }

    List<ResourceKey> keys() {
        return List.copyOf(since.keySet());
    }

    /**
 * Returns the placements whose grace period has expired, each only once.
 */
    List<ResourceKey> overdue(Instant now) {
        List<ResourceKey> overdue = open.stream().filter(key -> !now.isBefore(end(key))).toList();
        overdue.forEach(open::remove);
        return overdue;
    }

    Optional<Instant> next() {
        return open.stream().map(this::end).min(Instant::compareTo);
    }

    private Instant end(ResourceKey key) {
        return Objects.requireNonNull(since.get(key), key::toString).plus(PATIENCE);
    }
}
