package dev.portolan.dns.plugin.cache;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.util.List;

/**
 * The {@code coredns_cache_*} metrics of one listener.
 */
record CacheMetrics(
        Counter requests,
        Counter successHits,
        Counter denialHits,
        Counter misses,
        Counter prefetched,
        Counter servedStale,
        Counter successEvictions,
        Counter denialEvictions) {

    /**
 * Registers the counters and size gauges.
 * @param zones the cached zones
 * @param view the view name of the server block
 */
    static CacheMetrics register(
            MeterRegistry registry,
            String server,
            List<String> zones,
            String view,
            ReplyStore store) {
        Tags tags = Tags.of("server", server, "zones", String.join(",", zones), "view", view);
        Tags success = tags.and("type", "success");
        Tags denial = tags.and("type", "denial");
        gauge(registry, store.success(), success);
        gauge(registry, store.denial(), denial);
        return new CacheMetrics(
                registry.counter("coredns_cache_requests", tags),
                registry.counter("coredns_cache_hits", success),
                registry.counter("coredns_cache_hits", denial),
                registry.counter("coredns_cache_misses", tags),
                registry.counter("coredns_cache_prefetch", tags),
                registry.counter("coredns_cache_served_stale", tags),
                registry.counter("coredns_cache_evictions", success),
                registry.counter("coredns_cache_evictions", denial));
    }

    void hit(ReplyClass replyClass) {
        (replyClass == ReplyClass.POSITIVE ? successHits : denialHits).increment();
    }

    void evicted(ReplyClass replyClass) {
        (replyClass == ReplyClass.POSITIVE ? successEvictions : denialEvictions).increment();
    }

    /**
 * Registers the gauge, replacing one that still refers to the cache from before a Corefile reload.
 */
    private static void gauge(MeterRegistry registry, ReplyCache cache, Tags tags) {
        Gauge before = registry.find("coredns_cache_entries").tags(tags).gauge();
        if (before != null) {
            registry.remove(before);
        }
        Gauge.builder("coredns_cache_entries", cache, ReplyCache::size)
                .tags(tags)
                .register(registry);
    }
}
