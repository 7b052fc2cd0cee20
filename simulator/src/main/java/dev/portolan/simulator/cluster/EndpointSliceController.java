package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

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
    public void reconcileAll(ControllerPass pass) {

        for (StoredObject service : pass.live(ResourceType.SERVICES)) {
            if (!service.content().at("spec", "selector").isEmpty()) {
                reconcile(service, pass);
            }
        }
    }

    private static void reconcile(StoredObject service, ControllerPass pass) {
        Namespace namespace = service.key().namespace();
        Map<String, String> selector = service.content().textMap("spec", "selector");
        List<StoredObject> pods =
                pass.snapshot().listInNamespace(ResourceType.PODS, namespace).stream()
                        .filter(pod ->
                                pod.content().labels().entrySet().containsAll(selector.entrySet()))
                        .filter(pod ->
                                !PodFields.podIp(pod).isEmpty() && !PodFields.isTerminal(pod))
                        .toList();
        List<List<StoredObject>> slices =
                pods.isEmpty() ? List.of(pods) : Lists.partition(pods, MAX_ENDPOINTS_PER_SLICE);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < slices.size(); i++) {
            List<StoredObject> slicePods = slices.get(i);
            String name = ControllerWrites.generateName(service, "/" + i);
            names.add(name);
            Optional<StoredObject> slice =
                    pass.snapshot().get(ResourceType.ENDPOINT_SLICES, namespace, name);
            if (slice.isPresent()) {
                pass.update(slice.get(), root -> fill(root, service, slicePods, pass.snapshot()));
            } else {
                ObjectNode draft =
                        ControllerWrites.newObject(
                                "discovery.k8s.io/v1",
                                "EndpointSlice",
                                namespace,
                                name,
                                pass.now());
                ControllerWrites.setController(draft, service);
                fill(draft.put("addressType", "IPv4"), service, slicePods, pass.snapshot());
                pass.create(ResourceType.ENDPOINT_SLICES, draft);
            }
        }
        pass.snapshot().controlledBy(service, ResourceType.ENDPOINT_SLICES).stream()
                .filter(slice ->
                        slice.content()
                                .labels()
                                .getOrDefault(MANAGED_BY_LABEL, "")
                                .equals(MANAGED_BY))
                .filter(slice -> !names.contains(slice.key().name()))
                .forEach(pass::delete);
    }

    private static void fill(
            ObjectNode slice,
            StoredObject service,
            List<StoredObject> pods,
            ControllerSnapshot snapshot) {
        ObjectNode labels = slice.withObject("/metadata").putObject("labels");
        new TreeMap<>(service.content().labels()).forEach(labels::put);
        labels.put(SERVICE_LABEL, service.key().name()).put(MANAGED_BY_LABEL, MANAGED_BY);
        if (service.content().text("spec", "clusterIP").equals("None")) {
            labels.put("service.kubernetes.io/headless", "");
        }
        boolean publishNotReady =
                service.content().at("spec", "publishNotReadyAddresses").asBoolean();
        ArrayNode endpoints = slice.putArray("endpoints");
        pods.forEach(pod -> endpoints.add(endpoint(service, pod, snapshot, publishNotReady)));
        ArrayNode ports = slice.putArray("ports");
        service.content()
                .items("spec", "ports")
                .forEach(port -> addResolvedPort(port, pods, ports));
    }

    private static ObjectNode endpoint(
            StoredObject service,
            StoredObject pod,
            ControllerSnapshot snapshot,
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
        Optional<StoredObject> node =
                snapshot.get(ResourceType.NODES, Namespace.NONE, PodFields.nodeName(pod));
        endpoint.put(
                "zone", node.map(found -> found.content().labels().get(ZONE_LABEL)).orElse(""));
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
                            .put("protocol", port.path("protocol").asText("TCP"));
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
