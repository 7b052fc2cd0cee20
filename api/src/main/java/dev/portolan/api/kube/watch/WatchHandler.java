package dev.portolan.api.kube.watch;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.AppliedVersion;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchListener;

import java.time.InstantSource;
import java.util.List;

/** The handler for {@code GET} with {@code watch=true}. */
public final class WatchHandler {
    private final ResourceStore store;
    private final InstantSource clock;

    public WatchHandler(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * Starts a watch of a collection. The initial state is read before the response begins, so that
     * an unavailable store yields an ordinary HTTP error.
     *
     * @throws ApiException if a parameter is invalid
     */
    public ApiResponse watch(ServedKind kind, Namespace namespace, ApiRequest request) {
        WatchOptions options = WatchOptions.of(request, kind);
        ServedKind stored = KindConversion.of(kind).stored();
        options.startAfter().ifPresent(revision -> awaitRevision(stored, revision));
        WatchSource source =
                kind.applied()
                        .<WatchSource>map(applied ->
                                new AppliedCollection(
                                        store,
                                        kind.type(),
                                        namespace,
                                        applied.definition().revision()))
                        .orElseGet(() -> new StoredCollection(store, stored.type(), namespace));
        return watch(kind, request, options, source);
    }

    /** Like the watch of a stored collection, for another source. */
    public ApiResponse watch(ServedKind kind, ApiRequest request, WatchSource source) {
        return watch(kind, request, WatchOptions.of(request, kind), source);
    }

    private ApiResponse watch(
            ServedKind kind, ApiRequest request, WatchOptions options, WatchSource source) {
        ObjectRenderer renderer = ObjectRenderer.of(kind, request, clock.instant());

        ResourceList initial =
                options.startAfter()
                        .map(revision -> new ResourceList(revision, List.of()))
                        .orElseGet(() ->
                                source.list(
                                        options.linearizable()
                                                ? ReadConsistency.LINEARIZABLE
                                                : ReadConsistency.LOCAL));
        return new ApiResponse.Stream(
                new WatchStream(source, clock, options, renderer, initial),
                kind.applied().map(AppliedVersion::warnings).orElse(List.of()));
    }

    /**
     * Waits until this node has applied a revision, which the client may have seen on another node.
     * The read is made only for its wait, so its key is arbitrary.
     */
    private void awaitRevision(ServedKind kind, Revision revision) {
        if (revision.isAfter(store.revision())) {
            store.get(
                    ResourceKey.of(kind.type(), "any"), new ReadConsistency.NotOlderThan(revision));
        }
    }

    private record StoredCollection(ResourceStore store, ResourceType type, Namespace namespace)
            implements WatchSource {
        @Override
        public ResourceList list(ReadConsistency level) {
            return store.list(type, namespace, level);
        }

        @Override
        public ResourceStore.Subscription subscribe(Revision from, WatchListener listener) {
            return store.watch(List.of(type), namespace, from, listener);
        }
    }
}
