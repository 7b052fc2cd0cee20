package dev.portolan.members.inventory;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.InventoryOptions;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSyntax;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The content of a member's ClusterProfile (KEP-4322). Pure. */
public final class ClusterProfiles {
    public static final String API_VERSION = "multicluster.x-k8s.io/v1alpha1";
    static final String KIND = "ClusterProfile";
    static final String CLUSTER_SET_LABEL = "multicluster.x-k8s.io/clusterset";

    private static final String MANAGER = "portolan";
    private static final String MANAGER_LABEL = "x-k8s.io/cluster-manager";
    private static final String MEMBER_ID_LABEL = "multicluster.x-k8s.io/inventory-member-id";
    private static final int MAX_PROPERTY_LENGTH = 1024;

    private ClusterProfiles() {}

    /** Returns false for the profile of another cluster manager. */
    public static boolean isOurs(Document profile) {
        return profile.text("spec", "clusterManager", "name").equals(MANAGER);
    }

    /** Returns the properties that KEP-2149 defines, by name. */
    public static Map<String, String> identity(MemberCluster member, InventoryOptions options) {
        return Map.of(
                "cluster.clusterset.k8s.io", member.name().value(),
                "clusterset.k8s.io", options.clusterSet());
    }

    /**
     * Replaces the labels, spec and status of a profile. Its annotations and finalizers belong to
     * consumers, and stay.
     *
     * @param joinedAt the transition time of conditions that the member does not have yet
     */
    static Document fill(
            Document profile,
            MemberCluster member,
            Optional<PublicEndpoint> endpoint,
            InventoryOptions options,
            Instant joinedAt) {
        return profile.edit(root -> {
            labels(member, options).forEach(root.withObject("/metadata").putObject("labels")::put);
            ObjectNode spec = root.putObject("spec").put("displayName", member.name().value());
            spec.putObject("clusterManager").put("name", MANAGER);
            ObjectNode status = root.putObject("status");
            status.set(
                    "conditions",
                    Json.array(List.of(healthy(member, joinedAt), joined(member, joinedAt))));
            if (!member.status().kubernetesVersion().isEmpty()) {
                status.putObject("version").put("kubernetes", member.status().kubernetesVersion());
            }
            ArrayNode properties = status.putArray("properties");
            properties(member, options)
                    .forEach((name, value) ->
                            properties.addObject().put("name", name).put("value", value));
            endpoint.ifPresent(access ->
                    status.putArray("accessProviders")
                            .addObject()
                            .put("name", options.accessProvider())
                            .set("cluster", access.toKubeconfigCluster(member.name())));
        });
    }

    private static Map<String, String> labels(MemberCluster member, InventoryOptions options) {
        Map<String, String> labels = new TreeMap<>(member.labels());
        labels.put(MANAGER_LABEL, MANAGER);
        labels.put(CLUSTER_SET_LABEL, options.clusterSet());
        String clusterId = member.status().clusterId();
        if (!clusterId.isEmpty() && LabelSyntax.isValue(clusterId)) {
            labels.putIfAbsent(MEMBER_ID_LABEL, clusterId);
        }
        return labels;
    }

    private static Map<String, String> properties(MemberCluster member, InventoryOptions options) {
        Map<String, String> properties = new TreeMap<>(identity(member, options));
        properties.put("topology.kubernetes.io/region", member.spec().region());
        properties.put("portolan.dev/zones", String.join(",", member.spec().zones()));
        properties.put("portolan.dev/provider", member.spec().provider());
        properties.put("portolan.dev/mode", member.spec().mode().name());
        properties
                .values()
                .removeIf(value -> value.isEmpty() || value.length() > MAX_PROPERTY_LENGTH);
        return properties;
    }

    /** The message of Ready is left out: it quotes the member, and profiles have more readers. */
    private static Condition healthy(MemberCluster member, Instant joinedAt) {
        String type = "ControlPlaneHealthy";
        Condition ready = member.readiness().orElse(null);
        if (ready == null) {
            return new Condition(
                    type, "Unknown", "NotProbed", "the member has not been probed yet", joinedAt);
        }
        String message =
                ready.isTrue()
                        ? "the member is Ready"
                        : "the member is not Ready; see its MemberCluster";
        return new Condition(
                type, ready.status(), ready.reason(), message, ready.lastTransitionTime());
    }

    private static Condition joined(MemberCluster member, Instant joinedAt) {
        return member.wasEverReady()
                ? Condition.of("Joined", true, "Joined", "Portolan manages the member", joinedAt)
                : Condition.of(
                        "Joined",
                        false,
                        "NeverReady",
                        "the member has not been Ready yet",
                        joinedAt);
    }
}
