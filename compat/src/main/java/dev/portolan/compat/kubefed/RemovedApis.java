package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Map;

/**
 * The successors of the API versions that were current in KubeFed's time, and that Kubernetes has
 * since removed.
 *
 * @see <a href="https://kubernetes.io/docs/reference/using-api/deprecation-guide/">Deprecated API
 *     migration guide</a>
 */
final class RemovedApis {
    private static final String NETWORKING = "networking.k8s.io/v1";

    private static final Map<String, String> SUCCESSORS =
            Map.of(
                    "apps/v1beta1", "apps/v1",
                    "apps/v1beta2", "apps/v1",
                    "autoscaling/v2beta2", "autoscaling/v2",
                    "batch/v1beta1", "batch/v1",
                    "networking.k8s.io/v1beta1", NETWORKING,
                    "policy/v1beta1", "policy/v1",
                    "rbac.authorization.k8s.io/v1beta1", "rbac.authorization.k8s.io/v1",
                    "scheduling.k8s.io/v1beta1", "scheduling.k8s.io/v1");

    private RemovedApis() {}

    /** Returns the version that replaces a removed one, and any other version unchanged. */
    static String successor(String apiVersion, String kind) {
        if (apiVersion.equals("extensions/v1beta1")) {
            return kind.equals("Ingress") || kind.equals("NetworkPolicy") ? NETWORKING : "apps/v1";
        }
        return SUCCESSORS.getOrDefault(apiVersion, apiVersion);
    }

    /**
     * Rewrites an object for the successor of its version. An Ingress is recognized by its fields,
     * because a template usually names no version.
     */
    static void upgrade(ObjectNode object) {
        String kind = object.path("kind").asText();
        String apiVersion = successor(object.path("apiVersion").asText(), kind);
        object.put("apiVersion", apiVersion);
        if (apiVersion.equals(NETWORKING)
                && kind.equals("Ingress")
                && object.get("spec") instanceof ObjectNode spec) {
            upgradeIngress(spec);
        }
    }

    private static void upgradeIngress(ObjectNode spec) {
        if (spec.remove("backend") instanceof ObjectNode backend) {
            spec.set("defaultBackend", backend);
            upgradeBackend(backend);
        }
        for (JsonNode rule : spec.path("rules")) {
            for (JsonNode entry : rule.path("http").path("paths")) {
                if (entry instanceof ObjectNode path) {
                    path.putIfAbsent("pathType", path.textNode("ImplementationSpecific"));
                    upgradeBackend(path.path("backend"));
                }
            }
        }
    }

    private static void upgradeBackend(JsonNode node) {
        if (node instanceof ObjectNode backend && backend.has("serviceName")) {
            ObjectNode service =
                    backend.putObject("service").set("name", backend.remove("serviceName"));
            JsonNode port = backend.remove("servicePort");
            if (port != null) {
                service.putObject("port").set(port.isTextual() ? "name" : "number", port);
            }
        }
    }
}
