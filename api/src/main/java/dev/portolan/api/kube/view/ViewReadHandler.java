package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.MapMaker;

import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.kube.verb.ReadHandler;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.kube.watch.WatchSource;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.query.ContinueToken;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.query.ListSelector;
import dev.portolan.api.query.PagedLists;
import dev.portolan.api.query.ResourceVersionOptions;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The handler for get, list and watch of the viewed types. A request that names a template is
 * answered from the store alone. A request with an unambiguous short name gets the member's object
 * under that name, as clients expect.
 */
final class ViewReadHandler {
    private static final PrinterColumn CLUSTER =
            new PrinterColumn(
                    "Cluster",
                    "string",
                    "",
                    0,
                    "The member cluster that has the object; <none> for an object of the control"
                            + " cluster.",
                    (object, _) ->
                            TextNode.valueOf(
                                    object.optionalText(
                                                    "metadata",
                                                    "labels",
                                                    QualifiedNames.CLUSTER_LABEL)
                                            .orElse("<none>")));

    private final ResourceStore store;
    private final ViewCaches caches;
    private final MemberPager pager;
    private final ViewAccess access;
    private final InstantSource clock;
    private final PagedLists pagedLists;
    private final ReadHandler storeReads;
    private final WatchHandler watches;
    private final Map<ServedKind, ServedKind> withClusterColumn =
            new MapMaker().weakKeys().makeMap();

    ViewReadHandler(
            ResourceStore store,
            ViewCaches caches,
            MemberPager pager,
            ViewAccess access,
            InstantSource clock) {
        this.store = store;
        this.caches = caches;
        this.pager = pager;
        this.access = access;
        this.clock = clock;
        this.pagedLists = new PagedLists(clock);
        this.storeReads = new ReadHandler(store, clock);
        this.watches = new WatchHandler(store, clock);
    }

    ApiResponse get(ResourceRequest request, Supplier<ApiResponse> stored)
            throws InterruptedException {
        Predicate<ViewEntry> visible = access.require(request, "get");
        ReadHandler.ReadResult<Optional<StoredObject>> template =
                readTemplate(request, request.key());
        if (!request.subresource().isEmpty()
                && (template.value().isPresent() || !request.subresource().equals("status"))) {
            return stored.get();
        }
        if (template.value().isPresent()) {
            return ApiResponse.json(200, renderer(request).render(template.value().get()))
                    .withWarnings(template.warnings());
        }
        ViewCaches.Opened view =
                caches.open(request.kind().type(), request.namespace(), request.caller());
        return resolve(view.cache(), request.key(), visible)
                .map(entry ->
                        ApiResponse.json(
                                200, renderer(request).render(entry.named(request.name()))))
                .orElseGet(() -> ApiErrors.notFound(request.key()).status().toResponse())
                .withWarnings(view.warnings());
    }

    ApiResponse list(ResourceRequest request) throws InterruptedException {
        PlacePermission system = access.systemPermission(request.caller());
        Predicate<ViewEntry> visible = access.require(request, "list");
        ApiRequest http = request.request();
        ObjectRenderer renderer = renderer(request);
        if (namesTemplate(request)) {
            return storeReads.list(
                    new ResourceRequest(renderer.kind(), request.namespace(), "", "", http));
        }
        Optional<ContinueToken> after = http.parameter("continue").map(ContinueToken::parse);
        Optional<Revision> exact =
                after.flatMap(ContinueToken::exactRevision)
                        .or(() -> ResourceVersionOptions.exactRevision(http));
        int limit = ListPage.parseLimit(http);
        if (after.filter(token -> token.revision().equals(MemberPager.REVISION)).isPresent()) {
            return pageThroughMembers(request, after, limit);
        }
        ViewCaches.Opened view =
                caches.open(request.kind().type(), request.namespace(), request.caller());
        List<String> warnings = new ArrayList<>(view.warnings());
        if (exact.isEmpty()) {
            warnings.addAll(
                    syncTemplates(
                            request.kind().type(),
                            request.namespace(),
                            view.cache(),
                            consistency(http)));
            if (limit > 0
                    && selectedKey(request).isEmpty()
                    && view.gapIn(selector(request)).isPresent()) {

                return pageThroughMembers(request, after, limit);
            }
            requireWhole(request, view);
        }
        Supplier<ResourceList> scan =
                () ->
                        select(
                                exact.map(view.cache()::snapshotAt)
                                        .orElseGet(view.cache()::snapshot),
                                lens(request, view.cache(), visible));
        return renderer.renderList(
                pagedLists.page(http, system, selector(request), after, limit, scan), warnings);
    }

    private ApiResponse pageThroughMembers(
            ResourceRequest request, Optional<ContinueToken> after, int limit)
            throws InterruptedException {
        MemberPager.Result result = pager.page(request, after, limit);
        return renderer(request).renderList(result.page(), result.warnings());
    }

