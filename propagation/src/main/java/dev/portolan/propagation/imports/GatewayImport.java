package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;

import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans one exported service for a member's managed gateway: its {@link ServiceRoutes}, and the
 * Services that lead pods to them. A service with a virtual IP has one such Service. A headless one
 * has one for each pod in another pod network. No I/O.
 */
final class GatewayImport {
    /** The most pods of one member that a gateway calls directly. */
    private static final int MAX_ADDRESSES = 256;

    /** The limit on the routes of a service, which must fit a ConfigMap. */
    private static final long MAX_SERVICE_BYTES = 512 << 10;

    /** The limit on the routes of a namespace, which must leave the gateway room for others. */
    private static final long MAX_NAMESPACE_BYTES = 8 << 20;

    /** The memory of an entry in the gateway's map. Its JSON is smaller. */
    private static final int BYTES_PER_ENTRY = 256;

    /**
     * A port name that the gateway's pods lack, so that they become no endpoints of a port. That is
     * for UDP and SCTP, and for a route without targets, whose calls kube-proxy then refuses.
     */
    private static final String NO_PORT = "none";

    private final MergedExport service;
    private final ImportPlanner.Importer importer;
    private final Map<ClusterName, MemberCluster> members;
    private final RoutePorts ports;
    private final List<ServiceRoutes.Outbound> outbound = new ArrayList<>();
    private final List<ObjectNode> services = new ArrayList<>();
    private final Map<String, ServiceRoutes.Inbound> inbound = new TreeMap<>();
    private final List<ServiceRoutes.StickyPort> stickyPorts = new ArrayList<>();
    private final Map<ClusterName, List<ServiceEndpoint>> proxiedPods = new HashMap<>();

    private Optional<ObjectNode> configMap = Optional.empty();
    private long bytes;
    private boolean isIncomplete;

    /**
     * Plans the routes, and allocates their ports.
     *
     * @param namespaceBytes the sum of {@link #bytes} over the namespace's other services
     */
    GatewayImport(
            MergedExport service,
            ImportPlanner.Importer importer,
            Map<ClusterName, MemberCluster> members,
            RoutePorts ports,
            long namespaceBytes) {
        this.service = service;
        this.importer = importer;
        this.members = members;
        this.ports = ports;
        if (!service.headless()) {
            addVirtualIp();
        } else if (service.exporters().stream()
                        .flatMap(exporter -> exporter.endpoints().stream().map(exporter::portsOf))
                        .mapToLong(List::size)
                        .sum()
                <= RoutePorts.MAX_PER_NAMESPACE) {
            service.exporters().forEach(this::addPods);
        } else {
            isIncomplete = true;
        }
        addConfigMap(MAX_NAMESPACE_BYTES - namespaceBytes);
    }

    /**
     * Returns true if the member's gateway carries the service. That does not depend on its
     * exporters, so that its address stays.
     */
    static boolean appliesTo(MergedExport service, MemberCluster importer) {
        return importer.gatewayStatus().isPresent()
                && (service.headless()
                        || service.resolution().traffic().internalTrafficPolicy().equals("Cluster"))
                && service.resolution().ports().stream().anyMatch(GatewayImport::isTcp);
    }

    /** Returns true if routes are missing, because they exceed a limit. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    /** Returns the memory that the routes take in the gateway. */
    long bytes() {
        return bytes;
    }

    /**
     * Returns the pods of a headless service, with the addresses at which this member calls them.
     */
    Map<ClusterName, List<ServiceEndpoint>> proxiedPods() {
        return proxiedPods;
    }

    /** Returns the exporters that are called through their own gateways. */
    List<ClusterName> peers() {
        return service.exporters().stream()
                .filter(this::isPeer)
                .map(MemberService.Spec::cluster)
                .toList();
    }

    Optional<ObjectNode> configMap() {
        return configMap;
    }

    List<ObjectNode> services() {
        return services;
    }

