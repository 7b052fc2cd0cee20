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
    private final Map<ByteBuffer, Signed> signatures = new LinkedHashMap<>(16, 0.75f, true);

    private record Signed(List<ResourceRecord> records, Instant renew) {}

    SignatureCache(int capacity) {
        this.capacity = capacity;
    }

    Optional<List<ResourceRecord>> get(ByteBuffer signed, Instant now) {
        synchronized (signatures) {
            return Optional.ofNullable(signatures.get(signed))
                    .filter(found -> now.isBefore(found.renew()))
                    .map(Signed::records);
        }
    }

    /**
 * Caches the signatures of an RRset.
 * @param renew the time from which lookups miss, so that the RRset is signed again
 */
    void put(ByteBuffer signed, List<ResourceRecord> records, Instant renew) {
        synchronized (signatures) {
            signatures.put(signed, new Signed(List.copyOf(records), renew));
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
