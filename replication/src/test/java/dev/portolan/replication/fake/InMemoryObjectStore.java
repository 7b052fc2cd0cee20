package dev.portolan.replication.fake;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;

import dev.portolan.model.volume.BackupProblem;
import dev.portolan.replication.bucket.BucketException;
import dev.portolan.replication.bucket.ObjectStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** An {@link ObjectStore} in the heap, with locks, a clock and a limit on writes. */
public final class InMemoryObjectStore implements ObjectStore {
    public final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    public final Map<String, Instant> locks = new ConcurrentHashMap<>();

    /** The number of further writes before the bucket is full. */
    public final AtomicInteger room = new AtomicInteger(Integer.MAX_VALUE);

    public final AtomicInteger reads = new AtomicInteger();
    public volatile Instant now = Instant.parse("2026-03-01T00:00:00Z");
    private final Map<String, Instant> modified = new ConcurrentHashMap<>();

    @Override
    public List<Item> list(String prefix, Predicate<String> wanted) throws IOException {
        List<Item> items = select(prefix, wanted);
        if (items.size() > MAX_LISTED) {
            throw new TooManyObjectsException(prefix);
        }
        return items;
    }

    private List<Item> select(String prefix, Predicate<String> wanted) {
        return objects.entrySet().stream()
                .filter(object ->
                        object.getKey().startsWith(prefix) && wanted.test(object.getKey()))
                .map(object ->
                        new Item(
                                object.getKey(),
                                "",
                                object.getValue().length,
                                modified.getOrDefault(object.getKey(), now)))
                .toList();
    }

    @Override
    public void get(Item item, Path file) throws IOException {
        reads.incrementAndGet();
        Files.write(file, Objects.requireNonNull(objects.get(item.key())));
    }

    @Override
    public void put(String key, Path file, Optional<Instant> lockedUntil) throws IOException {
        if (room.getAndDecrement() <= 0) {
            throw new BucketException(BackupProblem.Reason.BucketFull, "full");
        }
        assertThat(objects.put(key, Files.readAllBytes(file))).as("an earlier %s", key).isNull();
        modified.put(key, now);
        lockedUntil.ifPresent(time -> locks.put(key, time));
    }

    @Override
    public void putIfAbsent(String key, Path file) throws IOException {
        objects.putIfAbsent(key, Files.readAllBytes(file));
    }

    @Override
    public void extendLock(Item item, Instant lockedUntil) {
        locks.merge(item.key(), lockedUntil, Comparators::max);
    }

    @Override
    public boolean delete(Item item) {
        return !locks.getOrDefault(item.key(), Instant.MIN).isAfter(now)
                && objects.remove(item.key()) != null;
    }

    public long bytes() {
        return objects.values().stream().mapToLong(object -> object.length).sum();
    }

    @Override
    public void close() {}
}
