package dev.portolan.dns.plugin;

/**
 * A plugin whose metrics must include the queries that the UDP listener answers from its response
 * cache. Such queries bypass the plugin chain, so the plugin cannot count them itself.
 */
public interface CacheHitCounter {
    /**
     * Updates the metrics as {@link Plugin#serve} would have. Called only for cache hits on a
     * client-specific response: one that depends on the client's address. Must be fast.
     */
    void countCacheHit(Request request);
}
