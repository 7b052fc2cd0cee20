package dev.portolan.api.kube.view;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.kube.verb.DynamicAdmissionStage;
import dev.portolan.api.kube.verb.ResourceInterceptor;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberViewPorts;

import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The router of the federated view. It answers the requests that concern members' objects, and
 * leaves all others to the store's handlers. See decision 0026. Thread-safe.
 */
public final class FederatedView implements ResourceInterceptor, AutoCloseable {
    private static final int HEAP_FRACTION = 6;

    private final ViewCaches caches;
    private final ViewReadHandler reads;
    private final MemberPodHandler pods;
    private final PodUpdater podUpdates;
    private final ProxyHandler proxy;
    private final CopiedPodCheck copiedPods;
    private final MemberEventHandler events;
    private final MetricsHandler metrics;
    private final DryRunHandler dryRuns;

    /**
     * Creates a view that contacts no member before the first request.
     *
     * @param store the store as API clients see it
     * @param isPropagated false for objects that never leave the control cluster, even in a dry run
     * @param preview predicts the members of a dry run
     */
    public FederatedView(
            ResourceStore store,
            MemberViewPorts ports,
            Predicate<StoredObject> isPropagated,
            DynamicAdmission admission,
            PlacementPreview preview,
            InstantSource clock,
            RandomGenerator random) {
        var members = new MemberDirectory(store);
        var access = new ViewAccess(RbacAuthorizer.backedBy(store));
        var memory = new ViewMemory(Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
        var presenter = new ViewPresenter(store, admission.kinds());
        caches = new ViewCaches(store, members, ports.objects(), presenter, memory, clock, random);
        var pager = new MemberPager(store, members, ports.objects(), presenter, access);
        reads = new ViewReadHandler(store, caches, pager, access, clock);
        var live = new LiveObjects(members, access, ports.objects(), new ReleasedPods(store));
        var admissionStage = new DynamicAdmissionStage(admission);
        podUpdates = new PodUpdater(store, reads, presenter, live, admissionStage);
        proxy = new ProxyHandler(store, caches, reads, live, ports.streams(), admissionStage);
        pods =
                new MemberPodHandler(
                        reads,
                        live,
                        podUpdates,
                        ports,
                        admissionStage,
                        new PodEvictor(store, ports.objects(), clock));
        copiedPods = new CopiedPodCheck(members, caches, access, preview);
        events = new MemberEventHandler(store, caches, access, clock);
        metrics = new MetricsHandler(members, caches, access, ports.metrics(), clock);
        dryRuns = new DryRunHandler(members, isPropagated, preview, ports.dryRun());
    }

    @Override
    public ApiResponse handle(
            ResourceRequest request, boolean isWatch, Supplier<ApiResponse> stored) {
        try {
            return route(request, isWatch, stored);
        } catch (MemberException e) {
            throw ViewErrors.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ViewErrors.unavailable("the server is shutting down");
        }
    }

    private ApiResponse route(
            ResourceRequest request, boolean isWatch, Supplier<ApiResponse> stored)
            throws InterruptedException {
        ResourceType type = request.kind().type();
        boolean isRead = request.method().equals("GET");
        boolean isViewOnly = request.kind().origin() == ServedKind.Origin.VIEW;
        if (request.subresource().equals(RequestPath.PROXY)
                && (type.equals(ResourceType.PODS) || type.equals(ResourceType.SERVICES))) {
            return proxy.handle(request);
        }
        if (type.equals(ResourceType.PODS)) {
            if (MemberPodHandler.isStream(request.subresource())) {
                return pods.stream(request);
            }
            if (request.subresource().equals("eviction")) {
                return pods.evict(request);
            }
            Optional<PodChange> change = PodChange.ofSubresource(request.subresource());
            if (change.isPresent()) {
                return podUpdates.handle(request, change.get());
            }
            if (request.method().equals("POST")
                    && request.name().isEmpty()
                    && !request.isDryRun()) {
                return copiedPods.create(request, stored);
            }
        }
        if (isViewOnly && !isRead) {
            throw ViewErrors.readOnly(type.toString());
        }
        if (type.group().equals(ViewKinds.METRICS_GROUP)) {
            return metrics.handle(request, isWatch);
        }
        boolean isViewed = isViewOnly || ViewCache.TEMPLATE_TYPES.contains(type);
        if (isRead && isViewed) {
            return isWatch
                    ? reads.watch(request, stored)
                    : request.name().isEmpty() ? reads.list(request) : reads.get(request, stored);
        }
        if (isRead) {
            return type.equals(ResourceType.EVENTS) && !isWatch
                    ? events.list(request, stored)
                    : stored.get();
        }
        Optional<ApiResponse> memberWrite = isViewed ? pods.write(request) : Optional.empty();
        return memberWrite.isPresent() ? memberWrite.get() : dryRuns.write(request, stored);
    }

    /** Ends all watches of members. */
    @Override
    public void close() {
        caches.close();
    }
}
