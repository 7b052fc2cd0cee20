package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.RepeatCounter;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The {@code cache} plugin. Caches responses for their TTL, including negative ones (RFC 2308). Optionally prefetches popular entries and serves stale ones (RFC 8767). Client-specific responses are never cached.
 */
final class CachePlugin implements Plugin, RepeatCounter {
    /**
 * The limit on concurrent background refreshes. Further refreshes are skipped.
 */
    static final int MAX_REFRESHES = 1024;

    private static final Logger log = LoggerFactory.getLogger(CachePlugin.class);
    private static final int STANDARD = 0;

    /**
 * The context needed to fetch a response from the next plugin and cache it.
 */
    private record Lookup(Request request, ReplyCache.Key key, Handler next, CacheMetrics count) {
        Lookup inBackground() {
            return new Lookup(request.inBackground(), key, next, count);
        }
    }

    private final CacheSettings settings;
    private final InstantSource clock;
    private final MeterRegistry registry;
    private final String view;
    private final ReplyStore store;
    private final Map<String, CacheMetrics> metrics = new ConcurrentHashMap<>();
    private final Function<String, CacheMetrics> registering = this::register;
    private final Semaphore refreshes = new Semaphore(MAX_REFRESHES);

    /**
 * Creates the plugin with an empty cache.
 * @param view the view name of the server block, used as a metric label
 */
    CachePlugin(CacheSettings settings, InstantSource clock, MeterRegistry registry, String view) {
        this.settings = settings;
        this.clock = clock;
        this.registry = registry;
        this.view = view;
        this.store = new ReplyStore(settings);
    }

    @Override
    public String name() {
        return "cache";
    }

    /**
 * Returns a constant, because client-specific responses pass through this plugin uncached.
 */
    @Override
    public long clientVersion() {
        return 0;
    }

    @Override
    public void repeated(Request request) {
        if (covers(request.query().name())) {
            CacheMetrics count = metrics(request.server());
            count.requests().increment();
            count.misses().increment();
        }
    }

    @Override
    public boolean mayBlock() {
        return settings.stale().verifyTimeout().isPositive();
    }

    /**
 * Returns true if the cache holds an unexpired response to the query.
 */
    @Override
    public boolean answersAtOnce(Request request) {
        Query query = request.query();
        if (query.opcode() != STANDARD || !covers(query.name())) {
            return false;
        }
        long now = clock.millis();
        Optional<KeptReply> found = store.find(ReplyCache.Key.of(query), now);
        return found.isPresent() && found.get().left(now) > 0;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Query query = request.query();
        if (query.opcode() != STANDARD || !covers(query.name())) {
            return next.handle(request);
        }
        CacheMetrics count = metrics(request.server());
        count.requests().increment();
        var key = ReplyCache.Key.of(query);
        long now = clock.millis();
        Optional<KeptReply> found = store.find(key, now);
        if (found.isEmpty()) {
            count.misses().increment();
            return shownTo(query, fetch(new Lookup(request, key, next, count), false).reply());
        }
        KeptReply kept = found.get();
        count.hit(kept.replyClass());
        long left = kept.left(now);
        if (left <= 0) {
            return expired(new Lookup(request, key, next, count), kept);
        }
        if (isPopular(kept, left, now) && kept.beginRefresh(now)) {
            refreshLater(new Lookup(request, key, next, count), kept, fresh -> {});
        }
        long ttl = settings.keepTtl() ? kept.ttl() : left;
        return kept.give(query.name(), ttl, mayBeAuthentic(query), false);
    }

    private boolean covers(DomainName name) {
        for (DomainName zone : settings.zones()) {
            if (name.isWithin(zone)) {
                return true;
            }
        }
        return false;
    }

    private boolean isPopular(KeptReply kept, long left, long now) {
        CacheSettings.Prefetch prefetch = settings.prefetch();
        return prefetch.hits() > 0
                && kept.used(now, prefetch.gap().toMillis()) >= prefetch.hits()
                && left * 100 <= kept.ttl() * prefetch.percentage() + 99;
    }

