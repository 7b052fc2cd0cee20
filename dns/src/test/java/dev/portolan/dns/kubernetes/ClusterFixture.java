package dev.portolan.dns.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A builder of Kubernetes objects for DNS tests. Objects are written inline or converted from CoreDNS's test fixtures.
 */
public final class ClusterFixture {
    private static final JsonMapper TERSE =
            JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
                    .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
                    .build();
    private static final Map<String, ResourceType> TYPES =
            Map.of(
                    "Service", ResourceType.SERVICES,
                    "ServiceImport", ObjectReader.SERVICE_IMPORTS,
                    "EndpointSlice", ResourceType.ENDPOINT_SLICES,
                    "Pod", ResourceType.PODS,
                    "Namespace", ResourceType.NAMESPACES);
    private static final Map<String, String> VERSIONS =
            Map.of(
                    "EndpointSlice", "discovery.k8s.io/v1",
                    "ServiceImport", "multicluster.x-k8s.io/v1alpha1");

    private final List<Document> objects = new ArrayList<>();

    /**
 * Loads a fixture from {@code dns-fixtures.json} and adds the given namespaces.
 */
    public static ClusterFixture of(String fixture, List<String> namespaces) {
        JsonNode data = Cases.read("dns-fixtures.json").path("fixtures").path(fixture).path("data");
        var cluster = new ClusterFixture();
        namespaces.forEach(cluster::namespace);
        for (String field : List.of("services", "ServiceList")) {
            each(data.path(field), "Name", cluster::service);
        }
        for (String field : List.of("service_imports", "ServiceImportList")) {
            each(data.path(field), "Name", cluster::serviceImport);
        }
        for (String field : List.of("endpoints", "EndpointsList", "endpoints_by_ip")) {
            each(data.path(field), "Index", slice -> cluster.slice(slice, ""));
        }
        for (String field : List.of("multicluster_endpoints", "McEpIndex")) {
            each(
                    data.path(field),
                    "ClusterId",
                    slice ->
                            cluster.slice(
                                    slice.path("Endpoints"), slice.path("ClusterId").asText()));
        }
        each(data.path("pods"), "ip", cluster::pod);
        return cluster;
    }

    /**
 * Searches nested lists and maps, and visits every JSON object that has {@code field}.
 */
    private static void each(JsonNode node, String field, Consumer<JsonNode> use) {
        if (node.isObject() && node.has(field)) {
            use.accept(node);
        } else if (node.isContainerNode()) {
            node.forEach(child -> each(child, field, use));
        }
    }

    /**
 * Sends every object to the listener as a watch event.
 */
    public void tell(KubernetesSource.Listener listener) {
        objects.forEach(object -> listener.present(type(object), object));
    }

    /**
 * Returns a source that delivers all objects, syncs immediately, and sends no later changes.
 */
    public KubernetesSource source() {
        return (wanted, listener) -> {
            tell(listener);
            listener.synced();
            return () -> {};
        };
    }

    ClusterIndex index() {
        ClusterIndex index = ClusterIndex.EMPTY.withSerial(3);
        for (Document object : objects) {
            index = index.with(ObjectReader.read(type(object), object).orElseThrow());
        }
        return index;
    }

    /**
 * Returns the object's key, for a fixture with a single object.
 */
    ResourceKey key() {
        return ObjectReader.key(type(objects.getFirst()), objects.getFirst());
    }

    private static ResourceType type(Document object) {
        return TYPES.get(object.kind());
    }

    public ClusterFixture namespace(String name) {
        return add("Namespace", "", name, _ -> {});
    }

    /**
 * Adds an object.
 * @param path {@code NAMESPACE/NAME}
 * @param content the object without metadata, as lenient JSON; a top-level {@code labels} field becomes {@code metadata.labels}
 */
    public ClusterFixture object(String kind, String path, String content) {
        String[] parts = path.split("/");
        return add(
                kind,
                parts[0],
                parts[1],
                object -> {
                    try {
                        ObjectNode more = (ObjectNode) TERSE.readTree(content);
                        ObjectNode metadata = (ObjectNode) object.path("metadata");
                        metadata.set("labels", more.remove("labels"));
                        object.setAll(more);
                    } catch (JsonProcessingException e) {
                        throw new IllegalArgumentException(content, e);
                    }
                });
    }

