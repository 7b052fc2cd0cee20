package dev.portolan.dns.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A builder of Kubernetes objects for DNS tests. Objects are written inline or converted from
 * CoreDNS's test fixtures.
 */
public final class ClusterDnsFixture {
    private static final JsonMapper LENIENT_JSON =
            JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
                    .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
                    .build();
    private static final Map<String, ResourceType> TYPES =
            Map.of(
                    "Service", ResourceType.SERVICES,
                    "ServiceImport", IndexedObjectParser.SERVICE_IMPORTS,
                    "EndpointSlice", ResourceType.ENDPOINT_SLICES,
                    "Pod", ResourceType.PODS,
                    "Namespace", ResourceType.NAMESPACES);
    private static final Map<String, String> API_VERSIONS =
            Map.of(
                    "EndpointSlice", "discovery.k8s.io/v1",
                    "ServiceImport", "multicluster.x-k8s.io/v1alpha1");

    private final List<Document> objects = new ArrayList<>();

    /** Loads a conformance fixture and adds the given namespaces. */
    public static ClusterDnsFixture of(String fixture, List<String> namespaces) {
        JsonNode data = ConformanceData.dnsFixture(fixture);
        var cluster = new ClusterDnsFixture();
        namespaces.forEach(cluster::namespace);
        data.path("manifests")
                .forEach(manifest -> cluster.objects.add(Document.copyOf((ObjectNode) manifest)));
        for (String field : List.of("services", "ServiceList")) {
            forEachWithField(data.path(field), "Name", cluster::addService);
        }
        for (String field : List.of("service_imports", "ServiceImportList")) {
            forEachWithField(data.path(field), "Name", cluster::addServiceImport);
        }
        for (String field : List.of("endpoints", "EndpointsList", "endpoints_by_ip")) {
            forEachWithField(data.path(field), "Index", slice -> cluster.addSlice(slice, ""));
        }
        for (String field : List.of("multicluster_endpoints", "McEpIndex")) {
            forEachWithField(
                    data.path(field),
                    "ClusterId",
                    slice ->
                            cluster.addSlice(
                                    slice.path("Endpoints"), slice.path("ClusterId").asText()));
        }
        forEachWithField(data.path("pods"), "ip", cluster::addPod);
        return cluster;
    }

    /** Searches nested lists and maps, and visits every JSON object that has {@code field}. */
    private static void forEachWithField(JsonNode node, String field, Consumer<JsonNode> action) {
        if (node.isObject() && node.has(field)) {
            action.accept(node);
        } else if (node.isContainerNode()) {
            node.forEach(child -> forEachWithField(child, field, action));
        }
    }

    /** Sends every object to the listener as a watch event. */
    public void publishTo(KubernetesSource.Listener listener) {
        objects.forEach(object -> listener.onUpsert(type(object), object));
    }

    /**
     * Returns a source that delivers all objects, syncs immediately, and sends no later changes.
     */
    public KubernetesSource source() {
        return (request, listener) -> {
            publishTo(listener);
            listener.onSynced();
            return () -> {};
        };
    }

    ClusterIndex index() {
        ClusterIndex index = ClusterIndex.EMPTY.withSerial(3);
        for (Document object : objects) {
            index = index.with(IndexedObjectParser.parse(type(object), object).orElseThrow());
        }
        return index;
    }

    /** Returns the object's key, for a fixture with a single object. */
    ResourceKey key() {
        return IndexedObjectParser.key(type(objects.getFirst()), objects.getFirst());
    }

    private static ResourceType type(Document object) {
        return TYPES.get(object.kind());
    }

    public ClusterDnsFixture namespace(String name) {
        return add("Namespace", "", name, _ -> {});
    }

    /**
     * Adds an object.
     *
     * @param path {@code NAMESPACE/NAME}
     * @param content the object without metadata, as lenient JSON; a top-level {@code labels} field
     *     becomes {@code metadata.labels}
     */
    public ClusterDnsFixture object(String kind, String path, String content) {
        String[] parts = path.split("/");
        return add(
                kind,
                parts[0],
                parts[1],
                object -> {
                    try {
                        ObjectNode fields = (ObjectNode) LENIENT_JSON.readTree(content);
                        ObjectNode metadata = (ObjectNode) object.path("metadata");
                        metadata.set("labels", fields.remove("labels"));
                        object.setAll(fields);
                    } catch (JsonProcessingException e) {
                        throw new IllegalArgumentException(content, e);
                    }
                });
    }

