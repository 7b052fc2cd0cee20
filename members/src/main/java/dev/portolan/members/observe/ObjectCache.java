package dev.portolan.members.observe;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An informer cache of one resource type, for an agent inside a member. It has the memory budget of
 * the control cluster's caches, and keeps its content while the API server is down. Thread-safe.
 */
public final class ObjectCache implements AutoCloseable {
    private final ResourceWatch watch;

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
        watch =
                new ResourceWatch(
                        connection,
                        resource,
                        new ResourceWatch.Scope(Namespace.NONE, Map.of(), fields, reducer),
                        new InformerCacheBudget(
                                MemberClientFactory.MEMORY_PER_MEMBER_BYTES, new FleetCacheUsage()),
                        () -> {});
        watch.start();
    }

    /**
     * Returns the objects; empty before the first list, and after they have exceeded the budget.
     */
    public Optional<List<Document>> objects() {
        return watch.isSynced()
                ? Optional.of(List.copyOf(watch.objects().values()))
                : Optional.empty();
    }

    @Override
    public void close() {
        watch.stop();
    }
}