    private void service(JsonNode service) {
        add(
                "Service",
                service.path("Namespace").asText(),
                service.path("Name").asText(),
                s -> {
                    ObjectNode spec = s.putObject("spec");
                    spec.put(
                            "type",
                            service.path("Type").asText("ClusterIP").replaceAll(".*Type", ""));
                    spec.put("externalName", service.path("ExternalName").asText());
                    ArrayNode ips = spec.putArray("clusterIPs");
                    service.path("ClusterIPs")
                            .forEach(ip ->
                                    ips.add(ip.asText().replace("api.ClusterIPNone", "None")));
                    ports(service.path("Ports"), spec.putArray("ports"));
                    ArrayNode ingress =
                            s.putObject("status").putObject("loadBalancer").putArray("ingress");
                    for (JsonNode address : service.path("ExternalIPs")) {
                        boolean isName = IpText.parse(address.asText()).isEmpty();
                        ingress.addObject().put(isName ? "hostname" : "ip", address.asText());
                    }
                });
    }

    private void serviceImport(JsonNode service) {
        String name = service.path("Name").asText();
        String namespace = service.path("Namespace").asText();
        String known = name.isEmpty() ? "svc1" : name; // one fixture omits the name
        add(
                "ServiceImport",
                namespace,
                known,
                s -> {
                    ObjectNode spec = s.putObject("spec");
                    spec.put("type", service.path("Type").asText().replace("mcs.", ""));
                    ArrayNode ips = spec.putArray("ips");
                    service.path("ClusterIPs").forEach(ip -> ips.add(ip.asText()));
                    ports(service.path("Ports"), spec.putArray("ports"));
                });
    }

    /**
 * Adds an EndpointSlice.
 * @param cluster the source cluster of an imported slice, otherwise empty
 */
    private void slice(JsonNode slice, String cluster) {
        String service = slice.path("Index").asText().replaceAll("\\..*", "");
        String namespace = slice.path("Namespace").asText();
        String name = slice.path("Name").asText() + (cluster.isEmpty() ? "" : "-" + cluster);
        add(
                "EndpointSlice",
                namespace,
                name,
                s -> {
                    ObjectNode labels = ((ObjectNode) s.path("metadata")).putObject("labels");
                    if (cluster.isEmpty()) {
                        labels.put("kubernetes.io/service-name", service);
                    } else {
                        labels.put("multicluster.kubernetes.io/service-name", service);
                        labels.put("multicluster.kubernetes.io/source-cluster", cluster);
                    }
                    ArrayNode endpoints = s.putArray("endpoints");
                    ArrayNode ports = s.putArray("ports");
                    for (JsonNode subset : slice.path("Subsets")) {
                        ports(subset.path("Ports"), ports);
                        for (JsonNode address : subset.path("Addresses")) {
                            ObjectNode endpoint = endpoints.addObject();
                            String ip = address.path("IP").asText();
                            endpoint.putArray("addresses").add(ip);
                            endpoint.put("hostname", address.path("Hostname").asText());
                            endpoint.put("zone", slice.path("Zones").path(ip).asText());
                        }
                    }
                });
    }

    private void pod(JsonNode pod) {
        add(
                "Pod",
                pod.path("namespace").asText(),
                pod.path("name").asText(),
                p ->
                        p.putObject("status")
                                .put("phase", "Running")
                                .put("podIP", pod.path("ip").asText()));
    }

    /**
 * Copies ports, skipping the -1 that CoreDNS uses for a service without ports.
 */
    private static void ports(JsonNode from, ArrayNode to) {
        for (JsonNode port : from) {
            if (port.path("Port").asInt() >= 0) {
                to.addObject()
                        .put("name", port.path("Name").asText())
                        .put("protocol", port.path("Protocol").asText().toUpperCase(Locale.ROOT))
                        .put("port", port.path("Port").asInt());
            }
        }
    }

    private ClusterFixture add(
            String kind, String namespace, String name, Consumer<ObjectNode> content) {
        objects.add(
                Document.empty()
                        .edit(object -> {
                            object.put("apiVersion", VERSIONS.getOrDefault(kind, "v1"))
                                    .put("kind", kind);
                            object.putObject("metadata")
                                    .put("namespace", namespace)
                                    .put("name", name);
                            content.accept(object);
                        }));
        return this;
    }
}
