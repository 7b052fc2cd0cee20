package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;

import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The labels and IP addresses by which a NetworkPolicy knows a pod. Both are texts with commas,
 * which take a fraction of the memory of collections.
 */
public record PodIdentity(String packedLabels, String packedAddresses) {
    private static final String FIELD = "identity";
    private static final int MAX_LABEL_CHARS = 4_096;

    /**
     * Reads a complete or cached pod. Empty if it has no address of its own, or labels beyond 4
     * KiB.
     */
    static Optional<PodIdentity> of(Document pod) {
        if (pod.has(FIELD)) {
            return Optional.of(
                    new PodIdentity(
                            pod.at(FIELD).path(0).asText(), pod.at(FIELD).path(1).asText()));
        }
        if (!pod.has("status", "podIPs") || pod.at("spec", "hostNetwork").asBoolean()) {
            return Optional.empty();
        }
        String labels = Joiner.on(',').withKeyValueSeparator('=').join(new TreeMap<>(pod.labels()));
        String addresses = String.join(",", pod.at("status", "podIPs").findValuesAsText("ip"));
        return labels.length() > MAX_LABEL_CHARS
                ? Optional.empty()
                : Optional.of(new PodIdentity(labels, addresses));
    }

    /** Copies what {@link #of} reads into a pod's cached form. */
    static void retain(Document pod, ObjectNode cached) {
        of(pod).ifPresent(identity ->
                cached.putArray(FIELD).add(identity.packedLabels).add(identity.packedAddresses));
    }

    public Map<String, String> labels() {
        return Splitter.on(',').omitEmptyStrings().withKeyValueSeparator('=').split(packedLabels);
    }

    public List<String> addresses() {
        return Splitter.on(',').omitEmptyStrings().splitToList(packedAddresses);
    }
}
