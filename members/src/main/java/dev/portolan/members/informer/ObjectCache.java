package dev.portolan.members.informer;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * An informer cache of one resource type, for an agent inside a member. It has the memory budget of
 * the control cluster's caches, and keeps its content while the API server is down. Thread-safe.
 */
public final class ObjectCache implements AutoCloseable {
    /**
     * The time for which a cache that has exceeded its budget stays empty before it lists again.
     */
    private static final Duration RELIST_INTERVAL = Duration.ofSeconds(30);

    private final Supplier<ResourceWatch<Document>> watches;

    // guarded by this
    private ResourceWatch<Document> watch;
    private long startNanos;
    private boolean closed;

    /**
     * Starts to list and watch in the background.
     *
     * @param fields a field selector
     * @param reducer returns the part of an object to keep, or empty to ignore the object
     * @param essential selects the objects to keep even when the cache has used an eighth of its
     *     budget. Others are then ignored until they change.
     */
    public ObjectCache(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            Map<String, String> fields,
            Function<Document, Optional<Document>> reducer,
            Predicate<Document> essential) {
        watches =
                () -> {
                    var budget =
                            new InformerCacheBudget(
                                    MemberClientFactory.MEMORY_PER_MEMBER_BYTES,
                                    new FleetCacheUsage());
                    var scope =
                            new ResourceWatch.Scope(
                                    Namespace.NONE,
                                    Map.of(),
                                    fields,
                                    reducing(budget, reducer, essential));
                    return ResourceWatch.of(connection, resource, scope, budget, () -> {});
                };
        start();
    }

    /** Starts to list and watch all objects of a type, in the background. */
    public ObjectCache(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            Function<Document, Optional<Document>> reducer) {
        this(connection, resource, Map.of(), reducer, _ -> true);
    }

    static Function<Document, Optional<Document>> reducing(
            InformerCacheBudget budget,
            Function<Document, Optional<Document>> reducer,
            Predicate<Document> essential) {
        return object ->
                budget.usedBytes() < budget.maxBytes() / 8 || essential.test(object)
                        ? reducer.apply(object)
                        : Optional.empty();
    }

    private void start() {
        watch = watches.get();
        startNanos = System.nanoTime();
        watch.start();
    }

    /** Returns the objects; empty before the first list, and while they exceed the budget. */
    public synchronized Optional<List<Document>> objects() {
        if (watch.hasOverflowed()
                && !closed
                && System.nanoTime() - startNanos >= RELIST_INTERVAL.toNanos()) {
            watch.stop();
            start();
        }
        return watch.isSynced()
                ? Optional.of(List.copyOf(watch.objects().values()))
                : Optional.empty();
    }

    @Override
    public synchronized void close() {
        closed = true;
        watch.stop();
    }
}
