package dev.portolan.api.kube.watch;

import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.protocol.ApiResponse;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;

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
        WatchOptions options = WatchOptions.of(request, kind.type());
        ObjectRenderer renderer = ObjectRenderer.of(kind, request, clock.instant());
        ResourceList initial =
                options.startAfter()
                        .map(revision -> new ResourceList(awaitRevision(kind, revision), List.of()))
                        .orElseGet(() ->
                                store.list(
                                        kind.type(),
                                        namespace,
                                        options.linearizable()
                                                ? ReadConsistency.LINEARIZABLE
                                                : ReadConsistency.LOCAL));
        return new ApiResponse.Stream(
                ApiResponse.JSON,
                new WatchStream(store, clock, kind.type(), namespace, options, renderer, initial));
    }

    /**
     * Waits until this node has applied a revision, which the client may have seen on another node.
     * The read is made only for its wait, so its key is arbitrary.
     */
    private Revision awaitRevision(ServedKind kind, Revision revision) {
        if (revision.isAfter(store.revision())) {
            store.get(
                    ResourceKey.of(kind.type(), "any"), new ReadConsistency.NotOlderThan(revision));
        }
        return revision;
    }
}
