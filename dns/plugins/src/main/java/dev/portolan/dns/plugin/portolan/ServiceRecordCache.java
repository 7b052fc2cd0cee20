package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * A cache of service records, keyed by service, client location and turn. The turn is a number from
 * 0 to 9 that a query draws at random when traffic is split between member clusters, so each turn
 * can have a different answer.
 *
 * <p>An entry stays valid when other services change. Four-way set-associative, and bounded in
 * entries and bytes. Thread-safe.
 */
final class ServiceRecordCache {
    private static final int CAPACITY = 1 << 16;
    private static final int WAYS = 4;
    private static final long MAX_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8);

    private final AtomicReferenceArray<@Nullable Entry> entries =
            new AtomicReferenceArray<>(CAPACITY);

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger nextToEvict = new AtomicInteger();

    private static final class Entry {
        private final long bytes;
        private final int hash;
        private final ServiceName service;
        private final ClientLocation client;
        private final int turn;
        private final long serviceRevision;
        private final ResolvedService records;

        /** The catalog revision at which this entry was last validated. */
        private volatile long validatedRevision;

        Entry(
                int hash,
                ServiceName service,
                ClientLocation client,
                int turn,
                long serviceRevision,
                ResolvedService records,
                long validatedRevision) {
            this.hash = hash;
            this.service = service;
            this.client = client;
            this.turn = turn;
            this.serviceRevision = serviceRevision;
            this.records = records;
            this.bytes = records.estimatedBytes();
            this.validatedRevision = validatedRevision;
        }

        boolean hasKey(int keyHash, ServiceName name, ClientLocation location, int keyTurn) {
            return hash == keyHash
                    && turn == keyTurn
                    && service.equals(name)
                    && client.equals(location);
        }

        /**
         * Returns true if the service has not changed since the entry was created.
         *
         * @param name the query's instance of the service name, which is already in the CPU cache
         */
        boolean isValid(ServiceName name, ServiceCatalog catalog) {
            if (catalog.isUnchangedSince(name, validatedRevision)) {
                return true;
            }
            boolean unchanged = catalog.lastChangeRevision(name) == serviceRevision;
            if (unchanged) {
                validatedRevision = catalog.revision().value();
            }
            return unchanged;
        }
    }

    /**
     * Returns the cached records, computing them on a miss.
     *
     * @param turn the query's random draw, see {@link
     *     dev.portolan.discovery.routing.RoutingPreference#slot}
     * @param catalog the current catalog; all catalogs used with one cache must satisfy {@link
     *     ServiceCatalog#isCacheCompatibleWith}
     * @param loader computes the records; an empty result means an unknown service and is not
     *     cached
     */
    Optional<ResolvedService> getOrCompute(
            ServiceName name,
            ClientLocation client,
            int turn,
            ServiceCatalog catalog,
            Supplier<Optional<ResolvedService>> loader) {
        int hash = mix((name.hashCode() * 31 + client.hashCode()) * 31 + turn);
        int setStart = hash & (CAPACITY - WAYS);
        int slot = setStart + (hash >>> 30);
        for (int index = setStart; index < setStart + WAYS; index++) {
            Entry entry = entries.get(index);
            if (entry == null) {
                slot = index;
                break;
            }
            if (entry.hasKey(hash, name, client, turn)) {
                if (entry.isValid(name, catalog)) {
                    return Optional.of(entry.records);
                }
                slot = index;
                break;
            }
        }
        Optional<ResolvedService> loaded = loader.get();
        if (loaded.isPresent()) {
            put(
                    slot,
                    new Entry(
                            hash,
                            name,
                            client,
                            turn,
                            catalog.lastChangeRevision(name),
                            loaded.get(),
                            catalog.revision().value()));
        }
        return loaded;
    }

    /**
     * Stores an entry. Beyond the byte limit, evicts only entries larger than {@code MAX_BYTES /
     * CAPACITY}, so that huge services do not displace small ones.
     */
    private void put(int slot, Entry entry) {
        Entry replaced = entries.getAndSet(slot, entry);
        usedBytes.addAndGet(entry.bytes - (replaced == null ? 0 : replaced.bytes));
        for (int i = 0; i < CAPACITY && usedBytes.get() > MAX_BYTES; i++) {
            int index = nextToEvict.getAndIncrement() & (CAPACITY - 1);
            Entry victim = entries.get(index);
            if (victim != null
                    && victim.bytes > MAX_BYTES / CAPACITY
                    && entries.compareAndSet(index, victim, null)) {
                usedBytes.addAndGet(-victim.bytes);
            }
        }
    }

    /** Applies the MurmurHash3 finalizer, so that similar names spread over the whole table. */
    private static int mix(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85EBCA6B;
        mixed = (mixed ^ (mixed >>> 13)) * 0xC2B2AE35;
        return mixed ^ (mixed >>> 16);
    }
}
