package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * A cache of service records, keyed by service, client location and random turn. An entry stays valid when other services change. Four-way set-associative, and bounded in entries and bytes. Thread-safe.
 */
final class RecentServices {
    private static final int ROOM = 1 << 16;
    private static final int GROUP = 4;
    private static final long MAX_BYTES = 64L << 20;

    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(ROOM);

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger nextToEvict = new AtomicInteger();

    private static final class Entry {
        private final long bytes;
        private final int hash;
        private final ServiceName service;
        private final ClientLocation client;
        private final int turn;
        private final long changed;
        private final ServiceRecords records;

        /**
 * The catalog revision at which this entry was last validated.
 */
        private volatile long checked;

        Entry(
                int hash,
                ServiceName service,
                ClientLocation client,
                int turn,
                long changed,
                ServiceRecords records,
                long checked) {
            this.hash = hash;
            this.service = service;
            this.client = client;
            this.turn = turn;
            this.changed = changed;
            this.records = records;
            this.bytes = records.estimatedBytes();
            this.checked = checked;
        }

        boolean isOf(int all, ServiceName name, ClientLocation from, int at) {
            return hash == all && turn == at && service.equals(name) && client.equals(from);
        }

        /**
 * Returns true if the service has not changed since the entry was created.
 * @param name the query's instance of the service name, which is already in the CPU cache
 */
        boolean holds(ServiceName name, ServiceCatalog catalog) {
            if (catalog.isSameSince(name, checked)) {
                return true;
            }
            boolean same = catalog.changed(name) == changed;
            if (same) {
                checked = catalog.revision().value();
            }
            return same;
        }
    }

    /**
 * Returns the cached records, computing them on a miss.
 * @param turn the query's random draw, see {@link dev.portolan.discovery.Preference#turn}
 * @param catalog the current catalog; all catalogs used with one cache must satisfy {@link ServiceCatalog#isAkinTo}
 * @param make computes the records; an empty result means an unknown service and is not cached
 */
    Optional<ServiceRecords> find(
            ServiceName name,
            ClientLocation client,
            int turn,
            ServiceCatalog catalog,
            Supplier<Optional<ServiceRecords>> make) {
        int hash = mixed((name.hashCode() * 31 + client.hashCode()) * 31 + turn);
        int group = hash & (ROOM - GROUP);
        int place = group + (hash >>> 30);
        for (int at = group; at < group + GROUP; at++) {
            Entry known = entries.get(at);
            if (known == null) {
                place = at;
                break;
            }
            if (known.isOf(hash, name, client, turn)) {
                if (known.holds(name, catalog)) {
                    return Optional.of(known.records);
                }
                place = at;
                break;
            }
        }
        Optional<ServiceRecords> made = make.get();
        if (made.isPresent()) {
            put(
                    place,
                    new Entry(
                            hash,
                            name,
                            client,
                            turn,
                            catalog.changed(name),
                            made.get(),
                            catalog.revision().value()));
        }
        return made;
    }

    /**
     * Beyond the byte limit, evicts only entries that are larger than their share, so that huge
     * services do not displace small ones.
     */
    private void put(int place, Entry entry) {
        Entry replaced = entries.getAndSet(place, entry);
        usedBytes.addAndGet(entry.bytes - (replaced == null ? 0 : replaced.bytes));
        for (int i = 0; i < ROOM && usedBytes.get() > MAX_BYTES; i++) {
            int at = nextToEvict.getAndIncrement() & (ROOM - 1);
            Entry victim = entries.get(at);
            if (victim != null
                    && victim.bytes > MAX_BYTES / ROOM
                    && entries.compareAndSet(at, victim, null)) {
                usedBytes.addAndGet(-victim.bytes);
            }
        }
    }

    /**
 * Applies the MurmurHash3 finalizer, so that similar names spread over the whole table.
 */
    private static int mixed(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85EBCA6B;
        mixed = (mixed ^ (mixed >>> 13)) * 0xC2B2AE35;
        return mixed ^ (mixed >>> 16);
    }
}
