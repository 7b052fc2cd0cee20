package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.plugin.CacheHitCounter;
import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Opcode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The {@code cache} plugin. Caches responses for their TTL, including negative ones (RFC 2308).
 * Optionally prefetches popular entries and serves stale ones (RFC 8767). Client-specific responses
 * are never cached.
 */
final class CachePlugin implements Plugin, CacheHitCounter {

    private static final Logger log = LoggerFactory.getLogger(CachePlugin.class);

    /** The context needed to fetch a response from the next plugin and cache it. */
    private record CacheLookup(
            Request request, ResponseLruCache.Key key, QueryHandler next, CacheMetrics counters) {
        CacheLookup inBackground() {
            return new CacheLookup(request.forBackgroundTask(), key, next, counters);
        }
    }

    private final CacheSettings settings;
    private final InstantSource clock;
    private final MeterRegistry registry;
    private final String view;
    private final CachedResponseStore store;
    private final Map<String, CacheMetrics> metricsByServer = new ConcurrentHashMap<>();
    private final Function<String, CacheMetrics> metricsFactory = this::registerMetrics;
    private final ClientMemory memory;

    /**
     * Creates the plugin with an empty cache.
     *
     * @param view the view name of the server block, used as a metric label
     */
    CachePlugin(CacheSettings settings, PluginServices services, String view) {
        this.settings = settings;
        this.clock = services.clock();
        this.registry = services.registry();
        this.memory = services.queryMemory();
        this.view = view;
        this.store = new CachedResponseStore(settings);
    }

    @Override
    public String name() {
        return "cache";
    }

    /**
     * Returns a constant, which lets the listener's own response cache reuse client-specific
     * responses. This plugin never stores them.
     */
    @Override
    public long clientCacheVersion() {
        return 0;
    }

    /**
     * Counts a query that the listener's own response cache answered before the plugin chain ran.
     * The query counts as a miss here, because this plugin does not store that client-specific
     * response.
     */
    @Override
    public void countCacheHit(Request request) {
        if (covers(request.query().name())) {
            CacheMetrics counters = metrics(request.server());
            counters.requests().increment();
            counters.misses().increment();
        }
    }

    @Override
    public boolean mayBlock() {
        return settings.stale().verifyTimeout().isPositive();
    }

    /** Returns true if the cache holds an unexpired response to the query. */
    @Override
    public boolean answersWithoutBlocking(Request request) {
        Query query = request.query();
        if (query.opcode() != Opcode.QUERY || !covers(query.name())) {
            return false;
        }
        long nowMillis = clock.millis();
        Optional<ResponseCacheEntry> cached = store.find(ResponseLruCache.Key.of(query), nowMillis);
        return cached.isPresent() && cached.get().remainingSeconds(nowMillis) > 0;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Query query = request.query();
        if (query.opcode() != Opcode.QUERY || !covers(query.name())) {
            return next.handle(request);
        }
        CacheMetrics counters = metrics(request.server());
        counters.requests().increment();
        var key = ResponseLruCache.Key.of(query);
        long nowMillis = clock.millis();
        Optional<ResponseCacheEntry> cached = store.find(key, nowMillis);
        if (cached.isEmpty()) {
            counters.misses().increment();
            return maskAdFlag(
                    query, fetch(new CacheLookup(request, key, next, counters), false).reply());
        }
        ResponseCacheEntry entry = cached.get();
        counters.recordHit(entry.cacheCategory());
        long remainingSeconds = entry.remainingSeconds(nowMillis);
        if (remainingSeconds <= 0) {
            return serveExpired(new CacheLookup(request, key, next, counters), entry);
        }
        if (shouldPrefetch(entry, remainingSeconds, nowMillis)
                && entry.tryBeginRefresh(nowMillis)) {
            refreshInBackground(new CacheLookup(request, key, next, counters), entry, fresh -> {});
        }
        long ttl = settings.keepTtl() ? entry.ttlSeconds() : remainingSeconds;
        return entry.render(query.name(), ttl, acceptsAdFlag(query), false);
    }

    private boolean covers(DomainName name) {
        return name.isWithinAny(settings.zones());
    }

    /**
     * Counts the hit, and returns true if the entry is popular and its remaining TTL is at most the
     * configured percentage of the original, rounded up to a second.
     */
    private boolean shouldPrefetch(
            ResponseCacheEntry entry, long remainingSeconds, long nowMillis) {
        CacheSettings.Prefetch prefetch = settings.prefetch();
        return prefetch.minHits() > 0
                && entry.recordHit(nowMillis, prefetch.maxGap().toMillis()) >= prefetch.minHits()
                && remainingSeconds * 100 <= entry.ttlSeconds() * prefetch.percentage() + 99;
    }

