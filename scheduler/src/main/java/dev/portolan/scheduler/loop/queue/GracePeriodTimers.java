package dev.portolan.scheduler.loop.queue;

import com.google.common.collect.TreeMultimap;

import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One-shot timers that let placements wait briefly, either for their dependencies to be placed or
 * for nominated capacity to appear in a member's report. Not thread-safe.
 */
public final class GracePeriodTimers {
    static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    private final Map<ResourceKey, Instant> startTimes = new TreeMap<>();

    /** The keys that {@link #pollExpired} has not returned yet. */
    private final Set<ResourceKey> armed = new TreeSet<>();

    private final Map<ResourceKey, Instant> wakeUps = new HashMap<>();
    private final TreeMultimap<Instant, ResourceKey> byTime = TreeMultimap.create();

    /**
     * Returns true during a placement's grace period, and starts the period if there is none. After
     * expiry, removes the timer and returns false.
     */
    public boolean shouldWait(ResourceKey key, Instant now) {
        Instant startedAt = startTimes.get(key);
        if (startedAt == null) {
            startTimes.put(key, now);
            armed.add(key);
            return true;
        }
        if (now.isBefore(startedAt.plus(GRACE_PERIOD))) {
            return true;
        }
        remove(key);
        return false;
    }

    /** Has {@link #pollExpired} return a placement at a time, independently of its grace period. */
    public void wakeAt(ResourceKey key, Instant time) {
        cancelWakeUp(key);
        wakeUps.put(key, time);
        byTime.put(time, key);
    }

    public void cancelWakeUp(ResourceKey key) {
        Optional.ofNullable(wakeUps.remove(key)).ifPresent(time -> byTime.remove(time, key));
    }

    public void remove(ResourceKey key) {
        startTimes.remove(key);
        armed.remove(key);
    }

    public void clear() {
        startTimes.clear();
        armed.clear();
        wakeUps.clear();
        byTime.clear();
    }

    public List<ResourceKey> keys() {
        return List.copyOf(startTimes.keySet());
    }

    /** Returns the placements whose grace period has expired, each only once. */
    public List<ResourceKey> pollExpired(Instant now) {
        List<ResourceKey> expired =
                armed.stream().filter(key -> !now.isBefore(deadlineOf(key))).toList();
        expired.forEach(armed::remove);
        List<ResourceKey> woken =
                byTime.asMap().headMap(now, true).values().stream()
                        .flatMap(Collection::stream)
                        .toList();
        woken.forEach(this::cancelWakeUp);
        return Stream.concat(expired.stream(), woken.stream()).distinct().toList();
    }

    public Optional<Instant> nextDeadline() {
        return Stream.concat(
                        armed.stream().map(this::deadlineOf), byTime.keySet().stream().limit(1))
                .min(Instant::compareTo);
    }

    private Instant deadlineOf(ResourceKey key) {
        return Objects.requireNonNull(startTimes.get(key), key::toString).plus(GRACE_PERIOD);
    }
}
