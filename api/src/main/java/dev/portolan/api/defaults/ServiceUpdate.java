package dev.portolan.api.defaults;

import static dev.portolan.api.defaults.ComputedDefaults.setAbsent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The fields of a Service that an update keeps or drops without naming them, as in Kubernetes. */
final class ServiceUpdate {
    /** The fields that only some Services may have. */
    private static final Map<String, Predicate<JsonNode>> DEPENDENT_FIELDS =
            Map.of(
                    "clusterIP", ServiceUpdate::hasClusterIp,
                    "clusterIPs", ServiceUpdate::hasClusterIp,
                    "ipFamilies", ServiceUpdate::hasClusterIp,
                    "ipFamilyPolicy", ServiceUpdate::hasClusterIp,
                    "allocateLoadBalancerNodePorts", ServiceUpdate::isLoadBalancer,
                    "loadBalancerClass", ServiceUpdate::isLoadBalancer,
                    "healthCheckNodePort", ServiceUpdate::hasHealthCheck,
                    "externalTrafficPolicy", ServiceUpdate::isExternal);

    private ServiceUpdate() {}

    /**
     * Keeps the addresses that the update omits, and drops the unchanged fields that the new type
     * does not allow.
     */
    static void carryOver(JsonNode old, ObjectNode spec) {
        if (hasClusterIp(spec) && spec.path("clusterIP").asText().isEmpty()) {
            spec.remove("clusterIP");
            setAbsent(spec, "clusterIP", old.path("clusterIP"));
            setAbsent(spec, "clusterIPs", old.path("clusterIPs"));
        }
        setAbsent(spec, "ipFamilyPolicy", old.path("ipFamilyPolicy"));
        DEPENDENT_FIELDS.forEach((field, isAllowed) -> {
            if (!isAllowed.test(spec) && spec.path(field).equals(old.path(field))) {
                spec.remove(field);
            }
        });
        if (hasNodePorts(old) && !hasNodePorts(spec)) {
            Set<JsonNode> oldPorts = new HashSet<>(old.path("ports").findValues("nodePort"));
            for (JsonNode port : spec.path("ports")) {
                if (port instanceof ObjectNode object && oldPorts.contains(port.path("nodePort"))) {
                    object.remove("nodePort");
                }
            }
        }
    }

    /** Removes this server's own address, which a client may have copied into its manifest. */
    static void removeAllocatedAddress(String uid, JsonNode authored) {
        String allocated = GeneratedValues.clusterIp(uid);
        if (authored instanceof ObjectNode spec) {
            if (spec.path("clusterIP").asText().equals(allocated)) {
                spec.remove("clusterIP");
            }
            if (spec.path("clusterIPs").path(0).asText().equals(allocated)) {
                spec.remove("clusterIPs");
            }
        }
    }

    private static boolean hasClusterIp(JsonNode spec) {
        return !spec.path("type").asText().equals("ExternalName");
    }

    private static boolean isLoadBalancer(JsonNode spec) {
        return spec.path("type").asText().equals("LoadBalancer");
    }

    private static boolean hasNodePorts(JsonNode spec) {
        return isLoadBalancer(spec) || spec.path("type").asText().equals("NodePort");
    }

    private static boolean hasHealthCheck(JsonNode spec) {
        return isLoadBalancer(spec) && spec.path("externalTrafficPolicy").asText().equals("Local");
    }

    private static boolean isExternal(JsonNode spec) {
        return hasNodePorts(spec)
                || (spec.path("type").asText().matches("|ClusterIP")
                        && !spec.path("externalIPs").isEmpty());
    }
}
