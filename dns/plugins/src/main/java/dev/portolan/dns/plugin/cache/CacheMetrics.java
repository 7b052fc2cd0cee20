package dev.portolan.dns.plugin.cache;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.util.List;

/** The {@code coredns_cache_*} metrics of one listener. */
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
     *
     * @param zones the cached zones
     * @param view the view name of the server block
     */
    static CacheMetrics register(
            MeterRegistry registry,
            String server,
            List<String> zones,
            String view,
            CachedResponseStore store) {
        Tags tags = Tags.of("server", server, "zones", String.join(",", zones), "view", view);
        Tags success = tags.and("type", "success");
        Tags denial = tags.and("type", "denial");
        registerSizeGauge(registry, store.success(), success);
        registerSizeGauge(registry, store.denial(), denial);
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

    void recordHit(CacheCategory cacheCategory) {
        (cacheCategory == CacheCategory.POSITIVE ? successHits : denialHits).increment();
    }

    void recordEviction(CacheCategory cacheCategory) {
        (cacheCategory == CacheCategory.POSITIVE ? successEvictions : denialEvictions).increment();
    }

    /**
     * Registers the gauge, replacing one that still refers to the cache from before a Corefile
     * reload.
     */
    private static void registerSizeGauge(
            MeterRegistry registry, ResponseLruCache cache, Tags tags) {
        Gauge previous = registry.find("coredns_cache_entries").tags(tags).gauge();
        if (previous != null) {
            registry.remove(previous);
        }
        Gauge.builder("coredns_cache_entries", cache, ResponseLruCache::size)
                .tags(tags)
                .register(registry);
    }
}
