package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.ServiceMesh;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Publishes an import with a virtual IP for its member's {@link ServiceMesh}. The objects follow
 * from the import's EndpointSlices, so they have the same health, drains and allowed members. Pure.
 */
public final class MeshImport {
    static final ResourceType SERVICE_ENTRIES =
            new ResourceType("networking.istio.io", "serviceentries");
    static final ResourceType DESTINATION_RULES =
            new ResourceType("networking.istio.io", "destinationrules");
    static final ResourceType LINKERD_ROUTES = new ResourceType("policy.linkerd.io", "httproutes");

    private static final String ISTIO_VERSION = "networking.istio.io/v1beta1";
    private static final String LINKERD_VERSION = "policy.linkerd.io/v1beta3";
    private static final Set<String> ISTIO_PROTOCOLS =
            Set.of("HTTP", "HTTP2", "HTTPS", "GRPC", "TLS");

    // The limits of the CRDs.
    private static final int MAX_ISTIO_ENDPOINTS = 4_096;
    private static final int MAX_LINKERD_BACKENDS = 16;

    private final MergedExport service;
    private final ListMultimap<String, ObjectNode> slicesBySource;
    private final List<ServicePort> ports;
    private final ListMultimap<ResourceType, ObjectNode> objects = ArrayListMultimap.create();

    private MeshImport(MergedExport service, List<ObjectNode> slices) {
        this.service = service;
        slicesBySource =
                Multimaps.index(
                        slices,
                        slice ->
                                slice.at("/metadata/labels")
                                        .path(ImportNames.SOURCE_CLUSTER)
                                        .asText());
        ports = service.resolution().ports().stream().filter(GatewayImport::isTcp).toList();
    }

    /** Returns a mesh's main kind, as {@code group/version/Kind}. */
    public static String apiOf(ServiceMesh mesh) {
        return switch (mesh) {
            case Istio -> ISTIO_VERSION + "/ServiceEntry";
            case Linkerd -> LINKERD_VERSION + "/HTTPRoute";
        };
    }

    /** Returns the types of a member's mesh. */
    public static Set<ResourceType> typesOf(MemberCluster member) {
        return member.spec()
                .serviceMesh()
                .map(mesh ->
                        switch (mesh) {
                            case Istio -> Set.of(SERVICE_ENTRIES, DESTINATION_RULES);
                            case Linkerd -> Set.of(LINKERD_ROUTES);
                        })
                .orElse(Set.of());
    }

    /**
     * Returns the import's derived Service, and the objects for the member's mesh, if it has one.
     */
    static ListMultimap<ResourceType, ObjectNode> objectsOf(
            MergedExport service,
            List<ObjectNode> slices,
            ImportPlanner.Importer importer,
            Map<ClusterName, MemberCluster> members) {
        var mesh = new MeshImport(service, slices);
        ObjectNode derived = DerivedService.build(service);
        mesh.objects.put(ResourceType.SERVICES, derived);
        importer.member()
                .spec()
                .serviceMesh()
                .filter(_ ->
                        !mesh.ports.isEmpty()
                                && service.resolution()
                                        .traffic()
                                        .internalTrafficPolicy()
                                        .equals("Cluster"))
                .ifPresent(kind -> {
                    switch (kind) {
                        case Istio -> mesh.addIstio(derived, importer, members);
                        case Linkerd -> mesh.addLinkerd();
                    }
                });
        return mesh.objects;
    }

    private void addIstio(
            ObjectNode derived,
            ImportPlanner.Importer importer,
            Map<ClusterName, MemberCluster> members) {
        var name = new ServiceRef(service.service().namespace(), derivedName());
        List<String> ips =
                importer.allocatedService(name.key(ResourceType.SERVICES))
                        .map(DerivedService::importIps)
                        .orElse(List.of());
        if (ips.isEmpty()) {
            return; // An entry without addresses would capture its TCP ports at every address.
        }
        if (slicesBySource.values().stream()
                .anyMatch(slice ->
                        readyEndpoints(slice).findAny().isPresent()
                                && ports.stream()
                                        .anyMatch(port -> targetPort(slice, port).isEmpty()))) {
            return; // Istio would call every endpoint on every port.
        }
        if (importer.liveObjects().containsKey(name.key(SERVICE_ENTRIES))) {
            // Hides the Service from Istio, which would otherwise prefer it at the same address.
            derived.withObject("/metadata/annotations").put("networking.istio.io/exportTo", "~");
        }
        String host = new CallTarget(service.service(), Optional.empty()).host();
        ObjectNode entry =
                addSpec(SERVICE_ENTRIES, ISTIO_VERSION, "ServiceEntry", name.name())
                        .put("location", "MESH_INTERNAL")
                        .put("resolution", "STATIC");
        entry.putArray("hosts").add(host);
        entry.set("addresses", Json.array(ips));
        ports.forEach(port ->
                entry.withArray("/ports")
                        .addObject()
                        .put("name", istioName(port))
                        .put("number", port.port())
                        .put("protocol", istioProtocol(port)));
        for (MemberService.Spec exporter : service.exporters()) {
            String region =
                    Optional.ofNullable(members.get(exporter.cluster()))
                            .map(member -> member.spec().region())
                            .filter(known -> !known.isEmpty())
                            .orElse(exporter.cluster().value());
            istioEndpoints(exporter, region)
                    .forEach(endpoint -> entry.withArray("/endpoints").add(endpoint));
        }
        ObjectNode policy =
                addSpec(DESTINATION_RULES, ISTIO_VERSION, "DestinationRule", name.name())
                        .put("host", host)
                        .putObject("trafficPolicy");
        policy.withObject("/loadBalancer/localityLbSetting").put("enabled", true);
        // Istio prefers near localities only if it can also detect their failure.
        policy.putObject("outlierDetection")
                .put("consecutive5xxErrors", 5)
                .put("maxEjectionPercent", 100);
        service.resolution()
                .sessionAffinitySeconds()
                .ifPresent(_ ->
                        policy.withObject("/loadBalancer/consistentHash").put("useSourceIp", true));
    }

