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

    private final Supplier<ResourceWatch> watches;

    // guarded by this
    private ResourceWatch watch;
    private long startNanos;
    private boolean closed;

    /**
     * Starts to list and watch in the background.
     *
     * @param fields a field selector
     * @param reducer returns the part of an object to keep, or empty to ignore the object
     */
    public ObjectCache(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            Map<String, String> fields,
            Function<Document, Optional<Document>> reducer) {
        watches =
                () ->
                        new ResourceWatch(
                                connection,
                                resource,
                                new ResourceWatch.Scope(Namespace.NONE, Map.of(), fields, reducer),
                                new InformerCacheBudget(
                                        MemberClientFactory.MEMORY_PER_MEMBER_BYTES,
                                        new FleetCacheUsage()),
                                () -> {});
        start();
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
