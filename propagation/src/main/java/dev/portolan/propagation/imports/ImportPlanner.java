package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Table;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the objects that a member needs for each exported service: a ServiceImport, its
 * EndpointSlices and, unless it is headless, a {@link DerivedService}. With a managed gateway, a
 * {@link GatewayImport} provides the Services.
 *
 * <p>A change costs one service. Only a namespace that exceeds a limit is planned as a whole, in
 * the order of its names, so that every leader leaves out the same services. No I/O; for one
 * thread.
 */
public final class ImportPlanner {
    /** The types of the objects that make up an import. */
    public static final Set<ResourceType> TYPES =
            Set.of(
                    ResourceType.SERVICE_IMPORTS,
                    ResourceType.SERVICES,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.ENDPOINT_SLICES,
                    MeshImport.SERVICE_ENTRIES,
                    MeshImport.DESTINATION_RULES,
                    MeshImport.LINKERD_ROUTES);

    /** The supported API versions of ServiceImport, newest first. */
    private static final List<String> IMPORT_VERSIONS =
            List.of("multicluster.x-k8s.io/v1beta1", "multicluster.x-k8s.io/v1alpha1");

    /**
     * A namespace's budget is divided by the number of members, but at least by this, so that in a
     * small federation imports do not fill a member's informer caches.
     */
    private static final int MIN_BUDGET_DIVISOR = 8;

    private final FederationUid federation;

    private final long maxBytesPerNamespace;
    private final Consumer<Namespace> onFrozen;
    private final Map<Namespace, NamespaceImports> namespaces = new HashMap<>();
    private PersistentMap<ResourceKey, Document> objects = PersistentMap.empty();

    /** Absent until a service uses the managed gateway. */
    private @Nullable RoutePorts ports;

    /**
     * Creates the planner of one member.
     *
     * @param maxBytesPerNamespace the memory budget for a namespace's imports across all members
     * @param onFrozen called when a namespace starts to exceed the budget; its imports are then no
     *     longer updated
     */
    public ImportPlanner(
            FederationUid federation, long maxBytesPerNamespace, Consumer<Namespace> onFrozen) {
        this.maxBytesPerNamespace = maxBytesPerNamespace;
        this.onFrozen = onFrozen;
        this.federation = federation;
    }

    /**
     * The importing member.
     *
     * @param namespaces its active namespaces; services are imported only into these
     * @param apis the kinds that it serves, as {@code group/version/Kind}
     * @param liveObjects its objects that belong to this federation
     */
    public record Importer(
            MemberCluster member,
            Set<Namespace> namespaces,
            Set<String> apis,
            Map<ResourceKey, Document> liveObjects) {
        public Importer {
            namespaces = PersistentSet.copyOf(namespaces);
            apis = ImmutableCopy.of(apis);
            liveObjects = PersistentMap.copyOf(liveObjects);
        }

        /**
         * Returns the newest served API version. Empty if the member lacks the CRD; it then gets no
         * ServiceImports.
         */
        private Optional<String> importVersion() {
            return IMPORT_VERSIONS.stream()
                    .filter(version -> apis.contains(version + "/ServiceImport"))
                    .findFirst();
        }

        private Optional<Document> serviceImport(ServiceRef service) {
            return Optional.ofNullable(liveObjects.get(service.key(ResourceType.SERVICE_IMPORTS)));
        }

        private Stream<ResourceKey> liveKeysIn(Namespace namespace) {
            return ResourceRanges.inNamespace(liveObjects.keySet(), namespace).stream();
        }

        /** Returns a Service once it has a cluster IP. */
        Optional<Document> allocatedService(ResourceKey key) {
            return Optional.ofNullable(liveObjects.get(key))
                    .filter(derived -> !DerivedService.clusterIps(derived).isEmpty());
        }
    }

    /**
     * The state from which imports are planned.
     *
     * @param members all members of the federation
     */
    public record Input(
            Importer importer,
            PersistentMap<ServiceRef, MergedExport> exported,
            Map<ClusterName, MemberCluster> members,
            Instant now) {
        private boolean isPlaced(ServiceRef service) {
            return exported.find(service)
                    .filter(export ->
                            export.exporters().stream().anyMatch(MemberService.Spec::placed))
                    .isPresent();
        }

        public List<ServiceRef> exportedIn(Namespace namespace) {
            return exported.keySet()
                    .range(
                            new ServiceRef(namespace, ""),
                            service -> service.namespace().equals(namespace));
        }
    }

