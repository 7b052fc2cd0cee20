package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.ResourceType;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kind-specific changes that kube-apiserver makes when a Namespace, Secret, Pod, Lease, Event
 * or LimitRange is written.
 */
final class KindNormalizer {
    private static final Pattern TIME_PARTS =
            Pattern.compile("(.{19})(?:\\.(\\d{1,9}))?(Z|[+-].{5})");

    private KindNormalizer() {}

    /** Normalizes an object in place. */
    static void normalize(ServedKind kind, ObjectNode object) {
        if (kind.applied().isPresent()) {
            return;
        }
        if (kind.type().equals(ResourceType.NAMESPACES)) {
            normalizeNamespace(object);
        } else if (kind.type().equals(ResourceType.SECRETS)) {
            encodeStringData(object);
        } else if (kind.type().equals(ResourceType.PODS)
                && object.get("status") instanceof ObjectNode status) {
            alignPodIps(status);
        } else if (kind.kind().equals("Lease")) {
            formatMicroTime(object.path("spec"), "acquireTime");
            formatMicroTime(object.path("spec"), "renewTime");
        } else if (kind.kind().equals("Event")) {
            formatMicroTime(object, "eventTime");
            formatMicroTime(object.path("series"), "lastObservedTime");
        } else if (kind.kind().equals("LimitRange")
                && object.at("/metadata/name").asText().isEmpty()) {
            object.withObject("/metadata").put("name", object.at("/metadata/uid").asText());
        }
    }

    /**
     * Gives a MicroTime exactly six decimals, as Go clients require. Schema validation rejects
     * malformed times later.
     */
    private static void formatMicroTime(JsonNode parent, String field) {
        Matcher time = TIME_PARTS.matcher(parent.path(field).asText());
        if (parent instanceof ObjectNode object && time.matches()) {
            String decimals = Objects.requireNonNullElse(time.group(2), "") + "000000";
            object.put(field, time.group(1) + "." + decimals.substring(0, 6) + time.group(3));
        }
    }

    private static void normalizeNamespace(ObjectNode namespace) {
        ObjectNode metadata = (ObjectNode) namespace.get("metadata");
        if (metadata.has("name")) {
            MetadataRules.objectField(metadata, "labels")
                    .put("kubernetes.io/metadata.name", metadata.path("name").asText());
        }
        if (!(namespace.get("status") instanceof ObjectNode)) {
            namespace.putObject("status").put("phase", "Active");
        }
    }

    /** Makes {@code podIP} the first of {@code podIPs}. If the two disagree, {@code podIP} wins. */
    private static void alignPodIps(ObjectNode status) {
        String address = status.path("podIP").asText("");
        String first = status.at("/podIPs/0/ip").asText("");
        if (address.isEmpty() && !first.isEmpty()) {
            status.put("podIP", first);
        } else if (!address.equals(first)) {
            status.putArray("podIPs").addObject().put("ip", address);
        }
    }

    /** Moves the write-only {@code stringData} into {@code data}, encoded as Base64. */
    private static void encodeStringData(ObjectNode secret) {
        if (!secret.hasNonNull("stringData")) {
            secret.remove("stringData");
            return;
        }
        ObjectNode entries = MetadataRules.objectField(secret, "stringData");
        ObjectNode data = MetadataRules.objectField(secret, "data");
        secret.remove("stringData");
        entries.forEachEntry((key, value) -> {
            byte[] bytes = value.asText().getBytes(StandardCharsets.UTF_8);
            data.put(key, Base64.getEncoder().encodeToString(bytes));
        });
    }
}
