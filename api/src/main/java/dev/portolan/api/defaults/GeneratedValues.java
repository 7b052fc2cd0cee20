package dev.portolan.api.defaults;

import static dev.portolan.api.defaults.ComputedDefaults.setAbsent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PlaceholderClusterIp;
import dev.portolan.model.workload.RolloutHistory;

import java.util.BitSet;
import java.util.Set;

/**
 * The values that kube-apiserver generates for a new object: the addresses and node ports of a
 * Service, the selector of a Job, the first revision of a Deployment, and the finalizer of a
 * Namespace.
 *
 * <p>Each member allocates its own values, and nothing routes to those of the control cluster. So
 * they are derived from the object's UID instead of being stored: every control node serves the
 * same ones, and none can reach a member.
 */
final class GeneratedValues {
    private static final int FIRST_NODE_PORT = 30_000;
    private static final int NODE_PORT_COUNT = 2768;
    private static final String JOB_NAME_LABEL = "batch.kubernetes.io/job-name";

    private static final Set<String> DATA_SOURCES =
            Set.of("/PersistentVolumeClaim", "snapshot.storage.k8s.io/VolumeSnapshot");

    private GeneratedValues() {}

    static void addTo(ServedKind kind, ObjectNode object) {
        if (!DefaultsTable.hasGeneration(kind)
                && object.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("generation");
        }
        if (!(object.get("spec") instanceof ObjectNode spec)) {
            return;
        }
        if (kind.type().equals(ResourceType.SERVICES)) {
            if (kind.origin() == ServedKind.Origin.BUILT_IN) {
                allocate(object.path("metadata").path("uid").asText(), spec);
            }
            addIpFamilies(spec);
        } else if (kind.type().equals(ResourceType.DEPLOYMENTS)) {
            setAbsent(object.path("metadata"), "annotations", object.objectNode());
            setAbsent(object.at("/metadata/annotations"), RolloutHistory.DEPLOYMENT_REVISION, "1");
        } else if (kind.type().equals(ResourceType.JOBS)) {
            addJobSelector(object, spec);
        } else if (kind.type().equals(ResourceType.VOLUME_CLAIMS)) {
            mirrorDataSource(spec);
        } else if (kind.type().equals(ResourceType.NAMESPACES)) {
            setAbsent(spec, "finalizers", spec.arrayNode().add("kubernetes"));
        }
    }

    private static void allocate(String uid, ObjectNode spec) {
        String type = spec.path("type").asText();
        if (!type.equals("ExternalName") && !spec.has("clusterIPs")) {
            setAbsent(spec, "clusterIP", clusterIp(uid));
        }
        boolean isLoadBalancer = type.equals("LoadBalancer");
        BitSet taken = new BitSet();
        for (JsonNode port : spec.path("ports")) {
            int offset = port.path("nodePort").asInt() - FIRST_NODE_PORT;
            if (offset >= 0 && offset < NODE_PORT_COUNT) {
                taken.set(offset);
            }
        }
        if (isLoadBalancer && spec.path("externalTrafficPolicy").asText().equals("Local")) {
            allocateNodePort(spec, "healthCheckNodePort", uid, taken);
        }
        if (type.equals("NodePort")
                || (isLoadBalancer && spec.path("allocateLoadBalancerNodePorts").asBoolean())) {
            for (JsonNode port : spec.path("ports")) {
                allocateNodePort(port, "nodePort", uid + "/" + port.path("name").asText(), taken);
            }
        }
    }

    static String clusterIp(String uid) {
        return PlaceholderClusterIp.of(hash(uid));
    }

    private static void allocateNodePort(JsonNode parent, String field, String seed, BitSet taken) {
        if (!parent.has(field)) {
            int offset = taken.nextClearBit(Math.floorMod(hash(seed), NODE_PORT_COUNT));
            offset = offset < NODE_PORT_COUNT ? offset : taken.nextClearBit(0) % NODE_PORT_COUNT;
            taken.set(offset);
            setAbsent(parent, field, IntNode.valueOf(FIRST_NODE_PORT + offset));
        }
    }

    private static int hash(String seed) {
        return Hashing.murmur3_32_fixed().hashUnencodedChars(seed).asInt();
    }

    private static void addIpFamilies(ObjectNode spec) {
        if (spec.path("type").asText().equals("ExternalName")) {
            return;
        }
        String address = spec.path("clusterIP").asText();
        if (!address.isEmpty()) {
            setAbsent(spec, "clusterIPs", spec.arrayNode().add(address));
        }
        boolean hasManualEndpoints = address.equals("None") && !spec.has("selector");
        setAbsent(spec, "ipFamilyPolicy", hasManualEndpoints ? "RequireDualStack" : "SingleStack");
        if (!spec.has("ipFamilies")) {
            ArrayNode families = spec.putArray("ipFamilies");
            families.add(address.contains(":") ? "IPv6" : "IPv4");
            if (hasManualEndpoints && !spec.path("ipFamilyPolicy").asText().equals("SingleStack")) {
                families.add("IPv6");
            }
        }
    }

    /** Selects by name, because the pods in a member have the UID of that member's Job. */
    private static void addJobSelector(ObjectNode job, ObjectNode spec) {
        if (spec.path("manualSelector").asBoolean()) {
            return;
        }
        String name = job.path("metadata").path("name").asText();
        JsonNode template = spec.at("/template/metadata");
        setAbsent(template, "labels", job.objectNode());
        boolean sharesLabels =
                job.at("/metadata/labels").equals(template.path("labels"))
                        || !job.path("metadata").has("labels");
        setAbsent(template.path("labels"), JOB_NAME_LABEL, name);
        setAbsent(template.path("labels"), "job-name", name);
        if (sharesLabels && job.get("metadata") instanceof ObjectNode metadata) {
            metadata.set("labels", template.path("labels").deepCopy());
        }
        setAbsent(spec, "selector", job.objectNode());
        setAbsent(spec.path("selector"), "matchLabels", job.objectNode().put(JOB_NAME_LABEL, name));
    }

    /** Kubernetes ignores a {@code dataSource} that is neither a claim nor a snapshot. */
    private static void mirrorDataSource(ObjectNode spec) {
        String source =
                spec.at("/dataSource/apiGroup").asText()
                        + "/"
                        + spec.at("/dataSource/kind").asText();
        if (!spec.has("dataSourceRef") && !DATA_SOURCES.contains(source)) {
            spec.remove("dataSource");
        }
        setAbsent(spec, "dataSourceRef", spec.path("dataSource"));
        if (!spec.path("dataSourceRef").has("namespace")) {
            setAbsent(spec, "dataSource", spec.path("dataSourceRef"));
        }
    }
}