    /** A request for one name is answered like a get, with the warnings. */
    private static void requireWhole(ResourceRequest request, ViewCaches.Opened view) {
        if (selectedKey(request).isEmpty()) {
            view.requireWhole(selector(request));
        }
    }

    ApiResponse watch(ResourceRequest request, Supplier<ApiResponse> stored)
            throws InterruptedException {
        Predicate<ViewEntry> visible = access.require(request, "watch");
        ServedKind kind = renderer(request).kind();
        if (viewRevision(request.request()).isEmpty() && namesTemplate(request)) {
            return watches.watch(kind, request.namespace(), request.request());
        }
        // A client may list all namespaces, and then watch one.
        Namespace scope =
                viewRevision(request.request())
                        .filter(revision -> caches.has(kind.type(), Namespace.NONE, revision))
                        .map(_ -> Namespace.NONE)
                        .orElse(request.namespace());
        ViewCaches.Opened view = caches.open(kind.type(), scope, request.caller());
        requireWhole(request, view);
        ViewCache cache = view.cache();
        Namespace namespace = request.namespace();
        ViewCache.Lens lens =
                lens(
                        request,
                        cache,
                        visible.and(entry ->
                                namespace.isNone()
                                        || namespace.equals(entry.object().key().namespace())));
        return watches.watch(
                kind,
                request.request(),
                new WatchSource() {
                    @Override
                    public ResourceList list(ReadConsistency level) {
                        var _ = syncTemplates(kind.type(), scope, cache, level);
                        return select(cache.snapshot(), lens);
                    }

                    @Override
                    public ResourceStore.Subscription subscribe(
                            Revision from, WatchListener listener) {
                        if (isExact(from) || !ViewCache.TEMPLATE_TYPES.contains(kind.type())) {
                            return cache.subscribe(from, lens, listener);
                        }
                        var _ =
                                syncTemplates(
                                        kind.type(),
                                        scope,
                                        cache,
                                        new ReadConsistency.NotOlderThan(from));
                        return cache.subscribeSince(
                                store.listAt(kind.type(), scope, from), lens, listener);
                    }

                    @Override
                    public boolean isExact(Revision revision) {
                        return revision.isAfter(ViewCache.FIRST_REVISION);
                    }
                });
    }

    /** Returns the version of an object in the cache, or {@link Revision#ZERO} if it is gone. */
    Revision cachedRevision(ResourceRequest request, ResourceKey key) throws InterruptedException {
        return caches.open(key.type(), key.namespace(), request.caller())
                .cache()
                .find(key)
                .map(entry -> entry.object().revision())
                .orElse(Revision.ZERO);
    }

    void refresh(ResourceRequest request, ViewEntry outdated, Document content)
            throws InterruptedException {
        ResourceKey key = outdated.object().key();
        caches.open(key.type(), key.namespace(), request.caller())
                .cache()
                .refresh(outdated, content);
    }

    /**
     * Returns the member's object that a key stands for. For a Pod template, that is its copy.
     *
     * @throws ApiException 404 if there is none, and 400 if there are several
     */
    ViewEntry requireMemberObject(ResourceRequest request, Predicate<ViewEntry> visible)
            throws InterruptedException {
        return requireMemberObject(
                request,
                visible,
                copies -> {
                    throw ViewErrors.ambiguous(request.key(), copies);
                });
    }

    /**
     * Returns the member's object that a key stands for.
     *
     * @param choice picks one copy of a template that has several
     */
    ViewEntry requireMemberObject(
            ResourceRequest request,
            Predicate<ViewEntry> visible,
            Function<List<ViewEntry>, ViewEntry> choice)
            throws InterruptedException {
        ResourceKey key = request.key();
        ViewCaches.Opened view = caches.open(key.type(), key.namespace(), request.caller());
        if (readTemplate(request, key).value().isPresent()) {
            List<ViewEntry> copies =
                    view.cache().findInMembers(key).stream()
                            .filter(visible)
                            .filter(ViewEntry::isCopy)
                            .toList();
            if (copies.size() > 1) {
                return choice.apply(copies);
            }
            return copies.stream()
                    .findFirst()
                    .orElseThrow(() ->
                            ApiErrors.badRequest(
                                    "pod "
                                            + key.name()
                                            + " does not run in any member; see kubectl describe"
                                            + view.warnings().stream()
                                                    .map(warning -> "; " + warning)
                                                    .collect(Collectors.joining())));
        }
        return resolve(view.cache(), key, visible).orElseThrow(() -> ApiErrors.notFound(key));
    }

    /** Returns the member's object with this full or short name, unless a template has the name. */
    Optional<ViewEntry> findMemberObject(ResourceRequest request, Predicate<ViewEntry> visible)
            throws InterruptedException {
        ResourceKey key = request.key();
        return readTemplate(request, key).value().isPresent()
                ? Optional.empty()
                : resolve(
                        caches.open(key.type(), key.namespace(), request.caller()).cache(),
                        key,
                        visible);
    }

