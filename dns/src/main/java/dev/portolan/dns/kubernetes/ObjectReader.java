package dev.portolan.dns.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Reach;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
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
 * Extracts the fields that DNS needs from Services, ServiceImports, EndpointSlices, Pods and Namespaces.
 */
public final class ObjectReader {
    public static final ResourceType SERVICE_IMPORTS =
            new ResourceType(ResourceType.MCS_GROUP, "serviceimports");

    /**
 * The label that names the service of an imported EndpointSlice.
 */
    public static final String IMPORTED_NAME = "multicluster.kubernetes.io/service-name";

    private static final String SERVICE_NAME = "kubernetes.io/service-name";
    private static final String SOURCE_CLUSTER = "multicluster.kubernetes.io/source-cluster";

    /**
 * The phases in which a pod's IP may already have been assigned to another pod.
 */
    private static final Set<String> OVER = Set.of("Succeeded", "Failed", "Unknown");

    private static final Map<ResourceType, Reader> READERS =
            Map.of(
                    ResourceType.SERVICES,
                    (key, object) -> Optional.of(service(key, object)),
                    SERVICE_IMPORTS,
                    (key, object) -> Optional.of(serviceImport(key, object)),
                    ResourceType.ENDPOINT_SLICES,
                    (key, object) -> Optional.of(slice(key, object)),
                    ResourceType.PODS,
                    ObjectReader::pod,
                    ResourceType.NAMESPACES,
                    (key, _) -> Optional.of(new ClusterObject.Namespace(key)));

    private ObjectReader() {}

    @FunctionalInterface
    private interface Reader {
        Optional<ClusterObject> read(ResourceKey key, Document object);
    }

    /**
 * Parses an object. Returns empty if it does not affect DNS, such as a pod without an IP.
 */
    public static Optional<ClusterObject> read(ResourceType type, Document object) {
        Reader reader = READERS.get(type);
        return reader == null ? Optional.empty() : reader.read(key(type, object), object);
    }

    static ResourceKey key(ResourceType type, Document object) {
        return new ResourceKey(type, object.namespace(), object.name());
    }

    private static Service service(ResourceKey key, Document document) {
        List<String> virtual = texts(document.at("spec", "clusterIPs"));
        if (virtual.isEmpty()) {
            virtual = List.of(document.text("spec", "clusterIP"));
        }
        Reach reach = Reach.CLUSTER_IP;
        if (document.text("spec", "type").equals("ExternalName")) {
            reach = Reach.EXTERNAL_NAME;
        } else if (virtual.getFirst().equals("None")) {
            reach = Reach.HEADLESS;
        }
        List<String> outside = new ArrayList<>(texts(document.at("spec", "externalIPs")));
        for (JsonNode ingress : document.at("status", "loadBalancer", "ingress")) {
            String address = text(ingress, "ip");
            outside.add(address.isEmpty() ? text(ingress, "hostname") : address);
        }
        return new Service(
                key,
                reach,
                addresses(virtual),
                ports(document.at("spec", "ports")),
                document.text("spec", "externalName"),
                outside.stream().filter(address -> !address.isEmpty()).distinct().toList());
    }

    private static Service serviceImport(ResourceKey key, Document document) {
        boolean headless = document.text("spec", "type").equals("Headless");
        return new Service(
                key,
                headless ? Reach.HEADLESS : Reach.CLUSTER_IP,
                headless ? List.of() : addresses(texts(document.at("spec", "ips"))),
                ports(document.at("spec", "ports")),
                "",
                List.of());
    }

    private static EndpointSlice slice(ResourceKey key, Document document) {
        Map<String, String> labels = document.labels();
        List<Endpoint> endpoints = new ArrayList<>();
        for (JsonNode endpoint : document.at("endpoints")) {
            if (endpoint.path("conditions").path("ready").asBoolean(true)) {
                add(endpoint, endpoints);
            }
        }
        return new EndpointSlice(
                key,
                name(key.namespace(), labels.get(SERVICE_NAME)),
                name(key.namespace(), labels.get(IMPORTED_NAME)),
                labels.getOrDefault(SOURCE_CLUSTER, ""),
                endpoints,
                ports(document.at("ports")));
    }

    private static void add(JsonNode endpoint, List<Endpoint> to) {
        JsonNode target = endpoint.path("targetRef");
        String pod = target.path("kind").asText("Pod").equals("Pod") ? text(target, "name") : "";
        for (String text : texts(endpoint.path("addresses"))) {
            IpText.parse(text)
                    .ifPresent(address ->
                            to.add(
                                    new Endpoint(
                                            address,
                                            text,
                                            text(endpoint, "hostname"),
                                            pod,
                                            text(endpoint, "zone"))));
        }
    }

    private static Optional<ClusterObject> pod(ResourceKey key, Document document) {
        String phase = document.text("status", "phase");
        if (OVER.contains(phase)) {
            return Optional.empty();
        }
        return IpText.parse(document.text("status", "podIP"))
                .map(address -> new ClusterObject.Pod(key, address, document.labels()));
    }

    private static Optional<ServiceName> name(Namespace namespace, @Nullable String service) {
        return Optional.ofNullable(service).map(name -> new ServiceName(namespace, name));
    }

    private static List<ServicePort> ports(JsonNode array) {
        List<ServicePort> ports = new ArrayList<>();
        for (JsonNode port : array) {
            ports.add(
                    new ServicePort(
                            text(port, "name"),
                            port.path("protocol").asText("TCP"),
                            port.path("port").asInt(ClusterObject.NO_PORT.port())));
        }
        return ports;
    }

    private static List<InetAddress> addresses(List<String> texts) {
        return texts.stream().flatMap(text -> IpText.parse(text).stream()).toList();
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }

    /**
 * Returns the field's text, or an empty string if the field is missing or null.
 */
    private static String text(JsonNode node, String field) {
        return node.path(field).asText("");
    }
}
