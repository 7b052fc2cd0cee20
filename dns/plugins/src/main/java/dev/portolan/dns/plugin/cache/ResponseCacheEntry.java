package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A cached response with its hit count and refresh state. Thread-safe.
 *
 * <p>The entry remembers the last response it rendered, so identical queries within one second
 * share that object and no records are copied.
 */
final class ResponseCacheEntry {
    private static final EdnsOption STALE = EdnsOption.extendedError(3, "");
    private static final EdnsOption STALE_NXDOMAIN = EdnsOption.extendedError(19, "");

    /** The heap that an entry takes beside its records: its key, map node and reply objects. */
    private static final int OVERHEAD_BYTES = 512;

    private final Reply reply;
    private final CacheCategory cacheCategory;
    private final boolean answersQuery;
    private final long storedAtMillis;
    private final long ttlSeconds;
    private final Optional<ResponseCacheEntry> previousAnswer;
    private final long retainedBytes;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private volatile long retryAtMillis = Long.MIN_VALUE;
    private volatile Rendered lastRendered;
    private int hits;
    private long lastHitMillis;

    /** The arguments and result of the last call to {@link #render}. */
    private record Rendered(
            DomainName name, long ttlSeconds, boolean keepAdFlag, boolean stale, Reply reply) {}

    /**
     * Creates an entry.
     *
     * @param answersQuery whether the response contains a record of the queried type
     * @param storedAtMillis the time of caching, in epoch milliseconds
     * @param ttlSeconds the lifetime of the entry, which is also the TTL of all its records
     * @param previousAnswer an older entry that answers the query, if this one does not
     */
    ResponseCacheEntry(
            Reply reply,
            CacheCategory cacheCategory,
            boolean answersQuery,
            long storedAtMillis,
            long ttlSeconds,
            Optional<ResponseCacheEntry> previousAnswer) {
        this.reply =
                new Reply(
                        reply.code(),
                        reply.flags(),
                        Reply.Audience.ALL_CLIENTS,
                        reply.answers(),
                        reply.authority(),
                        reply.additional(),
                        List.of(),
                        "cache",
                        "",
                        Optional.empty());
        this.cacheCategory = cacheCategory;
        this.answersQuery = answersQuery;
        this.storedAtMillis = storedAtMillis;
        this.ttlSeconds = ttlSeconds;
        this.previousAnswer = previousAnswer;
        this.lastRendered = new Rendered(DomainName.ROOT, -1, false, false, this.reply);
        this.lastHitMillis = storedAtMillis;
        this.retainedBytes =
                OVERHEAD_BYTES
                        + bytesOf(reply.answers())
                        + bytesOf(reply.authority())
                        + bytesOf(reply.additional())
                        + previousAnswer.map(ResponseCacheEntry::retainedBytes).orElse(0L);
    }

    /** Estimates the heap that the entry takes in a cache. */
    long retainedBytes() {
        return retainedBytes;
    }

    private static long bytesOf(List<ResourceRecord> records) {
        long bytes = 0;
        for (ResourceRecord record : records) {
            bytes += record.retainedBytes();
        }
        return bytes;
    }

    CacheCategory cacheCategory() {
        return cacheCategory;
    }

    /** Returns the TTL with which the entry was stored. */
    long ttlSeconds() {
        return ttlSeconds;
    }

    /** Returns the remaining TTL, which is zero or negative after expiry. */
    long remainingSeconds(long nowMillis) {
        return ttlSeconds - Math.floorDiv(nowMillis - storedAtMillis, 1000L);
    }

    /** Returns this entry if it answers the query, otherwise the older entry that did, if any. */
    Optional<ResponseCacheEntry> latestAnswer() {
        return answersQuery ? Optional.of(this) : previousAnswer;
    }

    /**
     * Builds the response for a cache hit.
     *
     * @param name the query name; records with this owner take on its letter case
     * @param keepAdFlag whether the client may see the AD flag
     * @param stale whether to add an Extended DNS Error that marks the response as stale
     */
    Reply render(DomainName name, long responseTtl, boolean keepAdFlag, boolean stale) {
        Rendered last = lastRendered;
        if (last.ttlSeconds == responseTtl
                && last.keepAdFlag == keepAdFlag
                && last.stale == stale
                && last.name.equalsCaseSensitive(name)) {
            return last.reply;
        }
        Reply response = rewriteRecords(reply, name, responseTtl);
        if (!keepAdFlag) {
            response = response.withFlag(HeaderFlags.AUTHENTIC_DATA, false);
        }
        if (stale) {
            response =
                    response.with(reply.code() == ResponseCode.NXDOMAIN ? STALE_NXDOMAIN : STALE);
        }
        lastRendered = new Rendered(name, responseTtl, keepAdFlag, stale, response);
        return response;
    }

    /** Gives all records the TTL, and the query name's letter case where it is the owner. */
    static Reply rewriteRecords(Reply reply, DomainName name, long ttlSeconds) {
        return reply.mapRecords(record -> {
            ResourceRecord copy = record.withTtl(ttlSeconds);
            boolean keepOwner =
                    !record.owner().equals(name) || record.owner().equalsCaseSensitive(name);
            return keepOwner ? copy : copy.withOwner(name);
        });
    }

    /**
     * Counts a hit and returns the hit count. The count restarts after an idle period longer than
     * {@code maxGapMillis}.
     */
    synchronized int recordHit(long nowMillis, long maxGapMillis) {
        hits = nowMillis - lastHitMillis > maxGapMillis ? 1 : hits + 1;
        lastHitMillis = nowMillis;
        return hits;
    }

    /** Copies the hit count from the entry that this one replaces. */
    void inheritHits(ResponseCacheEntry previous) {
        int count;
        synchronized (previous) {
            count = previous.hits;
        }
        synchronized (this) {
            hits = count;
        }
    }

    /**
     * Claims the right to refresh the entry. Returns false if a refresh is in flight or in backoff.
     */
    boolean tryBeginRefresh(long nowMillis) {
        return nowMillis >= retryAtMillis && refreshing.compareAndSet(false, true);
    }

    /**
     * Marks the refresh as finished.
     *
     * @param notBeforeMillis the earliest time for the next refresh, in epoch milliseconds
     */
    void endRefresh(long notBeforeMillis) {
        retryAtMillis = notBeforeMillis;
        refreshing.set(false);
    }
}
