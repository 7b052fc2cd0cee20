package dev.portolan.dns.plugin;

/** A plugin whose metrics must include the queries that the listener's response cache answers. */
public interface CacheHitCounter {
    /**
     * Updates the metrics as {@link Plugin#serve} would have, after a cache hit on a
     * client-specific response. Must be fast.
     */
    void countCacheHit(Request request);
}
