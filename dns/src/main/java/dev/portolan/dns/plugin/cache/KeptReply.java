package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A cached response with its hit count and refresh state. Thread-safe.
 * 
 * <p>The entry remembers the last response it rendered, so identical queries within one second share that object and no records are copied.
 */
final class KeptReply {
    private static final EdnsOption STALE = EdnsOption.extendedError(3, "");
    private static final EdnsOption STALE_NXDOMAIN = EdnsOption.extendedError(19, "");

    private final Reply reply;
    private final ReplyClass replyClass;
    private final boolean answering;
    private final long storedAt;
    private final long ttl;
    private final Optional<KeptReply> lastGood;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private volatile long retryAt = Long.MIN_VALUE;
    private volatile Given given;
    private int hits;
    private long lastHit;

    /**
 * The arguments and result of the last call to {@link #give}.
 */
    private record Given(
            DomainName name, long ttl, boolean authentic, boolean stale, Reply reply) {}

    /**
 * Creates an entry.
 * @param answering whether the response contains a record of the queried type
 * @param storedAt the time of caching, in epoch milliseconds
 * @param ttl the lifetime of the entry, which is also the TTL of all its records
 * @param lastGood an older entry that answers the query, if this one does not
 */
    KeptReply(
            Reply reply,
            ReplyClass replyClass,
            boolean answering,
            long storedAt,
            long ttl,
            Optional<KeptReply> lastGood) {
        this.reply =
                new Reply(
                        reply.code(),
                        reply.flags(),
                        Reply.Delivery.EVERYBODY,
                        reply.answers(),
                        reply.authority(),
                        reply.additional(),
                        List.of(),
                        "cache",
                        "");
        this.replyClass = replyClass;
        this.answering = answering;
        this.storedAt = storedAt;
        this.ttl = ttl;
        this.lastGood = lastGood;
        this.given = new Given(DomainName.ROOT, -1, false, false, this.reply);
        this.lastHit = storedAt;
    }

    /**
 * Estimates the heap retained by the entry's records.
 */
    long retainedBytes() {
        return reply.all().stream().mapToLong(ResourceRecord::retainedBytes).sum()
                + lastGood.map(KeptReply::retainedBytes).orElse(0L);
    }

    ReplyClass replyClass() {
        return replyClass;
    }

    /**
 * Returns the TTL with which the entry was stored.
 */
    long ttl() {
        return ttl;
    }

    /**
 * Returns the remaining TTL, which is zero or negative after expiry.
 */
    long left(long now) {
        return ttl - Math.floorDiv(now - storedAt, 1000L);
    }

    /**
 * Returns this entry if it answers the query, otherwise the older entry that did, if any.
 */
    Optional<KeptReply> answering() {
        return answering ? Optional.of(this) : lastGood;
    }

    /**
 * Builds the response for a cache hit.
 * @param name the query name; records with this owner take on its letter case
 * @param authentic whether the client may see the AD flag
 * @param stale whether to add an Extended DNS Error that marks the response as stale
 */
    Reply give(DomainName name, long showTtl, boolean authentic, boolean stale) {
        Given last = given;
        if (last.ttl == showTtl
                && last.authentic == authentic
                && last.stale == stale
                && last.name.isWrittenLike(name)) {
            return last.reply;
        }
        Reply made =
                reply.withSections(
                        shown(reply.answers(), name, showTtl),
                        shown(reply.authority(), name, showTtl),
                        shown(reply.additional(), name, showTtl));
        if (!authentic) {
            made = made.with(Flags.AUTHENTIC_DATA, false);
        }
        if (stale) {
            made = made.with(reply.code() == ResponseCode.NXDOMAIN ? STALE_NXDOMAIN : STALE);
        }
        given = new Given(name, showTtl, authentic, stale, made);
        return made;
    }

/**
 * Returns the records with the given TTL, and with the query name's letter case where it is the owner.
 */
    static List<ResourceRecord> shown(List<ResourceRecord> records, DomainName name, long ttl) {
        if (records.isEmpty()) {
            return records;
        }
        List<ResourceRecord> shown = new ArrayList<>(records.size());
        for (ResourceRecord record : records) {
            ResourceRecord one = record.withTtl(ttl);
            boolean same = !record.owner().equals(name) || record.owner().isWrittenLike(name);
            shown.add(same ? one : one.withOwner(name));
        }
        return shown;
    }

    /**
 * Counts a hit and returns the hit count. The count restarts after an idle period longer than {@code maxGapMillis}.
 */
    synchronized int used(long now, long gap) {
        hits = now - lastHit > gap ? 1 : hits + 1;
        lastHit = now;
        return hits;
    }

    /**
 * Copies the hit count from the entry that this one replaces.
 */
    void inherit(KeptReply before) {
        int count;
        synchronized (before) {
            count = before.hits;
        }
        synchronized (this) {
            hits = count;
        }
    }

    /**
 * Claims the right to refresh the entry. Returns false if a refresh is in flight or in backoff.
 */
    boolean beginRefresh(long now) {
        return now >= retryAt && refreshing.compareAndSet(false, true);
    }

    /**
 * Marks the refresh as finished.
 * @param notBefore the earliest time for the next refresh, in epoch milliseconds
 */
    void endRefresh(long notBefore) {
        retryAt = notBefore;
        refreshing.set(false);
    }
}