    private record Plan(Map<ResourceKey, Document> objects, long routeBytes) {
        static final Plan NONE = new Plan(Map.of(), 0);

        long bytes() {
            return objects.values().stream().mapToLong(Document::treeBytes).sum();
        }
    }

    private static final class NamespaceImports {
        final Map<ServiceRef, Plan> plans = new HashMap<>();
        long bytes;
        long routeBytes;
        boolean exceedsLimit;
        boolean isFrozen;
    }

    /**
     * Returns all import objects that the member should have, with federation label and digest.
     *
     * @param changed the services whose input differs from that of the last call
     */
    public PersistentMap<ResourceKey, Document> plan(Input input, Set<ServiceRef> changed) {
        Multimaps.index(new TreeSet<>(changed), ServiceRef::namespace)
                .asMap()
                .forEach((namespace, services) -> update(input, namespace, services));
        if (ports != null) {
            Set<Namespace> waiting = new TreeSet<>();
            for (ServiceRef service : changed) {
                waiting.addAll(ports.release(service, objects, input.importer().liveObjects()));
            }
            waiting.forEach(namespace -> update(input, namespace, List.of()));
        }
        return objects;
    }

    private void update(Input input, Namespace namespace, Collection<ServiceRef> changed) {
        NamespaceImports imports =
                namespaces.computeIfAbsent(namespace, _ -> new NamespaceImports());
        if (imports.exceedsLimit
                || !planWithinBudget(input, imports, changed)
                || imports.exceedsLimit) {
            clear(imports, _ -> true);
            imports.exceedsLimit = false;
            // Any member can add exports, so those that were placed go first.
            Map<Boolean, List<ServiceRef>> byPlacement =
                    input.exportedIn(namespace).stream()
                            .collect(Collectors.partitioningBy(input::isPlaced));
            if (!planWithinBudget(input, imports, byPlacement.getOrDefault(true, List.of()))) {
                freeze(namespace, input.importer(), imports, _ -> true);
            } else if (!planWithinBudget(
                    input, imports, byPlacement.getOrDefault(false, List.of()))) {
                freeze(namespace, input.importer(), imports, service -> !input.isPlaced(service));
            } else {
                imports.isFrozen = false;
            }
        }
        if (imports.plans.isEmpty() && !imports.exceedsLimit) {
            namespaces.remove(namespace);
        }
    }

    /** Returns false as soon as the namespace exceeds its memory budget. */
    private boolean planWithinBudget(
            Input input, NamespaceImports imports, Collection<ServiceRef> services) {
        Importer importer = input.importer();
        for (ServiceRef name : services) {
            replace(imports, name, Plan.NONE);
            MergedExport service = input.exported().get(name);
            if (service == null
                    || name.namespace().isSystem()
                    || !importer.namespaces().contains(name.namespace())) {
                continue;
            }
            Optional<GatewayImport> gateway =
                    planGateway(service, importer, input.members(), imports.routeBytes);
            imports.exceedsLimit |= gateway.filter(GatewayImport::isIncomplete).isPresent();
            replace(
                    imports,
                    name,
                    new Plan(
                            objectsOf(service, gateway, importer, input.members(), input.now()),
                            gateway.map(GatewayImport::bytes).orElse(0L)));
            if (imports.bytes
                    > maxBytesPerNamespace / Math.max(MIN_BUDGET_DIVISOR, input.members().size())) {
                return false;
            }
        }
        return true;
    }

    private void replace(NamespaceImports imports, ServiceRef service, Plan plan) {
        Plan before = imports.plans.getOrDefault(service, Plan.NONE);
        before.objects().keySet().forEach(key -> objects = objects.without(key));
        plan.objects().forEach((key, object) -> objects = objects.with(key, object));
        imports.plans.compute(service, (_, _) -> plan.objects().isEmpty() ? null : plan);
        imports.bytes += plan.bytes() - before.bytes();
        imports.routeBytes += plan.routeBytes() - before.routeBytes();
    }

    private void clear(NamespaceImports imports, Predicate<ServiceRef> affected) {
        imports.plans.keySet().stream()
                .filter(affected)
                .toList()
                .forEach(service -> replace(imports, service, Plan.NONE));
    }

    private Optional<GatewayImport> planGateway(
            MergedExport service,
            Importer importer,
            Map<ClusterName, MemberCluster> members,
            long namespaceBytes) {
        if (!GatewayImport.appliesTo(service, importer.member())) {
            return Optional.empty();
        }
        if (ports == null) {
            ports = new RoutePorts(importer.liveObjects());
        }
        return Optional.of(new GatewayImport(service, importer, members, ports, namespaceBytes));
    }

