package dev.portolan.api.kube.verb;

import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.query.ContinueToken;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.query.ListSelector;
import dev.portolan.api.query.PagedLists;
import dev.portolan.api.query.ResourceVersionOptions;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The handler for get and list. A read without a resourceVersion is linearizable. If there is no
 * quorum, it falls back to this node's local copy and returns a warning.
 */
public final class ReadHandler {
    private final ResourceStore store;
    private final InstantSource clock;
    private final PagedLists pagedLists;

    public ReadHandler(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        this.pagedLists = new PagedLists(clock);
    }

    /** The result of a read, with warnings for the client. */
    public record ReadResult<T>(T value, List<String> warnings) {}

    ApiResponse.Buffered get(ResourceRequest resourceRequest) {
        ReadResult<Optional<StoredObject>> result =
                readWithFallback(
                        ResourceVersionOptions.consistency(resourceRequest.request()),
                        consistency -> store.get(resourceRequest.key(), consistency));
        StoredObject object =
                result.value().orElseThrow(() -> ApiErrors.notFound(resourceRequest.key()));
        return ApiResponse.bytes(
                        200,
                        ApiResponse.JSON,
                        resourceRequest
                                .renderer(clock.instant())
                                .encodeAt(object, object.revision(), true))
                .withWarnings(result.warnings());
    }

    public ApiResponse list(ResourceRequest resourceRequest) {
        ObjectRenderer objectRenderer = resourceRequest.renderer(clock.instant());
        ReadResult<ListPage> page = readPage(resourceRequest);
        return objectRenderer.renderList(page.value(), page.warnings());
    }

    /** Returns the objects that a collection request selects. */
    ListPage page(ResourceRequest resourceRequest) {
        return readPage(resourceRequest).value();
    }

    /** Returns one page of a list, with its warnings. */
    public ReadResult<ListPage> readPage(ResourceRequest resourceRequest) {
        ApiRequest request = resourceRequest.request();
        ListSelector selector = ListSelector.of(request, resourceRequest.requestedKind());
        Optional<ContinueToken> after = request.parameter("continue").map(ContinueToken::parse);
        int limit = ListPage.parseLimit(request);
        List<String> warnings = new ArrayList<>();
        Supplier<ResourceList> scan =
                () -> {
                    ReadResult<ResourceList> collection = readAll(resourceRequest, after);
                    warnings.addAll(collection.warnings());
                    ResourceList all = collection.value();
                    return selector.fields().dependsOnVersion()
                            ? new ResourceList(
                                    all.revision(),
                                    VersionConversion.throughWebhook(
                                            resourceRequest.kind(), all.items()))
                            : all;
                };
        return new ReadResult<>(
                pagedLists.page(request, PlacePermission.EVERYWHERE, selector, after, limit, scan),
                warnings);
    }

    private ReadResult<ResourceList> readAll(
            ResourceRequest resourceRequest, Optional<ContinueToken> after) {
        Optional<Revision> exact =
                after.flatMap(ContinueToken::exactRevision)
                        .or(() -> ResourceVersionOptions.exactRevision(resourceRequest.request()));
        if (exact.isPresent()) {
            return new ReadResult<>(
                    store.listAt(
                            resourceRequest.kind().type(),
                            resourceRequest.namespace(),
                            exact.get()),
                    List.of());
        }
        return readWithFallback(
                ResourceVersionOptions.consistency(resourceRequest.request()),
                consistency ->
                        store.list(
                                resourceRequest.kind().type(),
                                resourceRequest.namespace(),
                                consistency));
    }

    /**
     * Runs a query. If a linearizable read is unavailable, reads the local copy and adds a warning.
     */
    public <T> ReadResult<T> readWithFallback(
            ReadConsistency consistency, Function<ReadConsistency, T> query) {
        try {
            return new ReadResult<>(query.apply(consistency), List.of());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.UNAVAILABLE
                    || !(consistency instanceof ReadConsistency.Linearizable)) {
                throw e;
            }
            return new ReadResult<>(
                    query.apply(ReadConsistency.LOCAL),
                    List.of(
                            "no quorum: served from this node's local copy at revision "
                                    + store.revision()
                                    + ", which may be out of date"));
        }
    }
}
