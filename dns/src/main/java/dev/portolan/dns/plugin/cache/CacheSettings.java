package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;

/**
 * The options of the {@code cache} directive.
 * @param zones the zones to cache
 * @param success the limits for positive responses
 * @param denial the limits for negative responses
 * @param servfail the time to cache SERVFAIL, or zero to disable
 * @param keepTtl whether cached responses show their original TTL instead of the remaining TTL
 */
record CacheSettings(
        List<DomainName> zones,
        Kind success,
        Kind denial,
        Duration servfail,
        boolean keepTtl,
        Prefetch prefetch,
        Stale stale) {
    CacheSettings {
        zones = List.copyOf(zones);
    }

    /**
 * The size and TTL limits of the positive or the negative cache.
 * @param capacity the maximum number of entries
 * @param disabledZones the zones excluded from this cache
 */
    record Kind(int capacity, long maxTtl, long minTtl, List<DomainName> disabledZones) {
        Kind {
            disabledZones = List.copyOf(disabledZones);
        }

        Kind withMaxTtl(long ttl) {
            return new Kind(capacity, ttl, minTtl, disabledZones);
        }

        Kind disabledIn(List<DomainName> zones) {
            return new Kind(capacity, maxTtl, minTtl, zones);
        }

        /**
 * Clamps a response's TTL to the configured range. The maximum wins if it is below the minimum.
 */
        long bounded(long ttl) {
            return Math.min(maxTtl, Math.max(minTtl, ttl));
        }

        boolean keeps(DomainName name) {
            for (DomainName zone : disabledZones) {
                if (name.isWithin(zone)) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
 * The conditions for refreshing an entry before it expires.
 * @param hits the number of hits that makes an entry popular, or 0 to disable prefetching
 * @param gap the idle time that resets the hit count
 * @param percentage the remaining share of the TTL at which to prefetch
 */
    record Prefetch(int hits, Duration gap, int percentage) {
        static final Prefetch NEVER = new Prefetch(0, Duration.ofMinutes(1), 10);
    }

    /**
 * The options for serving expired entries (RFC 8767).
 * @param upTo the time after expiry during which an entry is usable, or zero to disable
 * @param verify whether to attempt a refresh before serving a stale entry
 * @param verifyTimeout the time to wait for that refresh, or zero for no limit
 * @param ttl the TTL of stale responses
 * @param recheck the backoff after a failed refresh
 * @param preferPositive whether an older positive response wins over a newer negative one
 */
    record Stale(
            Duration upTo,
            boolean verify,
            Duration verifyTimeout,
            long ttl,
            Duration recheck,
            boolean preferPositive) {
        static final Stale NEVER =
                new Stale(Duration.ZERO, false, Duration.ZERO, 0, Duration.ZERO, false);

        Stale preferringPositive() {
            return new Stale(upTo, verify, verifyTimeout, ttl, recheck, true);
        }
    }
}
