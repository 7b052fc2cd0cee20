package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An LRU cache of RRSIG records, keyed by the content of the RRset that they cover. Thread-safe.
 */
final class SignatureCache {
    private final int capacity;
    private final Map<ByteBuffer, CachedSignatures> signatures =
            new LinkedHashMap<>(16, 0.75f, true);

    private record CachedSignatures(List<ResourceRecord> records, Instant renewAt) {}

    SignatureCache(int capacity) {
        this.capacity = capacity;
    }

    Optional<List<ResourceRecord>> get(ByteBuffer key, Instant now) {
        synchronized (signatures) {
            return Optional.ofNullable(signatures.get(key))
                    .filter(entry -> now.isBefore(entry.renewAt()))
                    .map(CachedSignatures::records);
        }
    }

    /**
     * Caches the signatures of an RRset.
     *
     * @param renewAt the time from which lookups miss, so that the RRset is signed again
     */
    void put(ByteBuffer key, List<ResourceRecord> records, Instant renewAt) {
        synchronized (signatures) {
            signatures.put(key, new CachedSignatures(List.copyOf(records), renewAt));
            if (signatures.size() > capacity) {
                var oldest = signatures.keySet().iterator();
                oldest.next();
                oldest.remove();
            }
        }
    }

    int size() {
        synchronized (signatures) {
            return signatures.size();
        }
    }
}
