package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.SignedMessage;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A part of the heap that all clients of all listeners share. An address may hold a multiple of the
 * bytes that stay free, so the heaviest is refused first, and a light one finds room during a flood
 * (Choudhury and Hahne, "Dynamic queue length thresholds", 1998). A lighter client that finds none
 * evicts a connection of the heaviest. Thread-safe; nothing blocks.
 */
public final class ClientMemory {
    /** A client that is alone gets four fifths. */
    private static final int HELD_PER_FREE = 4;

    /** The stack of a waiting query's thread, and its socket to the upstream with a buffer. */
    private static final int QUERY_BYTES = 16 << 10;

    /** Each waiting query also takes a file descriptor. */
    private static final int MAX_QUERIES = 4096;

    private static final int OPTION_BYTES = 64;

    /** A zone transfer holds an encoder from its start. */
    private static final int TRANSFER_BYTES = 68 << 10;

    private final long capacityBytes;
    private final Counter refusals;

    // Both guarded by this.
    private final Map<InetAddress, Client> clients = new LinkedHashMap<>();
    private long usedBytes;

    private static final class Client {
        long bytes;

        /** The oldest comes first, with the task that closes it. */
        final SequencedMap<Reservation, Runnable> connections = new LinkedHashMap<>();
    }

    private ClientMemory(long capacityBytes, String use, MeterRegistry registry) {
        this.capacityBytes = capacityBytes;
        refusals =
                Counter.builder("portolan_dns_shed")
                        .description(
                                "Number of times that a client was refused memory, or evicted.")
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
        long bytes = (long) QUERY_BYTES + query.signed().map(SignedMessage::length).orElse(0);
        bytes += query.isTransfer() ? TRANSFER_BYTES : 0;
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

    /**
     * Reserves the memory of a connection, which may be evicted.
     *
     * @param close starts to close the connection, from any thread; must not block
     */
    public synchronized Optional<Reservation> tryOpen(
            InetAddress client, long bytes, Runnable close) {
        Optional<Reservation> opened = tryReserve(client, bytes);
        opened.ifPresent(
                held -> Objects.requireNonNull(clients.get(client)).connections.put(held, close));
        return opened;
    }

    private synchronized boolean tryResize(Reservation held, long newBytes) {
        long added = newBytes - held.bytes;
        if (added == 0) {
            return true;
        }
        if (added > 0 && (held.isClosed || !makeRoom(held.client, added))) {
            return false;
        }
        Client client = clients.computeIfAbsent(held.client, _ -> new Client());
        client.bytes += added;
        usedBytes += added;
        held.bytes = newBytes;
        if (newBytes == 0) {
            client.connections.remove(held);
        }
        if (client.bytes == 0) {
            clients.remove(held.client);
        }
        return true;
    }

    private boolean makeRoom(InetAddress address, long added) {
        long held = clients.containsKey(address) ? clients.get(address).bytes : 0;
        while (true) {
            long free = capacityBytes - usedBytes - added;
            if (free >= 0 && (held == 0 || held + added <= HELD_PER_FREE * free)) {
                return true;
            }
            refusals.increment();
            Client heaviest =
                    clients.values().stream()
                            .max(Comparator.comparingLong(client -> client.bytes))
                            .orElseGet(Client::new);
            if (heaviest.bytes <= held || heaviest.connections.isEmpty()) {
                return false;
            }
            Map.Entry<Reservation, Runnable> oldest = heaviest.connections.pollFirstEntry();
            oldest.getKey().close();
            oldest.getValue().run();
        }
    }

    /** The bytes that one query, connection or reply holds. */
    public final class Reservation implements AutoCloseable {
        private final InetAddress client;

        // Both guarded by the ClientMemory.
        private long bytes;
        private boolean isClosed;

        private Reservation(InetAddress client) {
            this.client = client;
        }

        /** Returns false, and keeps the size, if the client may not have that much more. */
        public boolean tryResize(long newBytes) {
            return ClientMemory.this.tryResize(this, newBytes);
        }

        /** Gives the bytes back. Idempotent. */
        @Override
        public void close() {
            synchronized (ClientMemory.this) {
                isClosed = true;
                var _ = tryResize(0);
            }
        }
    }
}
