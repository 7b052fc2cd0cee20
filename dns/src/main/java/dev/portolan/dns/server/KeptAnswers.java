package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.Reply.Repeat;
import dev.portolan.dns.wire.ResponseCode;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A cache of encoded UDP responses, keyed by the query bytes without the message ID. A hit skips decoding, the plugin chain and encoding. Unlike the {@code cache} plugin, it ignores TTLs: an entry is valid until a {@link Plugin#version} of its server block changes.
 * 
 * <p>A query evicts another entry only on its second miss. Not thread-safe; each UDP listener has its own.
 */
final class KeptAnswers {
    private static final int SLOTS = 1 << 16;

    /**
 * Larger responses are rare, and cost more to cache than to rebuild.
 */
    private static final int LONGEST = 512;

    private static final int HEADER = 12;
    private static final int ID = 2;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /**
 * The size of a CPU cache line.
 */
    private static final int LINE = 64;

    /**
 * The associativity: each hash maps to a set of this many slots.
 */
    private static final int GROUP = 4;

    private final @Nullable Kept[] slots = new @Nullable Kept[SLOTS];

    /**
 * The query hash of the entry in each slot.
 */
    private final int[] keys = new int[SLOTS];

    /**
 * The hash of each packet in the current batch. {@link #found} holds the candidate entries.
 */
    private final int[] hashes = new int[UdpSocket.BATCH];

    private final @Nullable Kept[] found = new @Nullable Kept[UdpSocket.BATCH];

    /**
 * Sink for prefetch reads. Without a visible use, the JIT removes them.
 */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /**
 * The hashes of recent misses that found their set full. Each hash is stored in two slots.
 */
    private final int[] seen = new int[SLOTS];

    private @Nullable ZoneRouter router;
    private int hash;

    /**
 * A cached response and the conditions under which it is valid.
 */
    static final class Kept {
        private final byte[] bytes;
        private final int answerBytes;
        private final Block block;
        private final long version;
        private final @Nullable Repeat repeat;

        /**
 * The request and reply to report on a hit. Null if no plugin needs them, because they dominate the size of an entry.
 */
        private final @Nullable Told told;

        private record Told(Request request, Reply reply) {}

        /**
 * Creates an entry.
 * @param bytes the response, followed by the query without its ID
 * @param answerBytes the length of the response
 */
        Kept(byte[] bytes, int answerBytes, ZoneRouter.Route route, Reply reply, long version) {
            this.bytes = bytes;
            this.answerBytes = answerBytes;
            this.block = route.block();
            this.version = version;
            this.repeat = reply.delivery().repeat().orElse(null);
            this.told = block.tellsOfRepeats() ? new Told(route.request(), reply) : null;
        }

        private boolean answers(byte[] packet, int length) {
            return length - ID == bytes.length - answerBytes
                    && Arrays.equals(packet, ID, length, bytes, answerBytes, bytes.length);
        }

        private boolean isGoodFor(InetSocketAddress client) {
            return repeat == null
                    ? block.version() == version
                    : block.clientVersion() == version && repeat.isGoodFor(client.getAddress());
        }

        /**
 * Copies the ID from {@code packet} into the response, and returns the internal array. The response is its first {@link #length} bytes.
 */
        byte[] answerTo(byte[] packet) {
            bytes[0] = packet[0];
            bytes[1] = packet[1];
            return bytes;
        }

        int length() {
            return answerBytes;
        }

        /**
 * Reports a cache hit to the plugins that observe or count hits.
 */
        void tell(InetSocketAddress client, int requestBytes, long received) {
            if (told == null) {
                return;
            }
            if (repeat != null) {
                block.countRepeat(told.request());
            }
            if (block.observesRepeats()) {
                block.observeRepeat(
                        new Exchange(
                                told.request().from(client),
                                told.reply(),
                                requestBytes,
                                answerBytes,
                                System.nanoTime() - received));
            }
        }
    }

    /**
 * Looks up the candidate entries for a whole batch and loads them into the CPU cache. With many names, each lookup misses the CPU cache; batching lets these memory accesses overlap.
 * @param current the active router; the cache is cleared if it has changed
 */
    void expect(ZoneRouter current, byte[][] packets, int[] lengths, int count) {
        if (router != current) {
            router = current;
            Arrays.fill(slots, null);
        }
        int sum = 0;
        for (int i = 0; i < count; i++) {
            hashes[i] = hash(packets[i], lengths[i]);
            sum += keys[group(hashes[i])];
        }
        for (int i = 0; i < count; i++) {
            found[i] = slots[slot(hashes[i])];
        }
        for (int i = 0; i < count; i++) {
            Kept kept = found[i];
            if (kept != null) {
                for (int at = 0; at < kept.bytes.length; at += LINE) {
                    sum += kept.bytes[at];
                }
            }
        }
        touched = sum;
    }

    /**
 * Returns the valid entry for a packet, or null on a miss. After a miss, the caller may call {@link #keep}.
 * @param index the packet's index in the batch passed to {@link #expect}
 */
    @Nullable Kept find(int index, byte[] packet, int length, InetSocketAddress client) {
        hash = hashes[index];
        Kept kept = found[index];
        return kept != null && kept.answers(packet, length) && kept.isGoodFor(client) ? kept : null;
    }

    private static int group(int hash) {
        return hash & (SLOTS - GROUP);
    }

    /**
 * Returns the slot with this hash, or else a free slot, or else the slot to evict.
 */
    private int slot(int hash) {
        int group = group(hash);
        for (int at = group; at < group + GROUP; at++) {
            if (keys[at] == hash || slots[at] == null) {
                return at;
            }
        }
        return group + (hash >>> 30);
    }

    /**
 * Returns true if the current query did not miss recently, and records the miss. With two slots, one usually survives collisions.
 */
    private boolean isNew() {
        int one = hash & SLOTS - 1;
        int other = hash >>> Short.SIZE;
        boolean isNew = seen[one] != hash && seen[other] != hash;
        seen[one] = hash;
        seen[other] = hash;
        return isNew;
    }

    /**
 * Caches the response to the packet last passed to {@link #find}, if it is cacheable.
 * @param before the chain's versions from before it served the query
 */
    void keep(
            Responder.Prepared prepared,
            Versions before,
            Reply reply,
            byte[] packet,
            int length,
            byte[] answer,
            int answerBytes) {
        int slot = slot(hash);
        boolean forAll = reply.delivery().repeat().isEmpty();
        long version = forAll ? before.forAll() : before.forClients();
        if (version == Plugin.UNSTEADY || prepared.router().hasViews()) {
            return;
        }
        boolean isOthers = slots[slot] != null && keys[slot] != hash;
        if (isOthers && isNew()) {
            return;
        }
        ZoneRouter.Route route = prepared.route().orElseThrow();
        if (answerBytes > 0
                && answerBytes <= LONGEST
                && mayBeRepeated(route.request(), reply)
                && !hasCapitals(packet, HEADER + route.request().query().name().length())
                && Versions.of(route.block()).equals(before)) {
            byte[] bytes = Arrays.copyOf(answer, answerBytes + length - ID);
            System.arraycopy(packet, ID, bytes, answerBytes, length - ID);
            slots[slot] = new Kept(bytes, answerBytes, route, reply, version);
            keys[slot] = hash;
        }
    }

    /**
 * A snapshot of a chain's {@link Plugin#version} and {@link Plugin#clientVersion}.
 */
    record Versions(long forAll, long forClients) {
        static final Versions NONE = new Versions(Plugin.UNSTEADY, Plugin.UNSTEADY);

        static Versions of(Block block) {
            return new Versions(block.version(), block.clientVersion());
        }
    }

    private static boolean mayBeRepeated(Request request, Reply reply) {
        Query query = request.query();
        return (reply.delivery() == Reply.Delivery.EVERYBODY
                        || reply.delivery().repeat().isPresent())
                && (reply.code() == ResponseCode.NOERROR || reply.code() == ResponseCode.NXDOMAIN)
                && reply.seal().isEmpty()
                && reply.error().isEmpty()
                && query.opcode() == 0
                && query.type() != RecordType.IXFR
                && query.signed().isEmpty()
                && (query.edns().isEmpty() || query.edns().get().options().isEmpty())
                && !request.metadata().isLedOn();
    }

    /**
 * Detects 0x20 case randomization. Such queries do not repeat byte for byte, so caching them is useless.
 */
    private static boolean hasCapitals(byte[] packet, int end) {
        for (int i = HEADER; i < end; i++) {
            if (packet[i] >= 'A' && packet[i] <= 'Z') {
                return true;
            }
        }
        return false;
    }

    /**
 * Hashes the packet without its ID, eight bytes at a time. The last read may overlap the previous one.
 */
    private static int hash(byte[] packet, int length) {
        if (length < HEADER) {
            return 0;
        }
        long hash = length;
        for (int at = ID; at < length - Long.BYTES; at += Long.BYTES) {
            hash = (hash ^ (long) WORDS.get(packet, at)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        hash = (hash ^ (long) WORDS.get(packet, length - Long.BYTES)) * 0x9E3779B97F4A7C15L;
        return (int) (hash >>> 32);
    }
}
