package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.SignedMessage;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A part of the heap that all clients of all listeners share. An address may hold a multiple of the
 * bytes that stay free, so the heaviest is refused first, and a light one finds room during a flood
 * (Choudhury and Hahne, "Dynamic queue length thresholds", 1998). Thread-safe; nothing blocks.
 */
public final class ClientMemory {
    /** A client that is alone gets four fifths. */
    private static final int HELD_PER_FREE = 4;

    /** The stack of a waiting query's thread, and its socket to the upstream with a buffer. */
    private static final int QUERY_BYTES = 16 << 10;

    /** Each waiting query also takes a file descriptor. */
    private static final int MAX_QUERIES = 4096;

    private static final int OPTION_BYTES = 64;

    private final long capacityBytes;
    private final Counter refusals;

    // Both guarded by this.
    private final Map<InetAddress, Long> heldBytes = new HashMap<>();
    private long usedBytes;

    private ClientMemory(long capacityBytes, String use, MeterRegistry registry) {
        this.capacityBytes = capacityBytes;
        refusals =
                Counter.builder("portolan_dns_shed")
                        .description("Number of times that a client was refused memory.")
                        .tag("use", use)
                        .register(registry);
    }

    /** Returns the memory for queries that wait for I/O, such as for an upstream server. */
    public static ClientMemory forQueries(long heapBytes, MeterRegistry registry) {
        return new ClientMemory(
                Math.min(heapBytes / 8, (long) MAX_QUERIES * QUERY_BYTES), "queries", registry);
    }

    /** Returns the memory for connections, with their unprocessed input and unread replies. */
    public static ClientMemory forConnections(long heapBytes, MeterRegistry registry) {
        return new ClientMemory(heapBytes / 16, "connections", registry);
    }

    /** Reserves the memory of a query that waits on a thread of its own. */
    public Optional<Reservation> tryReserve(InetAddress client, Query query) {
        long bytes = QUERY_BYTES + query.signed().map(SignedMessage::length).orElse(0);
        if (query.edns().isPresent()) {
            // An option is decoded, encoded for the upstream, and framed.
            bytes +=
                    query.edns().get().options().stream()
                            .mapToLong(option -> OPTION_BYTES + 3L * option.length())
                            .sum();
        }
        return tryReserve(client, bytes);
    }

    /** Returns a reservation that the caller must close; empty if the client may have no more. */
    public Optional<Reservation> tryReserve(InetAddress client, long bytes) {
        var reservation = new Reservation(client);
        return reservation.tryResize(bytes) ? Optional.of(reservation) : Optional.empty();
    }

    private synchronized boolean tryAdd(InetAddress client, long bytes) {
        long held = heldBytes.getOrDefault(client, 0L);
        long free = capacityBytes - usedBytes - bytes;
        if (bytes > 0 && (free < 0 || (held > 0 && held + bytes > HELD_PER_FREE * free))) {
            refusals.increment();
            return false;
        }
        usedBytes += bytes;
        heldBytes.compute(client, (_, _) -> held + bytes == 0 ? null : held + bytes);
        return true;
    }

    /** The bytes that one query, connection or reply holds. One thread at a time uses it. */
    public final class Reservation implements AutoCloseable {
        private final InetAddress client;
        private long bytes;

        private Reservation(InetAddress client) {
            this.client = client;
        }

        /** Returns false, and keeps the size, if the client may not have that much more. */
        public boolean tryResize(long newBytes) {
            if (newBytes != bytes && !tryAdd(client, newBytes - bytes)) {
                return false;
            }
            bytes = newBytes;
            return true;
        }

        /** Gives the bytes back. Idempotent. */
        @Override
        public void close() {
            var _ = tryResize(0);
        }
    }
}