    /**
 * Queries the next plugin and caches the response. Always sets the AD flag, so that the entry can also serve clients that request it.
 * @param refresh whether the response may replace an existing entry
 */
    private ReplyStore.Outcome fetch(Lookup lookup, boolean refresh) {
        Request request = lookup.request();
        Query query = request.query();
        Reply reply =
                lookup.next().handle(request.withQuery(query.with(Flags.AUTHENTIC_DATA, true)));
        ReplyStore.Outcome outcome =
                store.keep(lookup.key(), query, reply, clock.millis(), refresh);
        if (outcome.evicted()) {
            lookup.count().evicted(outcome.replyClass());
        }
        return outcome;
    }

    private Reply expired(Lookup lookup, KeptReply kept) {
        CacheSettings.Stale stale = settings.stale();
        Query query = lookup.request().query();
        Optional<Reply> fresh = stale.verify() ? verified(lookup, kept) : Optional.empty();
        if (fresh.isPresent()) {
            return shownTo(query, fresh.get());
        }
        if (!stale.verify() && kept.beginRefresh(clock.millis())) {
            refreshLater(lookup, kept, later -> {});
        }
        lookup.count().servedStale().increment();
        long ttl = stale.ttl() == 0 && settings.keepTtl() ? kept.ttl() : stale.ttl();
        return kept.give(query.name(), ttl, mayBeAuthentic(query), true);
    }

    /**
 * Refreshes an expired entry for {@code serve_stale verify}. Returns empty if the refresh fails or times out, or is skipped because another is in flight or has just failed.
 */
    private Optional<Reply> verified(Lookup lookup, KeptReply kept) {
        CacheSettings.Stale stale = settings.stale();
        boolean alone = stale.verifyTimeout().isPositive() || stale.recheck().isPositive();
        if (alone && !kept.beginRefresh(clock.millis())) {
            return Optional.empty();
        }
        if (stale.verifyTimeout().isZero()) {
            return refresh(lookup, kept);
        }
        var result = new CompletableFuture<Optional<Reply>>();
        refreshLater(lookup, kept, result::complete);
        return await(result, stale.verifyTimeout());
    }

    /**
 * Fetches a replacement for an entry. Returns empty if the stale entry is preferable to the new response.
 */
    private Optional<Reply> refresh(Lookup lookup, KeptReply kept) {
        boolean expired = kept.left(clock.millis()) <= 0;
        boolean renewed = false;
        try {
            ReplyStore.Outcome outcome = fetch(lookup, true);
            renewed = !expired || store.replaces(kept, outcome);
            return renewed ? Optional.of(outcome.reply()) : Optional.empty();
        } finally {
            long recheck = settings.stale().recheck().toMillis();
            kept.endRefresh(renewed ? Long.MIN_VALUE : clock.millis() + recheck);
        }
    }

    /**
 * Runs {@link #refresh} on a virtual thread, unless too many refreshes are in flight.
 * @param whenDone receives the result, or empty if the refresh was skipped or failed
 */
    private void refreshLater(Lookup lookup, KeptReply kept, Consumer<Optional<Reply>> whenDone) {
        if (!refreshes.tryAcquire()) {
            kept.endRefresh(Long.MIN_VALUE);
            whenDone.accept(Optional.empty());
            return;
        }
        lookup.count().prefetched().increment();
        Lookup later = lookup.inBackground();
        Thread.startVirtualThread(() -> {
            Optional<Reply> fresh = Optional.empty();
            try {
                fresh = refresh(later, kept);
            } catch (RuntimeException e) {
                log.warn("event=dns.cache.refresh-failed name={}", later.key().name(), e);
            } finally {
                refreshes.release();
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

    private static Reply shownTo(Query query, Reply reply) {
        return mayBeAuthentic(query) || (reply.flags() & Flags.AUTHENTIC_DATA) == 0
                ? reply
                : reply.with(Flags.AUTHENTIC_DATA, false);
    }

    /**
 * Returns true if the query sets DO or AD, so that the response may carry the AD flag (RFC 6840 §5.7).
 */
    private static boolean mayBeAuthentic(Query query) {
        return query.dnssecOk() || (query.flags() & Flags.AUTHENTIC_DATA) != 0;
    }

    private CacheMetrics metrics(String server) {
        return metrics.computeIfAbsent(server, registering);
    }

    private CacheMetrics register(String server) {
        List<String> zones = settings.zones().stream().map(DomainName::lowerCase).toList();
        return CacheMetrics.register(registry, server, zones, view, store);
    }
}