    /**
     * Returns a copy of an import's slice that leads the virtual IP's UDP and SCTP ports past the
     * gateway, if there are any.
     */
    Optional<ObjectNode> bypass(ObjectNode slice) {
        if (otherPorts().isEmpty()) {
            return Optional.empty();
        }
        ObjectNode copy =
                ImportNames.asRouteObject(
                        slice.deepCopy(), name() + "/" + slice.at("/metadata/name").asText());
        copy.withObject("/metadata/labels")
                .put("endpointslice.kubernetes.io/managed-by", "portolan")
                .put(
                        "kubernetes.io/service-name",
                        ImportNames.routeKey(ResourceType.SERVICES, name()).name());
        copy.withArray("/ports").removeIf(port -> port.path("protocol").asText().equals("TCP"));
        return Optional.of(copy);
    }

    private void addVirtualIp() {
        Map<Integer, List<ServiceRoutes.Target>> byPort = new TreeMap<>();
        for (ServicePort port :
                Iterables.filter(service.resolution().ports(), GatewayImport::isTcp)) {
            List<ServiceRoutes.Target> targets = new ArrayList<>();
            for (MemberService.Spec exporter : service.exporters()) {
                ServicePort backing =
                        service.resolution().backingPort(port, exporter.ports()).orElse(null);
                if (backing == null || !exporter.admits(importer.member().name())) {
                    continue;
                }
                List<HostPort> addresses =
                        isPeer(exporter) ? List.of() : directAddresses(exporter, backing);
                if (isLocal(exporter)) {
                    for (HostPort address : addresses) {
                        addInbound(name(), address, exporter);
                        if (isSticky()) {
                            stickyPorts.add(new ServiceRoutes.StickyPort(address, backing.name()));
                        }
                    }
                }
                if (exporter.readyEndpoints() > 0 && (isPeer(exporter) || !addresses.isEmpty())) {
                    targets.add(
                            new ServiceRoutes.Target(
                                    exporter.cluster(),
                                    ImportRoutes.priorityOf(importer.member(), exporter, members),
                                    exporter.readyEndpoints(),
                                    addresses,
                                    exporter.allowedCallers().namespaces()));
                }
            }
            byPort.put(port.port(), targets);
        }
        addDestination(name(), byPort);
    }

    /**
     * The member's own pods are called by their Service, which follows them without the control
     * cluster.
     */
    private List<HostPort> directAddresses(MemberService.Spec exporter, ServicePort port) {
        Stream<HostPort> addresses =
                isLocal(exporter)
                        ? exporter.clusterIps().stream()
                                .limit(1)
                                .map(ip -> new HostPort(ip, port.port()))
                        : new ImportedSlices(service, importer.member(), members, Map.of())
                                .readyAddresses(exporter, port);
        return addresses
                .filter(address -> ImportRoutes.isEndpointAddress(address.host()))
                .limit(MAX_ADDRESSES)
                .toList();
    }

    private void addPods(MemberService.Spec exporter) {
        boolean isProxied =
                isPeer(exporter)
                        && !importer.member()
                                .sharesPodNetworkWith(
                                        Objects.requireNonNull(members.get(exporter.cluster())));
        List<ServiceEndpoint> proxied = new ArrayList<>();
        // A host name can have several endpoints, as in both IP families. A ready one stands for
        // all.
        Map<String, ServiceEndpoint> pods = new TreeMap<>();
        exporter.endpoints().stream()
                .filter(pod -> ImportRoutes.isEndpointAddress(pod.address()))
                .forEach(pod ->
                        pods.merge(
                                pod.hostname().orElse(pod.address()),
                                pod,
                                (first, second) -> first.ready() ? first : second));
        pods.forEach((label, pod) -> {
            String name = name() + "/" + exporter.cluster() + "/" + label;
            List<Integer> numbers =
                    exporter.portsOf(pod).stream()
                            .filter(GatewayImport::isTcp)
                            .map(ServicePort::port)
                            .toList();
            if (isLocal(exporter)) {
                numbers.forEach(
                        port -> addInbound(name, new HostPort(pod.address(), port), exporter));
            } else if (isProxied && !numbers.isEmpty()) {
                var target =
                        new ServiceRoutes.Target(
                                exporter.cluster(),
                                0,
                                1,
                                List.of(),
                                exporter.allowedCallers().namespaces());
                addDestination(name, Maps.toMap(numbers, _ -> List.of(target)));
                // DNS would name a pod without a host name after its address here.
                Optional<String> hostname =
                        pod.hostname()
                                .or(() -> Optional.of(ServiceEndpoint.labelOf(pod.address())));
                importer
                        .allocatedService(ImportNames.routeKey(ResourceType.SERVICES, name))
                        .stream()
                        .flatMap(allocated -> DerivedService.clusterIps(allocated).stream())
                        .forEach(ip ->
                                proxied.add(
                                        new ServiceEndpoint(
                                                ip,
                                                hostname,
                                                pod.ready(),
                                                "",
                                                pod.zone(),
                                                pod.ports())));
            }
        });
        if (isProxied) {
            proxiedPods.put(exporter.cluster(), proxied);
        }
    }

