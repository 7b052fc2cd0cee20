package dev.portolan.controller;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.model.resource.Namespace;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The work queue of a controller. It serves namespaces in turn, and holds each key at most once, so
 * the number of keys bounds its memory. A key that changes while it is in flight runs again
 * afterwards. Times are nanoseconds since any earlier moment. Deterministic; not thread-safe.
 */
final class ReconcileQueue<K> {
    static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** The time after which a reconciliation is overdue, and no longer holds a worker. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private record Timer<K>(long dueNanos, long sequence, K key) {}

    private final Controller<K> controller;

    /** The partitions that have ready or working keys. */
    private final Map<Object, Partition> partitions = new HashMap<>();

    /** The partitions that may start a key, oldest first, so that a poll skips the busy ones. */
    private final NavigableSet<Partition> startable =
            new TreeSet<>(Comparator.comparingLong(partition -> partition.sequence));

    private final Map<K, Timer<K>> timers = new HashMap<>();
    private final NavigableSet<Timer<K>> timersByDueTime =
            new TreeSet<>(
                    Comparator.<Timer<K>>comparingLong(Timer::dueNanos)
                            .thenComparingLong(Timer::sequence));

    /** The keys that hold a worker, with their deadlines, earliest first. */
    private final SequencedMap<K, Long> working = new LinkedHashMap<>();

    private final Set<K> overdue = new HashSet<>();
    private final Set<K> changedInFlight = new HashSet<>();
    private final Map<K, Duration> backoffs = new HashMap<>();
    private long nextSequence;
    private int depth;

    ReconcileQueue(Controller<K> controller) {
        this.controller = controller;
    }

    /** Queues a key that has changed. A change ends the wait for a retry, but not its backoff. */
    void add(K key, long nowNanos) {
        if (working.containsKey(key) || overdue.contains(key)) {
            changedInFlight.add(key);
        } else if (!isReady(key)) {
            schedule(key, nowNanos, controller.batchDelay());
        }
    }

    /** Takes the next key that may start. The caller must pass it to {@link #finish}. */
    Optional<K> poll(long nowNanos) {
        while (!timersByDueTime.isEmpty() && timersByDueTime.first().dueNanos() <= nowNanos) {
            K key = timersByDueTime.removeFirst().key();
            timers.remove(key);
            partitions
                    .computeIfAbsent(controller.partition().apply(key), _ -> new Partition())
                    .add(key);
            depth++;
        }
        while (!startable.isEmpty()) {
            Optional<K> next = startable.first().start();
            if (next.isPresent()) {
                depth--;
                working.put(next.get(), nowNanos + TIMEOUT.toNanos());
                return next;
            }
            startable.removeFirst();
        }
        return Optional.empty();
    }

    /** Ends a key's reconciliation, and schedules the next. */
    void finish(K key, ReconcileResult result, long nowNanos) {
        releaseWorker(key);
        overdue.remove(key);
        if (result.retry()) {
            Duration doubled =
                    Optional.ofNullable(backoffs.get(key))
                            .map(last -> last.multipliedBy(2))
                            .orElse(FIRST_BACKOFF);
            Duration backoff = Collections.min(List.of(doubled, controller.maxBackoff()));
            backoffs.put(key, backoff);
            schedule(key, nowNanos, backoff);
        } else {
            backoffs.remove(key);
        }
        result.delay().ifPresent(delay -> schedule(key, nowNanos, delay));
        if (changedInFlight.remove(key)) {
            add(key, nowNanos);
        }
    }

    /** Takes a key that has just become overdue, and frees its worker. It stays in flight. */
    Optional<K> pollOverdue(long nowNanos) {
        Map.Entry<K, Long> oldest = working.firstEntry();
        if (oldest == null || oldest.getValue() > nowNanos) {
            return Optional.empty();
        }
        releaseWorker(oldest.getKey());
        overdue.add(oldest.getKey());
        return Optional.of(oldest.getKey());
    }

    /** Returns the next time at which a key is due or overdue; {@code Long.MAX_VALUE} for never. */
    long nextWakeNanos() {
        return Math.min(
                timersByDueTime.isEmpty() ? Long.MAX_VALUE : timersByDueTime.first().dueNanos(),
                working.isEmpty() ? Long.MAX_VALUE : working.firstEntry().getValue());
    }

    /**
     * Forgets all keys but those in flight, which thus never overlap with those of the next term.
     */
    void clear() {
        partitions.values().forEach(partition -> partition.ready.clear());
        partitions.values().removeIf(Partition::isIdle);
        depth = 0;
        timers.clear();
        timersByDueTime.clear();
        changedInFlight.clear();
        backoffs.clear();
    }

    /** Returns the number of keys that wait for a worker. */
    int depth() {
        return depth;
    }

    /** Returns the number of keys whose last reconciliation asked for a retry. */
    int retrying() {
        return backoffs.size();
    }

    int overdue() {
        return overdue.size();
    }

    boolean isAtRest(K key) {
        return !(working.containsKey(key)
                || overdue.contains(key)
                || timers.containsKey(key)
                || isReady(key));
    }

    /** Keeps the earlier of two timers. A delay beyond the range of a long never ends. */
    private void schedule(K key, long nowNanos, Duration delay) {
        long dueNanos =
                nowNanos
                        + Math.clamp(
                                TimeUnit.NANOSECONDS.convert(delay), 0, Long.MAX_VALUE - nowNanos);
        Timer<K> before = timers.get(key);
        if (before != null) {
            if (before.dueNanos() <= dueNanos) {
                return;
            }
            timersByDueTime.remove(before);
        }
        var timer = new Timer<>(dueNanos, nextSequence++, key);
        timers.put(key, timer);
        timersByDueTime.add(timer);
    }

    private boolean isReady(K key) {
        Partition partition = partitions.get(controller.partition().apply(key));
        return partition != null && partition.isReady(key);
    }

    private void releaseWorker(K key) {
        if (working.remove(key) != null) {
            partitions.computeIfPresent(
                    controller.partition().apply(key),
                    (_, partition) -> {
                        partition.workers.remove(namespaceOf(key));
                        startable.add(partition);
                        return partition.isIdle() ? null : partition;
                    });
        }
    }

    private Namespace namespaceOf(K key) {
        return controller.subject().apply(key).namespace();
    }

    private final class Partition {
        final long sequence = nextSequence++;

        /** The namespace that was served longest ago comes first. No set is empty. */
        final Map<Namespace, SequencedSet<K>> ready = new LinkedHashMap<>();

        final Multiset<Namespace> workers = HashMultiset.create();

        void add(K key) {
            ready.computeIfAbsent(namespaceOf(key), _ -> new LinkedHashSet<>()).add(key);
            startable.add(this);
        }

        boolean isReady(K key) {
            SequencedSet<K> keys = ready.get(namespaceOf(key));
            return keys != null && keys.contains(key);
        }

        boolean isIdle() {
            return ready.isEmpty() && workers.isEmpty();
        }

        Optional<K> start() {
            if (workers.size() >= controller.concurrency().total()) {
                return Optional.empty();
            }
            return ready.keySet().stream()
                    .filter(namespace ->
                            workers.count(namespace) < controller.concurrency().perNamespace())
                    .findFirst()
                    .map(this::take);
        }

        private K take(Namespace namespace) {
            SequencedSet<K> keys = Objects.requireNonNull(ready.remove(namespace));
            K key = keys.removeFirst();
            if (!keys.isEmpty()) {
                ready.put(namespace, keys);
            }
            workers.add(namespace);
            return key;
        }
    }
}
