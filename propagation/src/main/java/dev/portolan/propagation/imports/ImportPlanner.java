package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ServiceRef;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the objects that a member needs for each exported service: a ServiceImport, its
 * EndpointSlices and, unless it is headless, a {@link DerivedService}. With a managed gateway, a
 * {@link GatewayImport} provides the Services. No I/O; for one thread.
 */
public final class ImportPlanner {
    /** The types of the objects that make up an import. */
    public static final Set<ResourceType> TYPES =
            Set.of(
                    ResourceType.SERVICE_IMPORTS,
                    ResourceType.SERVICES,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.ENDPOINT_SLICES);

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
    private final Set<Namespace> frozenNamespaces = new HashSet<>();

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
            apis = Set.copyOf(apis);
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
     * Returns the import objects that the member should have, with federation label and digest.
     *
     * @param mergedExports all exported services of one or more namespaces
     * @param members all members of the federation
     */
    public Map<ResourceKey, Document> plan(
            Importer importer,
            List<MergedExport> mergedExports,
            Map<ClusterName, MemberCluster> members,
            Instant now) {
        Map<ResourceKey, Document> derived = new HashMap<>();
        long maxBytes = maxBytesPerNamespace / Math.max(MIN_BUDGET_DIVISOR, members.size());
        Map<Namespace, Long> bytes = new HashMap<>();
        Set<Namespace> oversized = new HashSet<>();
        Map<Namespace, Long> routeBytes = new HashMap<>();
        for (MergedExport service : mergedExports) {
            Namespace namespace = service.service().namespace();
            if (namespace.isSystem()
                    || !importer.namespaces().contains(namespace)
                    || oversized.contains(namespace)) {
                continue;
            }
            Optional<GatewayImport> gateway =
                    planGateway(service, importer, members, routeBytes.getOrDefault(namespace, 0L));
            gateway.ifPresent(routes -> routeBytes.merge(namespace, routes.bytes(), Long::sum));
            Map<ResourceKey, Document> objects =
                    objectsOf(service, gateway, importer, members, now);
            derived.putAll(objects);
            long addedBytes = objects.values().stream().mapToLong(Document::treeBytes).sum();
            if (bytes.merge(namespace, addedBytes, Long::sum) > maxBytes) {
                oversized.add(namespace);
                freeze(namespace, importer, derived);
            }
        }
        mergedExports.forEach(service -> frozenNamespaces.remove(service.service().namespace()));
        frozenNamespaces.addAll(oversized);
        return derived;
    }

    /**
     * Frees the gateway's ports that a namespace no longer needs, and returns the namespaces that
     * have waited for one.
     */
    public Set<Namespace> releasePorts(
            Importer importer, Namespace namespace, Map<ResourceKey, Document> planned) {
        return ports == null ? Set.of() : ports.release(namespace, planned, importer.liveObjects());
    }

    private Optional<GatewayImport> planGateway(
            MergedExport service,
            Importer importer,
            Map<ClusterName, MemberCluster> members,
            long namespaceBytes) {
        if (!GatewayImport.appliesTo(service, importer)) {
            return Optional.empty();
        }
        if (ports == null) {
            ports = new RoutePorts(importer.liveObjects());
        }
        return Optional.of(new GatewayImport(service, importer, members, ports, namespaceBytes));
    }

    /**
     * Replaces a namespace's planned imports with the member's existing ones, so that they are
     * neither updated nor deleted.
     */
    private void freeze(
            Namespace namespace, Importer importer, Map<ResourceKey, Document> derived) {
        Predicate<Document> belongs =
                object ->
                        ImportNames.importedBy(object)
                                .filter(service -> service.namespace().equals(namespace))
                                .isPresent();
        derived.values().removeIf(belongs);
        for (ResourceKey key :
                Stream.of(namespace, Namespace.SYSTEM).flatMap(importer::liveKeysIn).toList()) {
            Optional.ofNullable(importer.liveObjects().get(key))
                    .filter(belongs)
                    .ifPresent(live -> derived.put(key, live));
        }
        if (!frozenNamespaces.contains(namespace)) {
            onFrozen.accept(namespace);
        }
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
        for (ObjectNode slice : slices.build()) {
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
            put(derived, ResourceType.SERVICES, DerivedService.build(service));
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
