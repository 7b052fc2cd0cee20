package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.Optional;

/**
 * The positive and negative caches of the {@code cache} plugin, with the rules for storing and choosing entries.
 * 
 * <p>The caches are separate so that queries for nonexistent names cannot evict positive responses. By default the newer response to a query wins, but SERVFAIL never replaces an answer.
 */
final class ReplyStore {
    private final CacheSettings settings;
    private final ReplyCache success;
    private final ReplyCache denial;

    ReplyStore(CacheSettings settings) {
        this.settings = settings;
        this.success = new ReplyCache(settings.success().capacity());
        this.denial = new ReplyCache(settings.denial().capacity());
    }

    ReplyCache success() {
        return success;
    }

    ReplyCache denial() {
        return denial;
    }

    /**
 * Returns the best usable entry, which may be stale.
 * @param now the time in epoch milliseconds
 */
    Optional<KeptReply> find(ReplyCache.Key key, long now) {
        boolean preferPositive = settings.stale().preferPositive();
        Optional<KeptReply> positive = success.get(key);
        if (positive.isPresent()) {
            Optional<KeptReply> best = preferPositive ? positive.get().answering() : positive;
            if (isUsable(best, now)) {
                return best;
            }
        }
        Optional<KeptReply> negative = denial.get(key);
        if (isUsable(negative, now)) {
            return negative;
        }
        return preferPositive && isUsable(positive, now) ? positive : Optional.empty();
    }

    private boolean isUsable(Optional<KeptReply> found, long now) {
        if (found.isEmpty()) {
            return false;
        }
        long left = found.get().left(now);
        return left > 0
                || (-left < settings.stale().upTo().toSeconds()
                        && found.get().replyClass() != ReplyClass.FAILURE);
    }

    /**
 * The result of offering a response to the cache.
 * @param reply the response; if it is cacheable, all its TTLs are set to the cache lifetime
 * @param answering whether the response contains a record of the queried type
 */
    record Outcome(Reply reply, ReplyClass replyClass, boolean answering, boolean evicted) {}

    /**
 * Stores a response if it is cacheable.
 * @param now the time in epoch milliseconds
 * @param refresh whether the response refreshes an existing entry, in which case a failure is not stored
 */
    Outcome keep(ReplyCache.Key key, Query query, Reply reply, long now, boolean refresh) {
        ReplyClass replyClass = ReplyClass.of(query, reply, now / 1000);
        boolean answering = ReplyClass.answers(query, reply);
        if (replyClass == ReplyClass.PASSING) {
            return new Outcome(reply, replyClass, answering, false);
        }
        CacheSettings.Kind kind =
                replyClass == ReplyClass.POSITIVE ? settings.success() : settings.denial();
        long ttl =
                replyClass == ReplyClass.FAILURE
                        ? settings.servfail().toSeconds()
                        : kind.bounded(replyClass.ttl(reply));
        Reply capped =
                reply.withSections(
                        KeptReply.shown(reply.answers(), query.name(), ttl),
                        KeptReply.shown(reply.authority(), query.name(), ttl),
                        KeptReply.shown(reply.additional(), query.name(), ttl));
        Optional<KeptReply> before = success.get(key);
        forgetOlder(key, replyClass, answering);
        boolean evicted = false;
        if (ttl > 0 && kind.keeps(query.name()) && !(refresh && replyClass == ReplyClass.FAILURE)) {
            Optional<KeptReply> lastGood =
                    settings.stale().preferPositive() && !answering
                            ? before.flatMap(KeptReply::answering)
                            : Optional.empty();
            var kept = new KeptReply(capped, replyClass, answering, now, ttl, lastGood);
            if (refresh) {
                before.ifPresent(kept::inherit);
            }
            evicted = (replyClass == ReplyClass.POSITIVE ? success : denial).put(key, kept);
        }
        return new Outcome(capped, replyClass, answering, evicted);
    }

    private void forgetOlder(ReplyCache.Key key, ReplyClass replyClass, boolean answering) {
        boolean preferPositive = settings.stale().preferPositive();
        if (replyClass == ReplyClass.POSITIVE && (answering || !preferPositive)) {
            denial.remove(key);
        } else if (replyClass == ReplyClass.NEGATIVE && !preferPositive) {
            success.remove(key);
        }
    }

    /**
 * Returns true if the new response should be served instead of the stale entry (RFC 8767 §4).
 */
    boolean replaces(KeptReply old, Outcome fresh) {
        int code = fresh.reply().code();
        boolean says =
                (code == ResponseCode.NOERROR || code == ResponseCode.NXDOMAIN)
                        && (fresh.replyClass() != ReplyClass.PASSING || fresh.reply().clientOnly());
        boolean isLess =
                settings.stale().preferPositive()
                        && old.answering().isPresent()
                        && !fresh.answering();
        return says && !isLess;
    }
}