    /**
     * Replaces some of a namespace's planned imports with the member's existing ones, so that they
     * are neither updated nor deleted.
     */
    private void freeze(
            Namespace namespace,
            Importer importer,
            NamespaceImports imports,
            Predicate<ServiceRef> affected) {
        Table<ServiceRef, ResourceKey, Document> existing = HashBasedTable.create();
        for (ResourceKey key :
                Stream.of(namespace, Namespace.SYSTEM).flatMap(importer::liveKeysIn).toList()) {
            Document live = Objects.requireNonNull(importer.liveObjects().get(key));
            ImportNames.importedBy(live)
                    .filter(service ->
                            service.namespace().equals(namespace) && affected.test(service))
                    .ifPresent(service -> existing.put(service, key, live));
        }
        clear(imports, affected);
        existing.rowMap().forEach((service, live) -> replace(imports, service, new Plan(live, 0)));
        if (!imports.isFrozen) {
            onFrozen.accept(namespace);
        }
        imports.isFrozen = true;
        imports.exceedsLimit = true;
    }

    private Map<ResourceKey, Document> objectsOf(
            MergedExport service,
            Optional<GatewayImport> gateway,
            Importer importer,
            Map<ClusterName, MemberCluster> members,
            Instant now) {
        Map<ResourceKey, Document> derived = new HashMap<>();
        var slices =
                new ImportedSlices(
                        service,
                        importer.member(),
                        members,
                        gateway.map(GatewayImport::proxiedPods).orElse(Map.of()));
        List<ObjectNode> built = slices.build();
        for (ObjectNode slice : built) {
            gateway.flatMap(routes -> routes.bypass(slice))
                    .ifPresent(copy -> put(derived, ResourceType.ENDPOINT_SLICES, copy));
            addOwner(slice, importer, service.service());
            put(derived, ResourceType.ENDPOINT_SLICES, slice);
        }
        if (gateway.isPresent()) {
            gateway.get()
                    .configMap()
                    .ifPresent(object -> put(derived, ResourceType.CONFIG_MAPS, object));
            gateway.get().services().forEach(object -> put(derived, ResourceType.SERVICES, object));
        } else if (!service.headless()) {
            MeshImport.objectsOf(service, built, importer, members)
                    .forEach((type, object) -> put(derived, type, object));
        }
        ServiceRef name = service.service();
        ResourceKey addressKey =
                gateway.isPresent()
                        ? ImportNames.routeKey(ResourceType.SERVICES, name.toString())
                        : new ResourceKey(
                                ResourceType.SERVICES,
                                name.namespace(),
                                ImportNames.serviceName(name.name()));
        List<ClusterName> peers = gateway.map(GatewayImport::peers).orElse(List.of());
        List<String> importIps =
                importer.allocatedService(addressKey)
                        .map(DerivedService::importIps)
                        .orElse(List.of());
        for (ObjectNode slice : slices.buildForPeers(peers, importIps)) {
            addOwner(slice, importer, name);
            put(derived, ResourceType.ENDPOINT_SLICES, slice);
        }
        var state =
                new ImportState(
                        service,
                        importer.serviceImport(service.service()),
                        importer.allocatedService(addressKey),
                        importer.member().name(),
                        slices.unroutable().stream()
                                .filter(member -> !peers.contains(member))
                                .toList(),
                        gateway.filter(GatewayImport::isIncomplete).isPresent());
        importer.importVersion()
                .flatMap(version -> state.serviceImport(version, now))
                .ifPresent(object -> put(derived, ResourceType.SERVICE_IMPORTS, object));
        return derived;
    }

    private static void addOwner(ObjectNode slice, Importer importer, ServiceRef service) {
        Optional<Document> owner = importer.serviceImport(service);
        Optional<String> version = importer.importVersion();
        if (owner.isPresent() && version.isPresent()) {
            slice.withArray("/metadata/ownerReferences")
                    .addObject()
                    .put("apiVersion", version.get())
                    .put("kind", "ServiceImport")
                    .put("name", service.name())
                    .put("uid", owner.get().uid());
        }
    }

    private void put(Map<ResourceKey, Document> derived, ResourceType type, ObjectNode object) {
        Document stamped = ManagedMetadata.stamp(Document.wrap(object), federation);
        derived.put(new ResourceKey(type, stamped.namespace(), stamped.name()), stamped);
    }
}
