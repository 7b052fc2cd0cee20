package dev.portolan.xds;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.CallTarget;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Builds the endpoints of one watch from this node's own state, so it needs no leader. */
final class EndpointReconciler implements Reconciler<EndpointWatches.Key> {
    private final ResourceStore store;
    private final EndpointWatches watches;

    /** Written only by {@link #observe}. */
    private volatile PersistentMap<ClusterName, MemberCluster> members = PersistentMap.empty();

    /** The services that each member reports, by its name. Used only by {@link #observe}. */
    private final SetMultimap<String, ServiceRef> reported = HashMultimap.create();

    private EndpointReconciler(ResourceStore store, EndpointWatches watches) {
        this.store = store;
        this.watches = watches;
    }

    static Controller<EndpointWatches.Key> of(ResourceStore store, EndpointWatches watches) {
        return Controller.of(
                "xds",
                Controller.Concurrency.PER_NAMESPACE,
                key -> key.target().service().key(ResourceType.SERVICE_IMPORTS),
                _ -> new EndpointReconciler(store, watches));
    }

    @Override
    public List<ResourceType> types() {
        return List.of(
                ResourceType.MEMBER_CLUSTERS,
                ResourceType.SERVICE_EXPORTS,
                ResourceType.MEMBER_SERVICES);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<EndpointWatches.Key> enqueue) {
        return List.of(watches.subscribe(enqueue));
    }

    @Override
    public void observe(WatchEvent event, Consumer<EndpointWatches.Key> enqueue) {
        ResourceKey key = event.object().key();
        if (!key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            // A MemberService is named SERVICE.MEMBER.
            String[] parts = key.name().split("\\.", 2);
            var service = new ServiceRef(key.namespace(), parts[0]);
            if (key.type().equals(ResourceType.MEMBER_SERVICES) && parts.length == 2) {
                if (event.type() == WatchEvent.Type.DELETED) {
                    reported.remove(parts[1], service);
                } else {
                    reported.put(parts[1], service);
                }
            }
            watches.keysOf(service).forEach(enqueue);
            return;
        }
        var name = new ClusterName(key.name());
        Optional<List<Object>> before = members.find(name).map(EndpointReconciler::fieldsOf);
        members =
                event.type() == WatchEvent.Type.DELETED
                        ? members.without(name)
                        : members.with(name, MemberCluster.read(event.object().content()));
        if (!before.equals(members.find(name).map(EndpointReconciler::fieldsOf))) {
            watches.keysOf(name).forEach(enqueue);
            reported.get(key.name()).forEach(service -> watches.keysOf(service).forEach(enqueue));
        }
    }

    /** Returns all of a member that the routes from and to it depend on. */
    private static List<Object> fieldsOf(MemberCluster member) {
        return List.of(
                member.spec(),
                member.isServing(),
                member.divertsTraffic(),
                member.status().unreachable(),
                member.status().latency(),
                member.gatewayStatus());
    }

    @Override
    public ReconcileResult reconcile(EndpointWatches.Key key) {
        PersistentMap<ClusterName, MemberCluster> current = members;
        CallTarget target = key.target();
        Optional<CallTarget.Routes> routes =
                current.find(key.caller())
                        .flatMap(caller ->
                                FederationSnapshot.Services.read(
                                                store, target.service(), current.keySet())
                                        .flatMap(export ->
                                                target.routesFrom(caller, export, current)));
        watches.publish(
                key,
                routes.map(found ->
                                XdsResources.endpoints(
                                        key.name(),
                                        found.routes(),
                                        importAddress(key, found.port())))
                        .orElseGet(() -> XdsResources.endpoints(key.name(), List.of(), List.of())));
        return ReconcileResult.DONE;
    }

    private List<HostPort> importAddress(EndpointWatches.Key key, int port) {
        ServiceRef service = key.target().service();
        return store
                .getLocal(MemberService.key(service.namespace(), service.name(), key.caller()))
                .stream()
                .flatMap(report -> MemberService.read(report.content()).spec().importIps().stream())
                .limit(1)
                .map(ip -> new HostPort(ip, port))
                .toList();
    }
}
