package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;

/**
 * The options of the {@code cache} directive.
 *
 * @param zones the zones to cache
 * @param success the limits for positive responses
 * @param denial the limits for negative responses
 * @param servfailTtl the time to cache SERVFAIL, or zero to disable
 * @param keepTtl whether cached responses show their original TTL instead of the remaining TTL
 */
record CacheSettings(
        List<DomainName> zones,
        Retention success,
        Retention denial,
        Duration servfailTtl,
        boolean keepTtl,
        Prefetch prefetch,
        ServeStale stale) {
    CacheSettings {
        zones = List.copyOf(zones);
    }

    /**
     * The size and TTL limits of the positive or the negative cache.
     *
     * @param capacity the maximum number of entries
     * @param disabledZones the zones excluded from this cache
     */
    record Retention(
            int capacity, long maxTtlSeconds, long minTtlSeconds, List<DomainName> disabledZones) {
        Retention {
            disabledZones = List.copyOf(disabledZones);
        }

        Retention withMaxTtl(long ttlSeconds) {
            return new Retention(capacity, ttlSeconds, minTtlSeconds, disabledZones);
        }

        Retention disabledIn(List<DomainName> zones) {
            return new Retention(capacity, maxTtlSeconds, minTtlSeconds, zones);
        }

        /**
         * Clamps a response's TTL to the configured range. The maximum wins if it is below the
         * minimum.
         */
        long clampTtl(long ttlSeconds) {
            return Math.min(maxTtlSeconds, Math.max(minTtlSeconds, ttlSeconds));
        }

        boolean isEnabledFor(DomainName name) {
            return !name.isWithinAny(disabledZones);
        }
    }

    /**
     * The conditions for refreshing an entry before it expires.
     *
     * @param minHits the number of hits that makes an entry popular, or 0 to disable prefetching
     * @param maxGap the idle time that resets the hit count
     * @param percentage the remaining share of the TTL at which to prefetch
     */
    record Prefetch(int minHits, Duration maxGap, int percentage) {
        static final Prefetch DISABLED = new Prefetch(0, Duration.ofMinutes(1), 10);
    }

    /**
     * The options for serving expired entries (RFC 8767).
     *
     * @param maxStaleness the time after expiry during which an entry is usable, or zero to disable
     * @param verify whether to attempt a refresh before serving a stale entry
     * @param verifyTimeout the time to wait for that refresh, or zero for no limit
     * @param ttlSeconds the TTL of stale responses
     * @param recheckInterval the backoff after a failed refresh
     * @param preferPositive whether an older positive response wins over a newer negative one
     */
    record ServeStale(
            Duration maxStaleness,
            boolean verify,
            Duration verifyTimeout,
            long ttlSeconds,
            Duration recheckInterval,
            boolean preferPositive) {
        static final ServeStale DISABLED =
                new ServeStale(Duration.ZERO, false, Duration.ZERO, 0, Duration.ZERO, false);

        ServeStale preferringPositive() {
            return new ServeStale(
                    maxStaleness, verify, verifyTimeout, ttlSeconds, recheckInterval, true);
        }
    }
}
