package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.Optional;

/**
 * The positive and negative caches of the {@code cache} plugin, with the rules for storing and
 * choosing entries.
 *
 * <p>The caches are separate so that queries for nonexistent names cannot evict positive responses.
 * By default the newer response to a query wins, but SERVFAIL never replaces an answer. With {@code
 * serve_stale_policy prefer_positive}, the last response that contained the queried records wins
 * over newer ones without them, until it is too stale to serve.
 */
final class CachedResponseStore {
    private final CacheSettings settings;
    private final ResponseLruCache success;
    private final ResponseLruCache denial;

    CachedResponseStore(CacheSettings settings) {
        this.settings = settings;
        this.success = new ResponseLruCache(settings.success().capacity());
        this.denial = new ResponseLruCache(settings.denial().capacity());
    }

    ResponseLruCache success() {
        return success;
    }

    ResponseLruCache denial() {
        return denial;
    }

    /**
     * Returns the best usable entry, which may be stale.
     *
     * @param nowMillis the time in epoch milliseconds
     */
    Optional<ResponseCacheEntry> find(ResponseLruCache.Key key, long nowMillis) {
        boolean preferPositive = settings.stale().preferPositive();
        Optional<ResponseCacheEntry> positive = success.get(key);
        if (positive.isPresent()) {
            Optional<ResponseCacheEntry> best =
                    preferPositive ? positive.get().latestAnswer() : positive;
            if (isUsable(best, nowMillis)) {
                return best;
            }
        }
        Optional<ResponseCacheEntry> negative = denial.get(key);
        if (isUsable(negative, nowMillis)) {
            return negative;
        }
        return preferPositive && isUsable(positive, nowMillis) ? positive : Optional.empty();
    }

    private boolean isUsable(Optional<ResponseCacheEntry> entry, long nowMillis) {
        if (entry.isEmpty()) {
            return false;
        }
        long remainingSeconds = entry.get().remainingSeconds(nowMillis);
        return remainingSeconds > 0
                || (-remainingSeconds < settings.stale().maxStaleness().toSeconds()
                        && entry.get().cacheCategory() != CacheCategory.FAILURE);
    }

    /**
     * The result of offering a response to the cache.
     *
     * @param reply the response; if it is cacheable, all its TTLs are set to the cache lifetime
     * @param answersQuery whether the response contains a record of the queried type
     */
    record PutResult(
            Reply reply, CacheCategory cacheCategory, boolean answersQuery, boolean evicted) {}

    /**
     * Stores a response if it is cacheable.
     *
     * @param nowMillis the time in epoch milliseconds
     * @param isRefresh whether the response refreshes an existing entry, in which case a failure is
     *     not stored
     */
    PutResult put(
            ResponseLruCache.Key key, Query query, Reply reply, long nowMillis, boolean isRefresh) {
        CacheCategory cacheCategory = CacheCategory.of(query, reply, nowMillis / 1000);
        boolean answersQuery = CacheCategory.answersQuery(query, reply);
        if (cacheCategory == CacheCategory.UNCACHEABLE) {
            return new PutResult(reply, cacheCategory, answersQuery, false);
        }
        CacheSettings.Retention retention =
                cacheCategory == CacheCategory.POSITIVE ? settings.success() : settings.denial();
        long ttl =
                cacheCategory == CacheCategory.FAILURE
                        ? settings.servfailTtl().toSeconds()
                        : retention.clampTtl(cacheCategory.ttlSeconds(reply));
        Reply capped = ResponseCacheEntry.rewriteRecords(reply, query.name(), ttl);
        Optional<ResponseCacheEntry> previous = success.get(key);
        removeSuperseded(key, cacheCategory, answersQuery);
        boolean evicted = false;
        if (ttl > 0
                && retention.isEnabledFor(query.name())
                && !(isRefresh && cacheCategory == CacheCategory.FAILURE)) {
            Optional<ResponseCacheEntry> previousAnswer =
                    settings.stale().preferPositive() && !answersQuery
                            ? previous.flatMap(ResponseCacheEntry::latestAnswer)
                            : Optional.empty();
            var entry =
                    new ResponseCacheEntry(
                            capped, cacheCategory, answersQuery, nowMillis, ttl, previousAnswer);
            if (isRefresh) {
                previous.ifPresent(entry::inheritHits);
            }
            evicted = (cacheCategory == CacheCategory.POSITIVE ? success : denial).put(key, entry);
        }
        return new PutResult(capped, cacheCategory, answersQuery, evicted);
    }

    private void removeSuperseded(
            ResponseLruCache.Key key, CacheCategory cacheCategory, boolean answersQuery) {
        boolean preferPositive = settings.stale().preferPositive();
        if (cacheCategory == CacheCategory.POSITIVE && (answersQuery || !preferPositive)) {
            denial.remove(key);
        } else if (cacheCategory == CacheCategory.NEGATIVE && !preferPositive) {
            success.remove(key);
        }
    }

    /**
     * Returns true if the new response should be served instead of the stale entry (RFC 8767 §4).
     */
    boolean supersedes(ResponseCacheEntry stale, PutResult fresh) {
        int code = fresh.reply().code();
        boolean isDefinitive =
                (code == ResponseCode.NOERROR || code == ResponseCode.NXDOMAIN)
                        && (fresh.cacheCategory() != CacheCategory.UNCACHEABLE
                                || fresh.reply().isClientSpecific());
        boolean losesAnswer =
                settings.stale().preferPositive()
                        && stale.latestAnswer().isPresent()
                        && !fresh.answersQuery();
        return isDefinitive && !losesAnswer;
    }
}
