package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The simulated EndpointSlice controller. For each Service with a selector, publishes the matching
 * pods that have an IP, with their ready, serving and terminating conditions. Leaves slices of
 * other managers unchanged.
 */
final class EndpointSliceController implements SimulatedController {
    static final String SERVICE_LABEL = "kubernetes.io/service-name";
    private static final String MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";
    private static final String MANAGED_BY = "endpointslice-controller.k8s.io";
    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";
    private static final int MAX_ENDPOINTS_PER_SLICE = 100;

    @Override
    public ControllerResult reconcileAll(ControllerSnapshot snapshot, Instant now) {
        var result = new ControllerResult.Builder();
        Map<String, String> zoneByNode = new HashMap<>();
        snapshot.list(ResourceType.NODES)
                .forEach(node ->
                        zoneByNode.put(
                                node.key().name(),
                                node.content().labels().getOrDefault(ZONE_LABEL, "")));
        for (StoredObject service : snapshot.list(ResourceType.SERVICES)) {
            if (!ControllerWrites.isTerminating(service)
                    && !service.content().at("spec", "selector").isEmpty()) {
                reconcile(service, snapshot, zoneByNode, now, result);
            }
        }
        return result.build();
    }

    private static void reconcile(
            StoredObject service,
            ControllerSnapshot snapshot,
            Map<String, String> zoneByNode,
            Instant now,
            ControllerResult.Builder result) {
        Namespace namespace = service.key().namespace();
        Map<String, String> selector = service.content().textMap("spec", "selector");
        List<StoredObject> pods =
                snapshot.listInNamespace(ResourceType.PODS, namespace).stream()
                        .filter(pod ->
                                pod.content().labels().entrySet().containsAll(selector.entrySet()))
                        .filter(pod ->
                                !PodFields.podIp(pod).isEmpty() && !PodFields.isTerminal(pod))
                        .toList();
        int sliceCount =
                Math.max(1, (pods.size() + MAX_ENDPOINTS_PER_SLICE - 1) / MAX_ENDPOINTS_PER_SLICE);
        for (int i = 0; i < sliceCount; i++) {
            List<StoredObject> slicePods =
                    pods.subList(
                            i * MAX_ENDPOINTS_PER_SLICE,
                            Math.min(pods.size(), (i + 1) * MAX_ENDPOINTS_PER_SLICE));
            String name =
                    service.key().name()
                            + "-"
                            + ControllerWrites.nameSuffix(service.content().uid() + "/" + i);
            Optional<StoredObject> slice =
                    snapshot.get(ResourceType.ENDPOINT_SLICES, namespace, name);
            if (slice.isPresent()) {
                result.write(
                        ControllerWrites.update(
                                slice.get(), root -> fill(root, service, slicePods, zoneByNode)));
            } else {
                result.write(create(service, name, slicePods, zoneByNode, now));
            }
        }
        snapshot.controlledBy(service, ResourceType.ENDPOINT_SLICES).stream()
                .filter(slice ->
                        slice.content()
                                .labels()
                                .getOrDefault(MANAGED_BY_LABEL, "")
                                .equals(MANAGED_BY))
                .skip(sliceCount)
                .forEach(slice -> result.write(ControllerWrites.delete(slice, now)));
    }

    private static Write create(
            StoredObject service,
            String name,
            List<StoredObject> pods,
            Map<String, String> zoneByNode,
            Instant now) {
        ObjectNode slice =
                ControllerWrites.newObject(
                        "discovery.k8s.io/v1",
                        "EndpointSlice",
                        service.key().namespace(),
                        name,
                        now);
        ControllerWrites.setController(slice, service);
        slice.put("addressType", "IPv4");
        fill(slice, service, pods, zoneByNode);
        return ControllerWrites.create(ResourceType.ENDPOINT_SLICES, slice);
    }

    private static void fill(
            ObjectNode slice,
            StoredObject service,
            List<StoredObject> pods,
            Map<String, String> zoneByNode) {
        ObjectNode labels = slice.withObject("/metadata").putObject("labels");
        service.content().labels().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(label -> labels.put(label.getKey(), label.getValue()));
        labels.put(SERVICE_LABEL, service.key().name()).put(MANAGED_BY_LABEL, MANAGED_BY);
        if (service.content().text("spec", "clusterIP").equals("None")) {
            labels.put("service.kubernetes.io/headless", "");
        }
        boolean publishNotReady =
                service.content().at("spec", "publishNotReadyAddresses").asBoolean();
        ArrayNode endpoints = slice.putArray("endpoints");
        pods.forEach(pod -> endpoints.add(endpoint(service, pod, zoneByNode, publishNotReady)));
        ArrayNode ports = slice.putArray("ports");
        service.content()
                .items("spec", "ports")
                .forEach(port -> addResolvedPort(port, pods, ports));
    }

    private static ObjectNode endpoint(
            StoredObject service,
            StoredObject pod,
            Map<String, String> zoneByNode,
            boolean publishNotReady) {
        Document content = pod.content();
        boolean serving = PodFields.isReady(pod);
        boolean terminating = ControllerWrites.isTerminating(pod);
        ObjectNode endpoint = Json.mapper().createObjectNode();
        endpoint.putArray("addresses").add(PodFields.podIp(pod));
        endpoint.putObject("conditions")
                .put("ready", publishNotReady || (serving && !terminating))
                .put("serving", serving)
                .put("terminating", terminating);
        if (content.text("spec", "subdomain").equals(service.key().name())) {
            endpoint.put("hostname", content.text("spec", "hostname"));
        }
        endpoint.put("nodeName", PodFields.nodeName(pod));
        endpoint.put("zone", zoneByNode.getOrDefault(PodFields.nodeName(pod), ""));
        endpoint.putObject("targetRef")
                .put("kind", "Pod")
                .put("namespace", pod.key().namespace().name())
                .put("name", pod.key().name())
                .put("uid", content.uid());
        return endpoint;
    }

    /**
     * Adds a Service port with its target resolved. A named target is looked up in the first pod
     * that declares it.
     */
    private static void addResolvedPort(JsonNode port, List<StoredObject> pods, ArrayNode ports) {
        JsonNode target = port.path("targetPort");
        Optional<Integer> number =
                target.isTextual()
                        ? pods.stream()
                                .flatMap(pod -> containerPort(pod, target.asText()).stream())
                                .findFirst()
                        : Optional.of(target.asInt(port.path("port").asInt()));
        if (number.isPresent()) {
            ObjectNode resolved =
                    ports.addObject()
                            .put("name", port.path("name").asText())
                            .put("port", number.get())
                            .put(
                                    "protocol",
                                    port.hasNonNull("protocol")
                                            ? port.path("protocol").asText()
                                            : "TCP");
            if (port.hasNonNull("appProtocol")) {
                resolved.put("appProtocol", port.path("appProtocol").asText());
            }
        }
    }

    private static Optional<Integer> containerPort(StoredObject pod, String name) {
        return pod.content().items("spec", "containers").stream()
                .flatMap(container -> container.path("ports").valueStream())
                .filter(port -> port.path("name").asText().equals(name))
                .map(port -> port.path("containerPort").asInt())
                .findFirst();
    }
}