    /**
     * Adds a service or pod that the member's pods can call.
     *
     * @param destination {@code NAMESPACE/NAME[/MEMBER/POD]}
     */
    private void addDestination(
            String destination, Map<Integer, List<ServiceRoutes.Target>> targetsByPort) {
        boolean nearest =
                EndpointTopology.ZONE_AWARE.contains(
                        service.resolution().traffic().trafficDistribution());
        List<ObjectNode> entries = new ArrayList<>();
        targetsByPort.forEach((port, targets) -> {
            String id = idOf(destination, port);
            OptionalInt allocated =
                    ports.allocate(
                            service.service(),
                            id,
                            ImportNames.routeKey(ResourceType.SERVICES, destination));
            isIncomplete |= allocated.isEmpty();
            allocated.ifPresent(number -> {
                ObjectNode entry = Json.tree(new ServicePort(id, "TCP", port));
                if (targets.isEmpty()) {
                    entries.add(entry.put("targetPort", NO_PORT));
                } else {
                    outbound.add(
                            new ServiceRoutes.Outbound(id, number, nearest, isSticky(), targets));
                    entries.add(entry.put("targetPort", number));
                }
            });
        });
        otherPorts()
                .forEach(port ->
                        entries.add(
                                Json.tree(ImportNames.namedPort(service, port, port.port()))
                                        .put("targetPort", NO_PORT)));
        if (!entries.isEmpty()) {
            services.add(DerivedService.toGateway(service, destination, entries));
        }
    }

    /** Without its ConfigMap, a service keeps its addresses, and the gateway refuses its calls. */
    private void addConfigMap(long remainingBytes) {
        var routes =
                new ServiceRoutes(name(), outbound, List.copyOf(inbound.values()), stickyPorts);
        long needed = BYTES_PER_ENTRY * routes.countEntries();
        configMap =
                Optional.of(routes)
                        .filter(_ -> needed <= remainingBytes)
                        .map(fitting -> Json.tree(fitting).toString())
                        .filter(json -> json.length() <= MAX_SERVICE_BYTES)
                        .map(json ->
                                ImportNames.asRouteObject(Json.object("v1", "ConfigMap"), name())
                                        .set(
                                                "data",
                                                Json.tree(
                                                        Map.of(GatewayObjects.ROUTES_KEY, json))));
        bytes = configMap.isPresent() ? needed : 0;
        isIncomplete |= configMap.isEmpty();
    }

    private void addInbound(String destination, HostPort address, MemberService.Spec exporter) {
        String id = idOf(destination, address.port());
        inbound.put(
                id, new ServiceRoutes.Inbound(id, address, exporter.allowedCallers().members()));
    }

    private List<ServicePort> otherPorts() {
        return service.resolution().ports().stream()
                .filter(port -> !service.headless() && !isTcp(port) && port.hasValidNumber())
                .toList();
    }

    private boolean isSticky() {
        return service.resolution().sessionAffinitySeconds().isPresent();
    }

    private boolean isLocal(MemberService.Spec exporter) {
        return exporter.cluster().equals(importer.member().name());
    }

    private boolean isPeer(MemberService.Spec exporter) {
        MemberCluster member = members.get(exporter.cluster());
        return member != null
                && importer.member().hasGatewayRouteTo(member)
                && exporter.admits(importer.member().name());
    }

    private String name() {
        return service.service().toString();
    }

    private static String idOf(String destination, int port) {
        return ImportNames.routeId(destination + ":" + port);
    }

    static boolean isTcp(ServicePort port) {
        return port.protocol().equals("TCP") && port.hasValidNumber();
    }
}
