package dev.portolan.dns.kubernetes;

import io.vavr.collection.TreeMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The objects that share a {@link ClusterIndexKey}. Immutable. Updates take logarithmic time,
 * because a tenant can give any number of objects the same key.
 */
sealed interface IndexBucket {
    IndexBucket with(Entry entry);

    /** Returns the bucket without the entry, or empty if no other entry remains. */
    Optional<IndexBucket> without(Entry entry);

    /** Returns the objects, least recently updated first. */
    <T> List<T> objects(Class<T> type);

    /**
     * One object. An entry is also a bucket, so that a unique key costs no further memory.
     *
     * @param sequence the unique number of the update that added the object
     */
    record Entry(long sequence, IndexedObject object) implements IndexBucket {
        @Override
        public IndexBucket with(Entry entry) {
            return new Shared(TreeMap.empty()).with(this).with(entry);
        }

        @Override
        public Optional<IndexBucket> without(Entry entry) {
            return entry.sequence == sequence ? Optional.empty() : Optional.of(this);
        }

        @Override
        public <T> List<T> objects(Class<T> type) {
            return List.of(type.cast(object));
        }
    }

    /** Several entries, by sequence number. */
    record Shared(TreeMap<Long, Entry> entries) implements IndexBucket {
        @Override
        public IndexBucket with(Entry entry) {
            return new Shared(entries.put(entry.sequence(), entry));
        }

        @Override
        public Optional<IndexBucket> without(Entry entry) {
            TreeMap<Long, Entry> remaining = entries.remove(entry.sequence());
            return remaining.isEmpty() ? Optional.empty() : Optional.of(new Shared(remaining));
        }

        @Override
        public <T> List<T> objects(Class<T> type) {
            List<T> objects = new ArrayList<>(entries.size());
            entries.forEach((_, entry) -> objects.add(type.cast(entry.object())));
            return objects;
        }
    }
}
