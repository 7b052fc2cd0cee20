package dev.portolan.dns.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.ServicePort;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Extracts the fields that DNS needs from Services, ServiceImports, EndpointSlices, Pods and
 * Namespaces.
 */
public final class IndexedObjectParser {
    public static final ResourceType SERVICE_IMPORTS =
            new ResourceType(ResourceType.MCS_GROUP, "serviceimports");

    /** The label that names the service of an imported EndpointSlice. */
    public static final String IMPORTED_SERVICE_LABEL = "multicluster.kubernetes.io/service-name";

    private static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    private static final String SOURCE_CLUSTER_LABEL = "multicluster.kubernetes.io/source-cluster";

    /** The phases in which a pod's IP may already have been assigned to another pod. */
    private static final Set<String> INACTIVE_POD_PHASES = Set.of("Succeeded", "Failed", "Unknown");

    private static final Map<ResourceType, KindParser> PARSERS =
            Map.of(
                    ResourceType.SERVICES,
                    (key, object) -> Optional.of(parseService(key, object)),
                    SERVICE_IMPORTS,
                    (key, object) -> Optional.of(parseServiceImport(key, object)),
                    ResourceType.ENDPOINT_SLICES,
                    (key, object) -> Optional.of(parseSlice(key, object)),
                    ResourceType.PODS,
                    IndexedObjectParser::parsePod,
                    ResourceType.NAMESPACES,
                    (key, _) -> Optional.of(new IndexedObject.Namespace(key)));

    private IndexedObjectParser() {}

    @FunctionalInterface
    private interface KindParser {
        Optional<IndexedObject> parse(ResourceKey key, Document object);
    }

    /** Parses an object. Returns empty if it does not affect DNS, such as a pod without an IP. */
    public static Optional<IndexedObject> parse(ResourceType type, Document object) {
        KindParser parser = PARSERS.get(type);
        return parser == null ? Optional.empty() : parser.parse(key(type, object), object);
    }

    static ResourceKey key(ResourceType type, Document object) {
        return new ResourceKey(type, object.namespace(), object.name());
    }

    private static Service parseService(ResourceKey key, Document document) {
        List<String> clusterIps = ObjectFields.strings(document.at("spec", "clusterIPs"));
        if (clusterIps.isEmpty()) {
            clusterIps = List.of(document.text("spec", "clusterIP"));
        }
        ServiceKind kind = ServiceKind.CLUSTER_IP;
        if (document.text("spec", "type").equals("ExternalName")) {
            kind = ServiceKind.EXTERNAL_NAME;
        } else if (clusterIps.getFirst().equals("None")) {
            kind = ServiceKind.HEADLESS;
        }
        List<String> externalAddresses =
                new ArrayList<>(ObjectFields.strings(document.at("spec", "externalIPs")));
        for (JsonNode ingress : document.at("status", "loadBalancer", "ingress")) {
            String address = text(ingress, "ip");
            externalAddresses.add(address.isEmpty() ? text(ingress, "hostname") : address);
        }
        return new Service(
                key,
                kind,
                parseAddresses(clusterIps),
                parsePorts(document.at("spec", "ports")),
                document.text("spec", "externalName"),
                externalAddresses.stream()
                        .filter(address -> !address.isEmpty())
                        .distinct()
                        .toList());
    }

    private static Service parseServiceImport(ResourceKey key, Document document) {
        boolean headless = document.text("spec", "type").equals("Headless");
        return new Service(
                key,
                headless ? ServiceKind.HEADLESS : ServiceKind.CLUSTER_IP,
                headless
                        ? List.of()
                        : parseAddresses(ObjectFields.strings(document.at("spec", "ips"))),
                parsePorts(document.at("spec", "ports")),
                "",
                List.of());
    }

    private static EndpointSlice parseSlice(ResourceKey key, Document document) {
        Map<String, String> labels = document.labels();
        List<Endpoint> endpoints = new ArrayList<>();
        for (JsonNode endpoint : document.at("endpoints")) {
            if (endpoint.path("conditions").path("ready").asBoolean(true)) {
                addAddresses(endpoint, endpoints);
            }
        }
        return new EndpointSlice(
                key,
                serviceName(key.namespace(), labels.get(SERVICE_NAME_LABEL)),
                serviceName(key.namespace(), labels.get(IMPORTED_SERVICE_LABEL)),
                labels.getOrDefault(SOURCE_CLUSTER_LABEL, ""),
                endpoints,
                parsePorts(document.at("ports")));
    }

    private static void addAddresses(JsonNode endpoint, List<Endpoint> endpoints) {
        JsonNode target = endpoint.path("targetRef");
        String pod = target.path("kind").asText("Pod").equals("Pod") ? text(target, "name") : "";
        String hostname = text(endpoint, "hostname");
        String zone = text(endpoint, "zone");
        for (String text : ObjectFields.strings(endpoint.path("addresses"))) {
            ClusterIpParser.parse(text)
                    .ifPresent(address ->
                            endpoints.add(new Endpoint(address, text, hostname, pod, zone)));
        }
    }

    private static Optional<IndexedObject> parsePod(ResourceKey key, Document document) {
        String phase = document.text("status", "phase");
        if (INACTIVE_POD_PHASES.contains(phase)) {
            return Optional.empty();
        }
        return ClusterIpParser.parse(document.text("status", "podIP"))
                .map(address -> new IndexedObject.Pod(key, address, document.labels()));
    }

    private static Optional<ServiceName> serviceName(
            Namespace namespace, @Nullable String service) {
        return Optional.ofNullable(service).map(name -> new ServiceName(namespace, name));
    }

    private static List<ServicePort> parsePorts(JsonNode array) {
        List<ServicePort> ports = new ArrayList<>();
        for (JsonNode port : array) {
            ports.add(
                    new ServicePort(
                            text(port, "name"),
                            port.path("protocol").asText("TCP"),
                            port.path("port").asInt(IndexedObject.NO_PORT.port())));
        }
        return ports;
    }

    private static List<InetAddress> parseAddresses(List<String> strings) {
        return strings.stream().flatMap(text -> ClusterIpParser.parse(text).stream()).toList();
    }

    /** Returns the field's text, or an empty string if the field is missing or null. */
    private static String text(JsonNode node, String field) {
        return node.path(field).asText("");
    }
}
