package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A sharded LRU map of responses, bounded by entry count and by memory. Thread-safe.
 */
final class ReplyCache {
    private static final int SHARDS = 256;

    /** The mean size of an entry beyond which the cache holds fewer entries than its capacity. */
    private static final long MEAN_ENTRY_BYTES = 8192;

    private final Shard[] shards = new Shard[SHARDS];

    /**
 * Creates an empty cache.
 * @param capacity the maximum number of entries over all shards
 */
    ReplyCache(int capacity) {
        for (int i = 0; i < SHARDS; i++) {
            shards[i] = new Shard(Math.max(1, capacity / SHARDS));
        }
    }

    /**
 * The query fields that determine a response. The client subnet is not included, because subnet-specific responses are never cached.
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

    Optional<KeptReply> get(Key key) {
        return shard(key).get(key);
    }

    /**
 * Stores an entry unless it exceeds its shard's memory budget. Returns true if another entry was evicted.
 */
    boolean put(Key key, KeptReply reply) {
        return shard(key).put(key, reply);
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

    private Shard shard(Key key) {
        int hash = key.hashCode();
        return shards[(hash ^ hash >>> 16) & SHARDS - 1];
    }

    /**
 * One independently locked part of the cache. Stores {@code Optional} values so that a lookup allocates nothing.
 */
    private static final class Shard {
        private final ReentrantLock lock = new ReentrantLock();
        private final Map<Key, Optional<KeptReply>> entries = new LinkedHashMap<>(16, 0.75f, true);
        private final int capacity;
        private long retainedBytes;

        Shard(int capacity) {
            this.capacity = capacity;
        }

        Optional<KeptReply> get(Key key) {
            lock.lock();
            try {
                return entries.getOrDefault(key, Optional.empty());
            } finally {
                lock.unlock();
            }
        }

        boolean put(Key key, KeptReply reply) {
            lock.lock();
            try {
                drop(key);
                long bytes = reply.retainedBytes();
                long maxBytes = capacity * MEAN_ENTRY_BYTES;
                if (bytes > maxBytes) {
                    return false;
                }
                boolean evicted = false;
                while (entries.size() >= capacity || retainedBytes + bytes > maxBytes) {
                    drop(entries.keySet().iterator().next());
                    evicted = true;
                }
                entries.put(key, Optional.of(reply));
                retainedBytes += bytes;
                return evicted;
            } finally {
                lock.unlock();
            }
        }

        void remove(Key key) {
            lock.lock();
            try {
                drop(key);
            } finally {
                lock.unlock();
            }
        }

        private void drop(Key key) {
            retainedBytes -=
                    entries.getOrDefault(key, Optional.empty())
                            .map(KeptReply::retainedBytes)
                            .orElse(0L);
            entries.remove(key);
        }

        int size() {
            lock.lock();
            try {
                return entries.size();
            } finally {
                lock.unlock();
            }
        }
    }
}
