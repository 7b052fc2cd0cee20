package dev.portolan.propagation.report;

import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.RouteReference;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.RouteReports;
import dev.portolan.propagation.observe.ViewChange;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Writes one MemberService, the report of one service in one member. */
public final class ServiceReporter implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceReporter.class);
    private static final long BYTES_PER_NAMESPACE = Runtime.getRuntime().maxMemory() / 32;

    private final LeaderContext leader;
    private final SkippedObjectReporter setAside;
    private final ServiceReportBudget budget = new ServiceReportBudget(BYTES_PER_NAMESPACE);

    public ServiceReporter(LeaderContext leader) {
        this.leader = leader;
        setAside = leader.newSkippedObjectReporter(LOG);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_SERVICES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        budget.count(
                key,
                event.type() == WatchEvent.Type.DELETED
                        ? Optional.empty()
                        : MemberServiceDiff.read(event.object()));
        enqueue.accept(key);
    }

    @Override
    public List<Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(
                leader.feed().subscribe(change -> onFederationChanged(change, enqueue)),
                leader.views().subscribe(change -> onViewChanged(change, enqueue)));
    }

    private void onFederationChanged(FederationChange change, Consumer<ResourceKey> enqueue) {
        PersistentSet.changedElements(
                        change.before().staging().drainedServices(),
                        change.after().staging().drainedServices())
                .forEach(service -> {
                    enqueue.accept(service);
                    ResourceRanges.ofType(
                                    change.after().objects().keySet(),
                                    ResourceType.MEMBER_SERVICES,
                                    service.namespace())
                            .stream()
                            .filter(report -> RouteReference.reportedBy(report).isPresent())
                            .forEach(enqueue);
                });
        Set<ServiceRef> reassigned = ExporterRule.affectedBy(change);
        boolean changesAll =
                change.objects().contains(ControlState.KEY)
                        && change.changes(snapshot -> snapshot.intents().control().isStale());
        if (changesAll || !reassigned.isEmpty()) {
            leader.views()
                    .all()
                    .forEach((member, view) -> {
                        Set<ServiceRef> reported = view.services().keySet();
                        keysOf(
                                        member,
                                        changesAll
                                                ? reported
                                                : Sets.intersection(reassigned, reported))
                                .forEach(enqueue);
                    });
        }
        Set<ClusterName> joinedOrLeft =
                PersistentSet.changedElements(
                        change.before().members().keySet(), change.after().members().keySet());
        joinedOrLeft.forEach(member ->
                keysOf(member, leader.views().view(member).services().keySet()).forEach(enqueue));
        if (change.isFirst() || !change.after().members().keySet().containsAll(joinedOrLeft)) {
            stored(change.after()).forEach(enqueue);
        }
    }

    private void onViewChanged(ViewChange change, Consumer<ResourceKey> enqueue) {
        keysOf(change.member(), change.changedKeys(MemberView::services)).forEach(enqueue);
        if (change.changes(MemberView::observed)) {
            ResourceStore store = leader.store();
            store.listLocal(ResourceType.MEMBER_SERVICES, Namespace.NONE).stream()
                    .map(StoredObject::key)
                    .filter(key -> key.name().endsWith("." + change.member()))
                    .forEach(enqueue);
        }
    }

    private static List<ResourceKey> stored(FederationSnapshot snapshot) {
        return ResourceRanges.ofType(snapshot.objects().keySet(), ResourceType.MEMBER_SERVICES);
    }

    private static Stream<ResourceKey> keysOf(ClusterName member, Set<ServiceRef> services) {
        return services.stream()
                .map(service -> MemberService.key(service.namespace(), service.name(), member));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(snapshot -> reconcile(key, snapshot));
    }

    private ReconcileResult reconcile(ResourceKey key, FederationSnapshot snapshot) {
        Optional<StoredObject> stored = leader.store().getLocal(key);
        Optional<ResourceKey> route =
                RouteReference.reportedBy(key).filter(snapshot.services().routes()::contains);
        Optional<MemberService.Spec> routeReport =
                route.flatMap(_ -> stored)
                        .flatMap(MemberServiceDiff::read)
                        .map(MemberService::spec)
                        .filter(report -> snapshot.members().containsKey(report.cluster()));
        if (routeReport.isPresent()
                && RouteReports.isUnknown(
                        route.orElseThrow(), leader.views().view(routeReport.get().cluster()))) {
            return ReconcileResult.RETRY;
        }
        Optional<MemberServiceDiff.Change> change =
                MemberServiceDiff.next(
                        key,
                        stored,
                        leader.views().all(),
                        snapshot.members().keySet(),
                        report ->
                                ExporterRule.decide(
                                                snapshot,
                                                new ServiceRef(
                                                        report.namespace(),
                                                        report.spec().service()),
                                                report.spec().cluster(),
                                                stored)
                                        .apply(report),
                        Stream.concat(
                                        Stream.of(key),
                                        routeReport.stream()
                                                .flatMap(report -> backendsOf(key, report)))
                                .anyMatch(snapshot.staging().drainedServices()::contains),
                        leader.clock().instant());
        if (change.flatMap(MemberServiceDiff.Change::content)
                .filter(report -> !budget.tryReplace(key, report))
                .isPresent()) {
            reportFull(key.namespace(), snapshot);
            return ReconcileResult.after(leader.options().resyncInterval());
        }
        if (change.isEmpty() && stored.isEmpty()) {
            budget.count(key, Optional.empty()); // An earlier creation may have failed.
        }
        return ReconcileResult.write(change.map(MemberServiceDiff.Change::write).stream().toList());
    }

    private static Stream<ResourceKey> backendsOf(ResourceKey route, MemberService.Spec report) {
        return report.endpoints().stream()
                .flatMap(backend -> backend.hostname().stream())
                .map(service -> MemberService.key(route.namespace(), service, report.cluster()));
    }

    private void reportFull(Namespace namespace, FederationSnapshot snapshot) {
        Stream.of(ResourceType.MEMBER_SERVICES, ResourceType.SERVICE_EXPORTS)
                .flatMap(type ->
                        snapshot
                                .objects()
                                .keySet()
                                .ceiling(new ResourceKey(type, namespace, ""))
                                .filter(key ->
                                        key.type().equals(type)
                                                && key.namespace().equals(namespace))
                                .flatMap(snapshot.objects()::find)
                                .stream())
                .findFirst()
                .ifPresent(object ->
                        setAside.report(
                                object,
                                new DocumentException(
                                        "metadata.namespace",
                                        "its MemberServices exceed their share of the control"
                                            + " node's memory and cannot grow; delete Services, or"
                                            + " raise the Java heap size")));
    }
}
