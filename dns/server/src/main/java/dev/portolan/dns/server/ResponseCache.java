package dev.portolan.dns.server;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.Reply.ClientScope;
import dev.portolan.dns.wire.ResponseCode;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A cache of encoded UDP responses, keyed by the query bytes without the message ID. A hit skips
 * decoding, the plugin chain and encoding. Unlike the {@code cache} plugin, it ignores TTLs: an
 * entry is valid until a plugin of its server block signals a change by raising its {@link
 * Plugin#cacheVersion}.
 *
 * <p>A query evicts another entry only on its second miss, so that one-off names do not displace
 * popular ones. Not thread-safe; each UDP listener has its own.
 */
final class ResponseCache {
    private static final int SLOTS = 1 << 16;

    /** Larger responses are rare, and cost more to cache than to rebuild. */
    private static final int MAX_RESPONSE_BYTES = 512;

    /** The cache starts again empty when its entries take this much of the heap. */
    private static final long MAX_RETAINED_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final int HEADER_BYTES = 12;
    private static final int ID_BYTES = 2;
    private static final VarHandle LONG_VIEW =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The size of a CPU cache line. */
    private static final int CACHE_LINE_BYTES = 64;

    /** The associativity: each hash maps to a set of this many slots. */
    private static final int WAYS = 4;

    private final @Nullable Entry[] slots = new @Nullable Entry[SLOTS];

    /** The query hash of the entry in each slot. */
    private final int[] slotHashes = new int[SLOTS];

    /**
     * The hash of each packet in the current batch. {@link #batchEntries} holds the candidate
     * entries.
     */
    private final int[] batchHashes = new int[UdpSocket.BATCH_SIZE];

    private final @Nullable Entry[] batchEntries = new @Nullable Entry[UdpSocket.BATCH_SIZE];

    /** Sink for prefetch reads. Without a visible use, the JIT removes them. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchSink;

    /** The hashes of recent misses that found their set full. Each hash is stored in two slots. */
    private final int[] recentMisses = new int[SLOTS];

    private @Nullable ZoneRouter router;
    private int hash;
    private long retainedBytes;

    /**
     * A cached response and the conditions under which it is valid. A response that depends on the
     * client's address has a scope: the clients that would get the same one. A null scope means all
     * clients.
     */
    static final class Entry {
        private final byte[] bytes;
        private final int responseLength;
        private final PluginChain chain;
        private final long version;
        private final @Nullable ClientScope scope;

        /**
         * The request and reply to report on a hit. Null if no plugin needs them, because they
         * dominate the size of an entry.
         */
        private final @Nullable Original original;

        private record Original(Request request, Reply reply) {}

        /**
         * Creates an entry.
         *
         * @param bytes the response, followed by the query without its ID
         * @param responseLength the length of the response
         */
        Entry(byte[] bytes, int responseLength, ZoneRouter.Route route, Reply reply, long version) {
            this.bytes = bytes;
            this.responseLength = responseLength;
            this.chain = route.chain();
            this.version = version;
            this.scope = reply.audience().scope().orElse(null);
            this.original = chain.reportsCacheHits() ? new Original(route.request(), reply) : null;
        }

        /** Estimates the heap that the entry takes. A decoded message is larger than its bytes. */
        private int retainedBytes() {
            return original == null ? 64 + bytes.length : 512 + 3 * bytes.length;
        }

        private boolean matches(byte[] packet, int length) {
            return length - ID_BYTES == bytes.length - responseLength
                    && Arrays.equals(packet, ID_BYTES, length, bytes, responseLength, bytes.length);
        }

        private boolean isValidFor(InetSocketAddress client) {
            return scope == null
                    ? chain.cacheVersion() == version
                    : chain.clientCacheVersion() == version && scope.includes(client.getAddress());
        }

        /**
         * Copies the ID from {@code packet} into the response, and returns the internal array. The
         * response is its first {@link #length} bytes.
         */
        byte[] responseFor(byte[] packet) {
            bytes[0] = packet[0];
            bytes[1] = packet[1];
            return bytes;
        }

        int length() {
            return responseLength;
        }

        /** Reports a cache hit to the plugins that observe or count hits. */
        void reportHit(InetSocketAddress client, int requestBytes, long receivedNanos) {
            if (original == null) {
                return;
            }
            if (scope != null) {
                chain.countCacheHit(original.request());
            }
            if (chain.observesCacheHits()) {
                chain.observeCacheHit(
                        new DnsExchange(
                                original.request().withClient(client),
                                original.reply(),
                                requestBytes,
                                responseLength,
                                System.nanoTime() - receivedNanos));
            }
        }
    }

    /**
     * Looks up the candidate entries for a whole batch and loads them into the CPU cache. With many
     * names, each lookup misses the CPU cache; batching lets these memory accesses overlap.
     *
     * @param current the active router; the cache is cleared if it has changed
     */
    void prefetch(ZoneRouter current, byte[][] packets, int[] lengths, int count) {
        if (router != current) {
            router = current;
            clear();
        }
        int sum = 0;
        for (int i = 0; i < count; i++) {
            batchHashes[i] = hash(packets[i], lengths[i]);
            sum += slotHashes[setStart(batchHashes[i])];
        }
        for (int i = 0; i < count; i++) {
            batchEntries[i] = slots[slot(batchHashes[i])];
        }
        for (int i = 0; i < count; i++) {
            Entry entry = batchEntries[i];
            if (entry != null) {
                for (int position = 0;
                        position < entry.bytes.length;
                        position += CACHE_LINE_BYTES) {
                    sum += entry.bytes[position];
                }
            }
        }
        prefetchSink = sum;
    }

    /**
     * Returns the valid entry for a packet, or null on a miss. After a miss, the caller may call
     * {@link #put}.
     *
     * @param index the packet's index in the batch passed to {@link #prefetch}
     */
    @Nullable Entry find(int index, byte[] packet, int length, InetSocketAddress client) {
        hash = batchHashes[index];
        Entry entry = batchEntries[index];
        return entry != null && entry.matches(packet, length) && entry.isValidFor(client)
                ? entry
                : null;
    }

    private static int setStart(int hash) {
        return hash & (SLOTS - WAYS);
    }

    /** Returns the slot with this hash, or else a free slot, or else the slot to evict. */
    private int slot(int hash) {
        int setStart = setStart(hash);
        for (int position = setStart; position < setStart + WAYS; position++) {
            if (slotHashes[position] == hash || slots[position] == null) {
                return position;
            }
        }
        return setStart + (hash >>> 30);
    }

    /**
     * Returns true if the current query did not miss recently, and records the miss. With two
     * slots, one usually survives collisions.
     */
    private boolean isFirstMiss() {
        int firstSlot = hash & SLOTS - 1;
        int secondSlot = hash >>> Short.SIZE;
        boolean isFirstMiss = recentMisses[firstSlot] != hash && recentMisses[secondSlot] != hash;
        recentMisses[firstSlot] = hash;
        recentMisses[secondSlot] = hash;
        return isFirstMiss;
    }

    /**
     * Caches the response to the packet last passed to {@link #find}, if it is cacheable. Nothing
     * is cached on a listener with views, because the same query may reach different server blocks.
     *
     * @param before the chain's versions from before it served the query; if they have changed, the
     *     response may already be stale
     */
    void put(
            QueryResponder.RoutedQuery routed,
            Versions before,
            Reply reply,
            byte[] packet,
            int length,
            byte[] response,
            int responseLength) {
        int slot = slot(hash);
        boolean shared = reply.audience().scope().isEmpty();
        long version = shared ? before.shared() : before.perClient();
        if (version == Plugin.UNCACHEABLE || routed.router().hasViews()) {
            return;
        }
        boolean wouldEvict = slots[slot] != null && slotHashes[slot] != hash;
        if (wouldEvict && isFirstMiss()) {
            return;
        }
        ZoneRouter.Route route = routed.route().orElseThrow();
        if (responseLength > 0
                && responseLength <= MAX_RESPONSE_BYTES
                && isCacheable(route.request(), reply)
                && !hasUpperCase(packet, HEADER_BYTES + route.request().query().name().length())
                && Versions.of(route.chain()).equals(before)) {
            byte[] bytes = Arrays.copyOf(response, responseLength + length - ID_BYTES);
            System.arraycopy(packet, ID_BYTES, bytes, responseLength, length - ID_BYTES);
            store(slot, new Entry(bytes, responseLength, route, reply, version));
        }
    }

    private void store(int slot, Entry entry) {
        if (retainedBytes > MAX_RETAINED_BYTES) {
            clear();
        }
        Entry replaced = slots[slot];
        retainedBytes += entry.retainedBytes() - (replaced == null ? 0 : replaced.retainedBytes());
        slots[slot] = entry;
        slotHashes[slot] = hash;
    }

    private void clear() {
        Arrays.fill(slots, null);
        retainedBytes = 0;
    }

    /**
     * A snapshot of a chain's {@link Plugin#cacheVersion} and {@link Plugin#clientCacheVersion}.
     */
    record Versions(long shared, long perClient) {
        static final Versions NONE = new Versions(Plugin.UNCACHEABLE, Plugin.UNCACHEABLE);

        static Versions of(PluginChain chain) {
            return new Versions(chain.cacheVersion(), chain.clientCacheVersion());
        }
    }

    private static boolean isCacheable(Request request, Reply reply) {
        Query query = request.query();
        return (reply.audience() == Reply.Audience.ALL_CLIENTS
                        || reply.audience().scope().isPresent())
                && (reply.code() == ResponseCode.NOERROR || reply.code() == ResponseCode.NXDOMAIN)
                && reply.signer().isEmpty()
                && reply.error().isEmpty()
                && query.opcode() == 0
                && query.type() != RecordType.IXFR
                && query.signed().isEmpty()
                && (query.edns().isEmpty() || query.edns().get().options().isEmpty())
                && !request.metadata().hasSubquery();
    }

    /**
     * Detects 0x20 case randomization. Such queries do not repeat byte for byte, so caching them is
     * useless.
     */
    private static boolean hasUpperCase(byte[] packet, int end) {
        for (int i = HEADER_BYTES; i < end; i++) {
            if (packet[i] >= 'A' && packet[i] <= 'Z') {
                return true;
            }
        }
        return false;
    }

    /**
     * Hashes the packet without its ID, eight bytes at a time. The last read may overlap the
     * previous one.
     */
    private static int hash(byte[] packet, int length) {
        if (length < HEADER_BYTES) {
            return 0;
        }
        long hash = length;
        for (int position = ID_BYTES; position < length - Long.BYTES; position += Long.BYTES) {
            hash = (hash ^ (long) LONG_VIEW.get(packet, position)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        hash = (hash ^ (long) LONG_VIEW.get(packet, length - Long.BYTES)) * 0x9E3779B97F4A7C15L;
        return (int) (hash >>> 32);
    }
}