    private List<ObjectNode> istioEndpoints(MemberService.Spec exporter, String region) {
        List<ObjectNode> endpoints = new ArrayList<>();
        for (ObjectNode slice : slicesBySource.get(exporter.cluster().value())) {
            ObjectNode targets = slice.objectNode();
            ports.forEach(port ->
                    targetPort(slice, port)
                            .ifPresent(number -> targets.put(istioName(port), number)));
            readyEndpoints(slice)
                    .limit(MAX_ISTIO_ENDPOINTS / service.exporters().size() - endpoints.size())
                    .forEach(endpoint ->
                            endpoints.add(
                                    slice.objectNode()
                                            .put("address", endpoint.at("/addresses/0").asText())
                                            .put(
                                                    "locality",
                                                    region
                                                            + "/"
                                                            + endpoint.path("zone")
                                                                    .asText("unknown")
                                                            + "/"
                                                            + exporter.cluster())
                                            .set("ports", targets)));
        }
        // A load balancer stands for all pods behind it.
        endpoints.forEach(endpoint ->
                endpoint.put("weight", Math.max(1, exporter.readyEndpoints() / endpoints.size())));
        return endpoints;
    }

    private static String istioName(ServicePort port) {
        return "p" + port.port();
    }

    /** Follows Istio's protocol selection: {@code appProtocol}, or else the name's prefix. */
    private static String istioProtocol(ServicePort port) {
        String declared =
                (port.appProtocol().isEmpty() ? port.name() : port.appProtocol())
                        .replace("kubernetes.io/h2c", "http2")
                        .split("-", -1)[0]
                        .toUpperCase(Locale.ROOT);
        return ISTIO_PROTOCOLS.contains(declared) ? declared : "TCP";
    }

    private void addLinkerd() {
        slicesBySource
                .asMap()
                .forEach((source, slices) -> {
                    objects.put(
                            ResourceType.SERVICES,
                            ImportNames.asBackend(
                                    DerivedService.build(service), service.service(), source));
                    for (ObjectNode slice : slices) {
                        ObjectNode copy =
                                ImportNames.asBackend(
                                        slice.deepCopy(),
                                        service.service(),
                                        slice.at("/metadata/name").asText());
                        copy.withObject("/metadata/labels")
                                .put("endpointslice.kubernetes.io/managed-by", "portolan")
                                .put(
                                        "kubernetes.io/service-name",
                                        ImportNames.backendName(service.service(), source));
                        objects.put(ResourceType.ENDPOINT_SLICES, copy);
                    }
                });
        for (ServicePort port : ports) {
            List<ObjectNode> backends =
                    service.exporters().stream()
                            .filter(exporter -> serves(exporter, port))
                            .sorted(
                                    Comparator.comparingInt(MemberService.Spec::readyEndpoints)
                                            .reversed())
                            .limit(MAX_LINKERD_BACKENDS)
                            .map(exporter ->
                                    reference(
                                                    ImportNames.backendName(
                                                            service.service(),
                                                            exporter.cluster().value()),
                                                    port)
                                            .put("weight", exporter.readyEndpoints()))
                            .toList();
            if (!backends.isEmpty()) {
                ObjectNode route =
                        addSpec(
                                LINKERD_ROUTES,
                                LINKERD_VERSION,
                                "HTTPRoute",
                                derivedName() + "." + port.port());
                route.putArray("parentRefs").add(reference(derivedName(), port));
                route.putArray("rules").addObject().putArray("backendRefs").addAll(backends);
            }
        }
    }

    private boolean serves(MemberService.Spec exporter, ServicePort port) {
        return slicesBySource.get(exporter.cluster().value()).stream()
                .anyMatch(slice ->
                        targetPort(slice, port).isPresent()
                                && readyEndpoints(slice).findAny().isPresent());
    }

    private static ObjectNode reference(String serviceName, ServicePort port) {
        return Json.mapper()
                .createObjectNode()
                .put("group", "core")
                .put("kind", "Service")
                .put("name", serviceName)
                .put("port", port.port());
    }

    private Optional<Integer> targetPort(ObjectNode slice, ServicePort port) {
        String name = ImportNames.namedPort(service, port, port.port()).name();
        return slice.path("ports")
                .valueStream()
                .filter(entry -> entry.path("name").asText().equals(name))
                .map(entry -> entry.path("port").asInt())
                .findFirst();
    }

    private static Stream<JsonNode> readyEndpoints(ObjectNode slice) {
        return slice.path("endpoints")
                .valueStream()
                .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean());
    }

    private ObjectNode addSpec(ResourceType type, String apiVersion, String kind, String name) {
        ObjectNode object = ImportNames.newObject(apiVersion, kind, service.service(), name);
        objects.put(type, object);
        return object.putObject("spec");
    }

    private String derivedName() {
        return ImportNames.serviceName(service.service().name());
    }
}