    private void addService(JsonNode service) {
        add(
                "Service",
                service.path("Namespace").asText(),
                service.path("Name").asText(),
                object -> {
                    ObjectNode spec = object.putObject("spec");
                    spec.put(
                            "type",
                            service.path("Type").asText("ClusterIP").replaceAll(".*Type", ""));
                    spec.put("externalName", service.path("ExternalName").asText());
                    ArrayNode ips = spec.putArray("clusterIPs");
                    service.path("ClusterIPs")
                            .forEach(ip ->
                                    ips.add(ip.asText().replace("api.ClusterIPNone", "None")));
                    copyPorts(service.path("Ports"), spec.putArray("ports"));
                    ArrayNode ingress =
                            object.putObject("status")
                                    .putObject("loadBalancer")
                                    .putArray("ingress");
                    for (JsonNode address : service.path("ExternalIPs")) {
                        boolean isHostName = ClusterIpParser.parse(address.asText()).isEmpty();
                        ingress.addObject().put(isHostName ? "hostname" : "ip", address.asText());
                    }
                });
    }

    private void addServiceImport(JsonNode service) {
        String name = service.path("Name").asText();
        String namespace = service.path("Namespace").asText();
        String importName = name.isEmpty() ? "svc1" : name; // one fixture omits the name
        add(
                "ServiceImport",
                namespace,
                importName,
                object -> {
                    ObjectNode spec = object.putObject("spec");
                    spec.put("type", service.path("Type").asText().replace("mcs.", ""));
                    ArrayNode ips = spec.putArray("ips");
                    service.path("ClusterIPs").forEach(ip -> ips.add(ip.asText()));
                    copyPorts(service.path("Ports"), spec.putArray("ports"));
                });
    }

    /**
     * Adds an EndpointSlice.
     *
     * @param cluster the source cluster of an imported slice, otherwise empty
     */
    private void addSlice(JsonNode slice, String cluster) {
        String service = slice.path("Index").asText().replaceAll("\\..*", "");
        String namespace = slice.path("Namespace").asText();
        String name = slice.path("Name").asText() + (cluster.isEmpty() ? "" : "-" + cluster);
        add(
                "EndpointSlice",
                namespace,
                name,
                object -> {
                    ObjectNode labels = ((ObjectNode) object.path("metadata")).putObject("labels");
                    if (cluster.isEmpty()) {
                        labels.put("kubernetes.io/service-name", service);
                    } else {
                        labels.put("multicluster.kubernetes.io/service-name", service);
                        labels.put("multicluster.kubernetes.io/source-cluster", cluster);
                    }
                    ArrayNode endpoints = object.putArray("endpoints");
                    ArrayNode ports = object.putArray("ports");
                    for (JsonNode subset : slice.path("Subsets")) {
                        copyPorts(subset.path("Ports"), ports);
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

    private void addPod(JsonNode pod) {
        add(
                "Pod",
                pod.path("namespace").asText(),
                pod.path("name").asText(),
                object ->
                        object.putObject("status")
                                .put("phase", "Running")
                                .put("podIP", pod.path("ip").asText()));
    }

    /** Copies ports, skipping the -1 that CoreDNS uses for a service without ports. */
    private static void copyPorts(JsonNode from, ArrayNode to) {
        for (JsonNode port : from) {
            if (port.path("Port").asInt() >= 0) {
                to.addObject()
                        .put("name", port.path("Name").asText())
                        .put("protocol", port.path("Protocol").asText().toUpperCase(Locale.ROOT))
                        .put("port", port.path("Port").asInt());
            }
        }
    }

    private ClusterDnsFixture add(
            String kind, String namespace, String name, Consumer<ObjectNode> content) {
        objects.add(
                Document.empty()
                        .edit(object -> {
                            object.put("apiVersion", API_VERSIONS.getOrDefault(kind, "v1"))
                                    .put("kind", kind);
                            object.putObject("metadata")
                                    .put("namespace", namespace)
                                    .put("name", name);
                            content.accept(object);
                        }));
        return this;
    }
}
