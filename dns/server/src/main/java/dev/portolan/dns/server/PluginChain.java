package dev.portolan.dns.server;

import dev.portolan.dns.plugin.CacheHitCounter;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.plugin.WouldBlockSignal;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The chained plugins of one server block. Shared by all zones and listeners of the block, and
 * thread-safe.
 */
final class PluginChain {
    private static final Logger log = LoggerFactory.getLogger(PluginChain.class);

    private final QueryHandler chain;
    private final List<Plugin> plugins;
    private final List<DomainName> metadataZones;
    private final ServerBlockOptions options;
    private final List<Plugin> observers;
    private final List<Plugin> cacheHitObservers;
    private final boolean mayBlock;
    private final boolean servesChaos;
    private final boolean isCacheable;
    private final boolean isCacheablePerClient;
    private final List<CacheHitCounter> cacheHitCounters;

    /**
     * Links the plugins.
     *
     * @param plugins the plugins in chain order
     * @param metadataZones the zones whose queries get metadata
     */
    PluginChain(List<Plugin> plugins, List<DomainName> metadataZones, ServerBlockOptions options) {
        QueryHandler handler =
                plugins.isEmpty() ? PluginChain::refuse : endOfChain(plugins.getLast());
        for (int i = plugins.size() - 1; i >= 0; i--) {
            Plugin plugin = plugins.get(i);
            plugin.setNext(handler);
            handler = link(plugin, handler);
            for (Plugin earlier : plugins.subList(0, i)) {
                handler = earlier.wrapDownstream(plugin, handler);
            }
        }
        this.chain = handler;
        this.plugins = List.copyOf(plugins);
        this.metadataZones = List.copyOf(metadataZones);
        this.options = options;
        this.observers = plugins.stream().filter(Plugin::observes).toList();
        this.cacheHitObservers = plugins.stream().filter(Plugin::observesCacheHits).toList();
        this.mayBlock = plugins.stream().anyMatch(Plugin::mayBlock);
        this.isCacheable = metadataZones.isEmpty() && isCacheable(plugins, Plugin::cacheVersion);
        this.isCacheablePerClient =
                metadataZones.isEmpty() && isCacheable(plugins, Plugin::clientCacheVersion);
        this.cacheHitCounters =
                plugins.stream()
                        .filter(CacheHitCounter.class::isInstance)
                        .map(CacheHitCounter.class::cast)
                        .toList();
        this.servesChaos = plugins.stream().anyMatch(Plugin::servesChaos);
    }

    /**
     * Returns the sum of all {@link Plugin#cacheVersion}s, or {@link Plugin#UNCACHEABLE} if
     * responses must not be cached. A plugin's version increases whenever its answers may change,
     * so a cached response is valid while the sum stays the same.
     */
    long cacheVersion() {
        if (!isCacheable || !options.enabled().getAsBoolean()) {
            return Plugin.UNCACHEABLE;
        }
        long version = 0;
        for (Plugin plugin : plugins) {
            version += plugin.cacheVersion();
        }
        return version;
    }

    /**
     * Returns the sum of all {@link Plugin#clientCacheVersion}s, which plays the same role for
     * responses that depend on the client's address. Returns {@link Plugin#UNCACHEABLE} if those
     * must not be cached.
     */
    long clientCacheVersion() {
        if (!isCacheablePerClient || !options.enabled().getAsBoolean()) {
            return Plugin.UNCACHEABLE;
        }
        long version = 0;
        for (Plugin plugin : plugins) {
            version += plugin.clientCacheVersion();
        }
        return version;
    }

    private static boolean isCacheable(List<Plugin> plugins, ToLongFunction<Plugin> version) {
        return plugins.stream().mapToLong(version).noneMatch(value -> value == Plugin.UNCACHEABLE);
    }

    /** Returns true if any plugin observes or counts response cache hits. */
    boolean reportsCacheHits() {
        return observesCacheHits() || !cacheHitCounters.isEmpty();
    }

    boolean observesCacheHits() {
        return !cacheHitObservers.isEmpty();
    }

    void observeCacheHit(DnsExchange exchange) {
        for (Plugin observer : cacheHitObservers) {
            observer.observe(exchange);
        }
    }

    /** Updates the plugins' metrics for a request that the response cache answered. */
    void countCacheHit(Request request) {
        for (CacheHitCounter counter : cacheHitCounters) {
            counter.countCacheHit(request);
        }
    }

    /** Lets each plugin add metadata, if metadata is enabled for the query's zone. */
    void addMetadata(Request request) {
        for (DomainName zone : metadataZones) {
            if (request.query().name().isWithin(zone)) {
                plugins.forEach(plugin -> plugin.addMetadata(request));
                return;
            }
        }
    }

    /** Returns the request with its EDNS payload size capped at this block's limit. */
    Request capUdpPayload(Request request) {
        Optional<Query.Edns> edns = request.query().edns();
        return edns.isEmpty() || edns.get().payload() <= options.maxUdpBytes()
                ? request
                : request.withQuery(request.query().withPayload(options.maxUdpBytes()));
    }

    private static QueryHandler link(Plugin plugin, QueryHandler next) {
        if (!plugin.mayBlock()) {
            return request -> plugin.serve(request, next);
        }
        return request -> {
            if (!plugin.answersWithoutBlocking(request)) {
                ListenerThread.checkBlockingAllowed();
            }
            return plugin.serve(request, next);
        };
    }

    /**
     * Runs the chain. An exception in a plugin is logged and results in SERVFAIL.
     *
     * @throws WouldBlockSignal if the query would block an I/O thread
     */
    Reply serve(Request request) {
        if (!options.enabled().getAsBoolean()) {
            return refuse(request);
        }
        try {
            return chain.handle(request);
        } catch (WouldBlockSignal e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            log.error(
                    "event=dns-plugin-failed server={} name={} type={}",
                    request.server(),
                    request.query().name(),
                    request.query().type(),
                    e);
            return Reply.failure(ResponseCode.SERVFAIL, "", "a plugin failed: " + e);
        }
    }

    void observe(DnsExchange exchange) {
        for (Plugin observer : observers) {
            observer.observe(exchange);
        }
    }

    /** Returns the rules that decide when the TC flag is set. */
    AnswerRules rules() {
        return options.rules();
    }

    List<Plugin> observers() {
        return observers;
    }

    boolean hasObservers() {
        return !observers.isEmpty();
    }

    boolean servesFromCatalog(DomainName name) {
        return plugins.stream().anyMatch(plugin -> plugin.servesFromCatalog(name));
    }

    boolean servesChaos() {
        return servesChaos;
    }

    /** Returns true if a cheap check suggests that this query will reach a blocking plugin. */
    boolean mayBlock(Request request) {
        if (!mayBlock) {
            return false;
        }
        for (Plugin plugin : plugins) {
            if (plugin.answersWithoutBlocking(request)) {
                return false;
            }
            if (plugin.mayBlock()) {
                return true;
            }
        }
        return true;
    }

    private static Reply refuse(Request request) {
        return Reply.failure(ResponseCode.REFUSED, "", "");
    }

    private static QueryHandler endOfChain(Plugin last) {
        String reason = "plugin/" + last.name() + ": no next plugin found";
        return _ -> Reply.failure(ResponseCode.SERVFAIL, "", reason);
    }
}
