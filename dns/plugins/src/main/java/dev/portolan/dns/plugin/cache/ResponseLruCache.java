package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A sharded LRU map of responses, bounded by entry count and by memory. Thread-safe. */
final class ResponseLruCache {
    private static final int SHARD_BITS = 8;
    private static final int SHARDS = 1 << SHARD_BITS;

    /** The mean size of an entry beyond which the cache holds fewer entries than its capacity. */
    private static final long MEAN_ENTRY_BYTES = 8192;

    /** The share of the heap that one cache may take, whatever its capacity. */
    private static final long MAX_SHARD_BYTES = Runtime.getRuntime().maxMemory() / 8 / SHARDS;

    private final Shard[] shards = new Shard[SHARDS];

    /**
     * Creates an empty cache.
     *
     * @param capacity the maximum number of entries over all shards
     */
    ResponseLruCache(int capacity) {
        for (int i = 0; i < SHARDS; i++) {
            shards[i] = new Shard(Math.max(1, capacity / SHARDS));
        }
    }

    /**
     * The query fields that determine a response. The client subnet is not included, because
     * subnet-specific responses are never cached.
     */
    record Key(
            DomainName name,
            int type,
            int recordClass,
            boolean dnssecOk,
            boolean checkingDisabled) {
        static Key of(Query query) {
            return new Key(
                    query.name(),
                    query.type(),
                    query.recordClass(),
                    query.dnssecOk(),
                    query.checkingDisabled());
        }

        @Override
        public int hashCode() {
            int flags = (dnssecOk ? 1 : 0) | (checkingDisabled ? 2 : 0);
            return (name.hashCode() * 31 + type) * 31 + (recordClass << 2 | flags);
        }
    }

    Optional<ResponseCacheEntry> get(Key key) {
        return shard(key).get(key);
    }

    /**
     * Stores an entry unless it exceeds its shard's memory budget. Returns true if another entry
     * was evicted.
     */
    boolean put(Key key, ResponseCacheEntry entry) {
        return shard(key).put(key, entry);
    }

    void remove(Key key) {
        shard(key).remove(key);
    }

    int size() {
        int size = 0;
        for (Shard shard : shards) {
            size += shard.size();
        }
        return size;
    }

    /**
     * Selects by the high bits of a Fibonacci hash. The shard's map uses the low bits, so with
     * those all its keys would share one bucket.
     */
    private Shard shard(Key key) {
        return shards[(key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - SHARD_BITS)];
    }

    /**
     * One independently locked part of the cache. Stores {@code Optional} values so that a lookup
     * allocates nothing.
     */
    private static final class Shard {
        private final Map<Key, Optional<ResponseCacheEntry>> entries =
                new LinkedHashMap<>(16, 0.75f, true);
        private final int capacity;
        private long retainedBytes;

        Shard(int capacity) {
            this.capacity = capacity;
        }

        synchronized Optional<ResponseCacheEntry> get(Key key) {
            return entries.getOrDefault(key, Optional.empty());
        }

        synchronized boolean put(Key key, ResponseCacheEntry entry) {
            remove(key);
            long bytes = entry.retainedBytes();
            long maxBytes = Math.min(capacity * MEAN_ENTRY_BYTES, MAX_SHARD_BYTES);
            if (bytes > maxBytes) {
                return false;
            }
            boolean evicted = false;
            while (entries.size() >= capacity || retainedBytes + bytes > maxBytes) {
                remove(entries.keySet().iterator().next());
                evicted = true;
            }
            entries.put(key, Optional.of(entry));
            retainedBytes += bytes;
            return evicted;
        }

        synchronized void remove(Key key) {
            retainedBytes -=
                    entries.getOrDefault(key, Optional.empty())
                            .map(ResponseCacheEntry::retainedBytes)
                            .orElse(0L);
            entries.remove(key);
        }

        synchronized int size() {
            return entries.size();
        }
    }
}
