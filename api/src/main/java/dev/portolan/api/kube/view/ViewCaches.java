package dev.portolan.api.kube.view;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.query.ListSelector;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.view.MemberObjectSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The {@link ViewCache}s of one node. A cache starts with the first request for its type and
 * namespace, and ends after {@link #IDLE_TIMEOUT} without a request or a watch. So a view that
 * nobody uses costs nothing, and any number of clients cost each member one watch. Thread-safe.
 */
final class ViewCaches implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ViewCaches.class);
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    static final int MAX_CACHES = 512;
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /** A cache gives way to one that lacks memory if it is this many times as large. */
    private static final int EVICTION_RATIO = 8;

    /** Each millisecond has this many bits of start revisions. */
    private static final int START_BITS = 20;

    /** A type in one namespace or, for {@link Namespace#NONE}, in all. */
    record Scope(ResourceType type, Namespace namespace) {}

    /**
     * A cache that is ready to read.
     *
     * @param warnings one for each member whose objects may be missing or out of date
     * @param incomplete those of them that answer
     */
    record Opened(
            ViewCache cache,
            List<String> warnings,
            Map<ClusterName, MemberFeed.Problem> incomplete) {
        /** Returns the reason why a list would lack objects of a member that is not down. */
        Optional<MemberFeed.Problem> gapIn(ListSelector selector) {
            return Maps.filterKeys(incomplete, member -> QualifiedNames.maySelect(selector, member))
                    .values()
                    .stream()
                    .findFirst();
        }

        /**
         * @throws ApiException 503 if there is a {@link #gapIn gap}
         */
        void requireWhole(ListSelector selector) {
            gapIn(selector)
                    .ifPresent(problem -> {
                        throw ViewErrors.incomplete(problem);
                    });
        }
    }

    private static final class Running {
        final ViewCache cache;

        /** The user who has started the cache, and is charged for it. */
        final String user;

        final Map<ClusterName, MemberFeed> feeds = new TreeMap<>();
        Optional<ResourceStore.Subscription> templates = Optional.empty();
        Instant lastUsed = Instant.MIN;

        Running(ViewCache cache, String user) {
            this.user = user;
            this.cache = cache;
        }
    }

    private final ResourceStore store;
    private final MemberDirectory members;
    private final MemberObjectSource source;
    private final ViewPresenter presenter;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final ViewMemory memory;

    // guarded by this, as is the state of each Running
    private final Map<Scope, Running> running = new HashMap<>();
    private boolean isSweeping;
    private boolean closed;

    ViewCaches(
            ResourceStore store,
            MemberDirectory members,
            MemberObjectSource source,
            ViewPresenter presenter,
            ViewMemory memory,
            InstantSource clock,
            RandomGenerator random) {
        this.store = store;
        this.members = members;
        this.source = source;
        this.presenter = presenter;
        this.memory = memory;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Returns a cache, and starts it if needed. Only a new cache waits, briefly, and only for Ready
     * members.
     *
     * @throws ApiException 429 if the node has its maximum of caches, all are watched, and the
     *     caller has its share of them
     */
    Opened open(ResourceType type, Namespace namespace, UserIdentity caller)
            throws InterruptedException {
        Map<ClusterName, Boolean> readiness = members.readiness();
        ViewCache cache;
        Map<ClusterName, MemberFeed> feeds;
        synchronized (this) {
            var scope = new Scope(type, namespace);
            Running entry = use(scope, caller.limitedAs());
            reconcileFeeds(scope, entry, readiness.keySet());
            cache = entry.cache;
            feeds = new TreeMap<>(entry.feeds);
        }
        List<String> warnings = new ArrayList<>();
        Map<ClusterName, MemberFeed.Problem> incomplete = new TreeMap<>();
        for (Map.Entry<ClusterName, MemberFeed> feed : feeds.entrySet()) {
            ClusterName member = feed.getKey();
            if (!readiness.getOrDefault(member, false)) {
                warnings.add(ViewErrors.missing(ViewErrors.notReady(member), type));
                continue;
            }
            feed.getValue().awaitFirstList();
            feed.getValue()
                    .problem()
                    .ifPresent(problem -> {
                        warnings.add(ViewErrors.missing(problem.message(), type));
                        if (problem.gap() != MemberFeed.Gap.NO_ANSWER) {
                            incomplete.put(member, problem);
                        }
                    });
        }
        return new Opened(cache, warnings, incomplete);
    }

    /** Returns true if a running cache has a revision. */
    synchronized boolean has(ResourceType type, Namespace namespace, Revision revision) {
        Running entry = running.get(new Scope(type, namespace));
        return entry != null && entry.cache.has(revision);
    }

    private Running use(Scope scope, String user) {
        if (closed) {
            throw ViewErrors.unavailable("the server is shutting down");
        }
        Running entry = running.get(scope);
        if (entry == null || entry.cache.isClosed()) {
            stop(scope);
            makeRoom(user);
            entry = start(scope, user);
            running.put(scope, entry);
        }
        entry.lastUsed = clock.instant();

        if (!isSweeping) {
            isSweeping = true;
            Thread.ofVirtual().name("view-sweeper").start(this::sweepWhileUsed);
        }
        return entry;
    }

    private void makeRoom(String user) {
        if (running.size() >= MAX_CACHES) {
            stop(
                    running.entrySet().stream()
                            .filter(entry -> !entry.getValue().cache.isWatched())
                            .min(Comparator.comparing(entry -> entry.getValue().lastUsed))
                            .or(() -> ofLargestHolder(user))
                            .orElseThrow(ViewCaches::tooManyCaches)
                            .getKey());
        }
    }

    /**
     * Returns a cache of the user who has the most, if that user keeps at least as many as the new
     * one gets.
     */
    private Optional<Map.Entry<Scope, Running>> ofLargestHolder(String newUser) {
        Multiset<String> held = HashMultiset.create();
        running.values().forEach(entry -> held.add(entry.user));
        return running.entrySet().stream()
                .filter(entry -> held.count(entry.getValue().user) > held.count(newUser) + 1)
                .max(Comparator.comparingInt(entry -> held.count(entry.getValue().user)));
    }

    private static ApiException tooManyCaches() {
        String message =
                "this control node watches the members in too many namespaces; watch all namespaces"
                        + " at once, or try again later";
        return new ApiException(
                new FailureStatus(429, "TooManyRequests", message).withRetryAfter(10));
    }

    private Running start(Scope scope, String user) {
        long start =
                ViewCache.FIRST_REVISION.value()
                        + (clock.millis() << START_BITS)
                        + random.nextLong(1L << START_BITS);
        var entry =
                new Running(new ViewCache(scope.namespace(), new Revision(start), memory), user);
        if (ViewCache.TEMPLATE_TYPES.contains(scope.type())) {
            ResourceList templates =
                    store.list(scope.type(), scope.namespace(), ReadConsistency.LOCAL);
            entry.cache.setTemplates(templates);
            entry.templates =
                    Optional.of(
                            store.watch(
                                    List.of(scope.type()),
                                    scope.namespace(),
                                    templates.revision(),
                                    new TemplateListener(entry.cache)));
        }
        return entry;
    }

    private void reconcileFeeds(Scope scope, Running entry, Set<ClusterName> names) {
        for (ClusterName member : List.copyOf(entry.feeds.keySet())) {
            if (!names.contains(member)) {
                Objects.requireNonNull(entry.feeds.remove(member)).stop();
            }
        }
        names.forEach(member ->
                entry.feeds.computeIfAbsent(
                        member,
                        _ ->
                                new MemberFeed(member, scope, entry.cache, source, presenter)
                                        .start()));
    }

    private void sweepWhileUsed() {
        try {
            do {
                Thread.sleep(SWEEP_INTERVAL);
            } while (sweep());
        } catch (InterruptedException | StoreException e) {
            LOG.warn("event=view-closed reason=\"{}\"", e.toString());
            close();
        }
    }

    /** Follows joins and departures, stops idle caches, and returns true if any cache remains. */
    synchronized boolean sweep() {
        Instant now = clock.instant();
        Set<ClusterName> names = running.isEmpty() ? Set.of() : members.readiness().keySet();
        Map.copyOf(running)
                .forEach((scope, entry) -> {
                    if (entry.cache.isWatched()) {
                        entry.lastUsed = now;
                    }
                    if (entry.cache.isClosed() || now.isAfter(entry.lastUsed.plus(IDLE_TIMEOUT))) {
                        stop(scope);
                    } else {
                        reconcileFeeds(scope, entry, names);
                    }
                });
        relieveStarved();
        isSweeping = !running.isEmpty();
        return isSweeping;
    }

    /** Ends the largest cache if it keeps memory from a small one, which then starts anew. */
    private void relieveStarved() {
        Comparator<Map.Entry<Scope, Running>> bySize =
                Comparator.comparingLong(entry -> entry.getValue().cache.objectBytes());
        running.entrySet().stream()
                .filter(entry -> entry.getValue().cache.isStarved())
                .min(bySize)
                .ifPresent(starved -> {
                    var largest = Collections.max(running.entrySet(), bySize);
                    if (largest.getValue().cache.objectBytes()
                            > EVICTION_RATIO * starved.getValue().cache.objectBytes()) {
                        List.of(largest.getKey(), starved.getKey()).forEach(this::stop);
                    }
                });
    }

    private void stop(Scope scope) {
        Running entry = running.remove(scope);
        if (entry != null) {
            entry.cache.close();
            entry.templates.ifPresent(ResourceStore.Subscription::close);
            entry.feeds.values().forEach(MemberFeed::stop);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    private record TemplateListener(ViewCache cache) implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            cache.applyTemplateEvents(events);
        }

        @Override
        public void onClosed(StoreException reason) {
            cache.close();
        }
    }
}