    /**
     * Queries the next plugin and caches the response. Always sets the AD flag, so that the entry
     * can also serve clients that request it.
     *
     * @param isRefresh whether the response may replace an existing entry
     */
    private CachedResponseStore.PutResult fetch(CacheLookup lookup, boolean isRefresh) {
        Request request = lookup.request();
        Query query = request.query();
        Reply reply =
                lookup.next()
                        .handle(
                                request.withQuery(
                                        query.withFlag(HeaderFlags.AUTHENTIC_DATA, true)));
        CachedResponseStore.PutResult putResult =
                store.put(lookup.key(), query, reply, clock.millis(), isRefresh);
        if (putResult.evicted()) {
            lookup.counters().recordEviction(putResult.cacheCategory());
        }
        return putResult;
    }

    private Reply serveExpired(CacheLookup lookup, ResponseCacheEntry entry) {
        CacheSettings.ServeStale stale = settings.stale();
        Query query = lookup.request().query();
        Optional<Reply> fresh = stale.verify() ? revalidate(lookup, entry) : Optional.empty();
        if (fresh.isPresent()) {
            return maskAdFlag(query, fresh.get());
        }
        if (!stale.verify() && entry.tryBeginRefresh(clock.millis())) {
            refreshInBackground(lookup, entry, ignored -> {});
        }
        lookup.counters().servedStale().increment();
        long ttl =
                stale.ttlSeconds() == 0 && settings.keepTtl()
                        ? entry.ttlSeconds()
                        : stale.ttlSeconds();
        return entry.render(query.name(), ttl, acceptsAdFlag(query), true);
    }

    /**
     * Refreshes an expired entry for {@code serve_stale verify}. Returns empty if the refresh fails
     * or times out, or is skipped because another is in flight or has just failed.
     */
    private Optional<Reply> revalidate(CacheLookup lookup, ResponseCacheEntry entry) {
        CacheSettings.ServeStale stale = settings.stale();
        boolean singleFlight =
                stale.verifyTimeout().isPositive() || stale.recheckInterval().isPositive();
        if (singleFlight && !entry.tryBeginRefresh(clock.millis())) {
            return Optional.empty();
        }
        if (stale.verifyTimeout().isZero()) {
            return refresh(lookup, entry);
        }
        var result = new CompletableFuture<Optional<Reply>>();
        refreshInBackground(lookup, entry, result::complete);
        return await(result, stale.verifyTimeout());
    }

    /**
     * Fetches a replacement for an entry. Returns empty if the stale entry is preferable to the new
     * response.
     */
    private Optional<Reply> refresh(CacheLookup lookup, ResponseCacheEntry entry) {
        boolean expired = entry.remainingSeconds(clock.millis()) <= 0;
        boolean refreshed = false;
        try {
            CachedResponseStore.PutResult putResult = fetch(lookup, true);
            refreshed = !expired || store.supersedes(entry, putResult);
            return refreshed ? Optional.of(putResult.reply()) : Optional.empty();
        } finally {
            long recheckMillis = settings.stale().recheckInterval().toMillis();
            entry.endRefresh(refreshed ? Long.MIN_VALUE : clock.millis() + recheckMillis);
        }
    }

    /**
     * Runs {@link #refresh} on a virtual thread, unless the client has too many queries in flight.
     *
     * @param whenDone receives the result, or empty if the refresh was skipped or failed
     */
    private void refreshInBackground(
            CacheLookup lookup, ResponseCacheEntry entry, Consumer<Optional<Reply>> whenDone) {
        Optional<ClientMemory.Reservation> held =
                memory.tryReserve(lookup.request().client().getAddress(), lookup.request().query());
        if (held.isEmpty()) {
            entry.endRefresh(Long.MIN_VALUE);
            whenDone.accept(Optional.empty());
            return;
        }
        lookup.counters().prefetched().increment();
        CacheLookup backgroundLookup = lookup.inBackground();
        Thread.startVirtualThread(() -> {
            Optional<Reply> fresh = Optional.empty();
            try {
                fresh = refresh(backgroundLookup, entry);
            } catch (RuntimeException e) {
                log.warn(
                        "event=dns-cache-refresh-failed name={}", backgroundLookup.key().name(), e);
            } finally {
                held.get().close();
                whenDone.accept(fresh);
            }
        });
    }

    private static Optional<Reply> await(
            CompletableFuture<Optional<Reply>> result, Duration timeout) {
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static Reply maskAdFlag(Query query, Reply reply) {
        return acceptsAdFlag(query) || (reply.flags() & HeaderFlags.AUTHENTIC_DATA) == 0
                ? reply
                : reply.withFlag(HeaderFlags.AUTHENTIC_DATA, false);
    }

    /**
     * Returns true if the query sets DO or AD, so that the response may carry the AD flag (RFC 6840
     * §5.7).
     */
    private static boolean acceptsAdFlag(Query query) {
        return query.dnssecOk() || (query.flags() & HeaderFlags.AUTHENTIC_DATA) != 0;
    }

    private CacheMetrics metrics(String server) {
        return metricsByServer.computeIfAbsent(server, metricsFactory);
    }

    private CacheMetrics registerMetrics(String server) {
        List<String> zones = settings.zones().stream().map(DomainName::lowerCase).toList();
        return CacheMetrics.register(registry, server, zones, view, store);
    }
}