    /** Returns the member's object with a full name, or with an unambiguous short name. */
    static Optional<ViewEntry> resolve(
            ViewCache cache, ResourceKey key, Predicate<ViewEntry> visible) {
        return cache.find(key)
                .filter(entry -> entry.origin().isPresent())
                .filter(visible)
                .or(() ->
                        single(
                                key,
                                cache.findInMembers(key).stream()
                                        .filter(visible)
                                        .filter(entry ->
                                                entry.origin()
                                                        .orElseThrow()
                                                        .answersToShortName())));
    }

    private static Optional<ViewEntry> single(ResourceKey key, Stream<ViewEntry> candidates) {
        List<ViewEntry> all = candidates.toList();
        if (all.size() > 1) {
            throw ViewErrors.ambiguous(key, all);
        }
        return all.stream().findFirst();
    }

    /**
     * Returns the caller's lens, which also applies the short name that a field selector asks for.
     * The name stays with one member's object for as long as that exists.
     */
    private static ViewCache.Lens lens(
            ResourceRequest request, ViewCache cache, Predicate<ViewEntry> visible) {
        Optional<ResourceKey> selected = selectedKey(request);
        var named =
                new AtomicReference<>(
                        selected.flatMap(key -> resolve(cache, key, visible))
                                .map(entry -> entry.object().key()));
        boolean showsCopies = QualifiedNames.selectsCopies(request.request());
        return entry -> {
            if (!visible.test(entry) || (entry.isCopy() && !showsCopies)) {
                return Optional.empty();
            }
            Optional<ResourceKey> alias =
                    entry.origin()
                            .filter(ViewEntry.Origin::answersToShortName)
                            .map(ViewEntry.Origin::key);
            if (selected.isEmpty() || !selected.equals(alias)) {
                return Optional.of(entry.object());
            }
            Optional<ResourceKey> own = Optional.of(entry.object().key());
            if (named.get().flatMap(cache::find).isEmpty()) {
                named.set(own);
            }
            return Optional.of(
                    named.get().equals(own) ? entry.named(selected.get().name()) : entry.object());
        };
    }

    private static ResourceList select(ViewCache.Snapshot snapshot, ViewCache.Lens lens) {
        return new ResourceList(
                snapshot.revision(),
                snapshot.entries().stream().flatMap(entry -> lens.see(entry).stream()).toList());
    }

    /**
     * Brings the cache's templates up to date, so that a client sees its own writes, and returns
     * warnings.
     */
    private List<String> syncTemplates(
            ResourceType type, Namespace namespace, ViewCache cache, ReadConsistency consistency) {
        if (!ViewCache.TEMPLATE_TYPES.contains(type)) {
            return List.of();
        }
        ReadHandler.ReadResult<ResourceList> templates =
                storeReads.readWithFallback(
                        consistency, level -> store.list(type, namespace, level));
        cache.setTemplates(templates.value());
        return templates.warnings();
    }

    private boolean namesTemplate(ResourceRequest request) {
        return selectedKey(request).flatMap(key -> readTemplate(request, key).value()).isPresent();
    }

    private ReadHandler.ReadResult<Optional<StoredObject>> readTemplate(
            ResourceRequest request, ResourceKey key) {
        return ViewCache.TEMPLATE_TYPES.contains(key.type())
                ? storeReads.readWithFallback(
                        consistency(request.request()), level -> store.get(key, level))
                : new ReadHandler.ReadResult<>(Optional.empty(), List.of());
    }

    /**
     * A version of the view says nothing about the store, so only a linearizable read is certain to
     * be as new.
     */
    private static ReadConsistency consistency(ApiRequest request) {
        return viewRevision(request).isPresent()
                ? ReadConsistency.LINEARIZABLE
                : ResourceVersionOptions.consistency(request);
    }

    private static Optional<Revision> viewRevision(ApiRequest request) {
        return request.parameter("resourceVersion")
                .map(ResourceVersionOptions::parse)
                .filter(revision -> revision.isAfter(ViewCache.FIRST_REVISION));
    }

    private static Optional<ResourceKey> selectedKey(ResourceRequest request) {
        return selector(request)
                .fields()
                .requiredName()
                .map(name -> new ResourceKey(request.kind().type(), request.namespace(), name));
    }

    private static ListSelector selector(ResourceRequest request) {
        return ListSelector.of(request.request(), request.kind());
    }

    private ObjectRenderer renderer(ResourceRequest request) {
        return ObjectRenderer.of(
                withClusterColumn.computeIfAbsent(request.kind(), kind -> kind.withColumn(CLUSTER)),
                request.request(),
                clock.instant());
    }
}
