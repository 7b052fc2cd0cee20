package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;

/**
 * An element of a server block's plugin chain. A plugin answers a query or passes it to the next
 * one. One instance serves all listeners of its block and must be thread-safe.
 */
public interface Plugin {
    /** The {@link #cacheVersion} of a plugin that does not allow responses to be cached. */
    long UNCACHEABLE = -1;

    /** Returns the name of the plugin's directive. */
    String name();

    /**
     * Returns a non-negative number that increases after every change that can affect this plugin's
     * responses. While it is unchanged, the UDP listener may resend a cached response without
     * calling {@link #serve}. {@link #observe} then receives the query that filled the cache, with
     * the new client's address.
     *
     * <p>Returns {@link #UNCACHEABLE} if responses depend on the client, time or randomness, or if
     * the plugin must see every query. A plugin returns that value always or never. Must be fast.
     */
    default long cacheVersion() {
        return UNCACHEABLE;
    }

    /**
     * Like {@link #cacheVersion}, but for client-specific replies ({@link Reply#isClientSpecific})
     * that declare which clients may share them. Override it if the plugin passes those replies
     * through unchanged but modifies others.
     */
    default long clientCacheVersion() {
        return cacheVersion();
    }

    /** Answers the request, or calls {@code next} and optionally modifies its reply. */
    default Reply serve(Request request, QueryHandler next) {
        return next.handle(request);
    }

    /**
     * Adds values to the request's metadata, before views are evaluated and the chain runs. Called
     * only if the block has the {@code metadata} directive. Must be fast; put expensive work in the
     * lazily computed value.
     */
    default void addMetadata(Request request) {}

    /**
     * Receives the rest of the chain once, before the first query. For plugins that send their own
     * queries.
     */
    default void setNext(QueryHandler next) {}

    /**
     * Optionally wraps the handler of a later plugin. Called for each later plugin while the chain
     * is built.
     *
     * @param downstream the plugin that {@code handler} invokes
     */
    default QueryHandler wrapDownstream(Plugin downstream, QueryHandler handler) {
        return handler;
    }

    /** Receives every completed exchange of the server block. Must be fast. */
    default void observe(DnsExchange exchange) {}

    /** Returns true if {@link #observe} should be called. */
    default boolean observes() {
        return false;
    }

    /**
     * Returns true if {@link #observe} should also be called for response cache hits, which are
     * never errors.
     */
    default boolean observesCacheHits() {
        return observes();
    }

    /**
     * Receives a query on this plugin's listener that no server block handled; its zone is the
     * root. Called on only one instance per plugin name.
     */
    default void observeDropped(DnsExchange exchange) {}

    /** Returns true if the name is in a zone that this plugin serves from the service catalog. */
    default boolean servesFromCatalog(DomainName name) {
        return false;
    }

    /** Returns true if the plugin also answers queries of class CHAOS. */
    default boolean servesChaos() {
        return false;
    }

    /**
     * Returns true if {@link #serve} may block on I/O. Queries that reach such a plugin run on a
     * virtual thread.
     */
    default boolean mayBlock() {
        return false;
    }

    /**
     * Returns true if a cheap check shows that this plugin will answer the query without blocking.
     * The query then stays on the I/O thread, even if later plugins may block.
     */
    default boolean answersWithoutBlocking(Request request) {
        return false;
    }
}
