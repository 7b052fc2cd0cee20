package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * An LRU cache of RRSIG records, keyed by the content of the RRset that they cover. Thread-safe.
 */
final class SignatureCache {
    private final int capacity;
    private final SequencedMap<ByteBuffer, CachedSignatures> signatures =
            new LinkedHashMap<>(16, 0.75f, true);

    private record CachedSignatures(List<ResourceRecord> records, Instant renewAt) {}

    SignatureCache(int capacity) {
        this.capacity = capacity;
    }

    synchronized Optional<List<ResourceRecord>> get(ByteBuffer key, Instant now) {
        return Optional.ofNullable(signatures.get(key))
                .filter(entry -> now.isBefore(entry.renewAt()))
                .map(CachedSignatures::records);
    }

    /**
     * Caches the signatures of an RRset.
     *
     * @param renewAt the time from which lookups miss, so that the RRset is signed again
     */
    synchronized void put(ByteBuffer key, List<ResourceRecord> records, Instant renewAt) {
        signatures.put(key, new CachedSignatures(List.copyOf(records), renewAt));
        if (signatures.size() > capacity) {
            signatures.pollFirstEntry();
        }
    }

    synchronized int size() {
        return signatures.size();
    }
}
