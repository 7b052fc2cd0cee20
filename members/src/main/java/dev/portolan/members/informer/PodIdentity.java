package dev.portolan.members.informer;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;

import dev.portolan.model.collection.WeakInterner;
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

    private static final int MAX_LABEL_CHARS = 4_096;

    /** Reads a pod. Empty if it has no address of its own, or labels beyond 4 KiB. */
    static Optional<PodIdentity> of(Document pod, WeakInterner shared) {
        if (!pod.has("status", "podIPs") || pod.at("spec", "hostNetwork").asBoolean()) {
            return Optional.empty();
        }
        String labels = Joiner.on(',').withKeyValueSeparator('=').join(new TreeMap<>(pod.labels()));
        String addresses = String.join(",", pod.at("status", "podIPs").findValuesAsText("ip"));
        return labels.length() > MAX_LABEL_CHARS
                ? Optional.empty()
                : Optional.of(new PodIdentity(shared.intern(labels), addresses));
    }

    public Map<String, String> labels() {
        return Splitter.on(',').omitEmptyStrings().withKeyValueSeparator('=').split(packedLabels);
    }

    public List<String> addresses() {
        return Splitter.on(',').omitEmptyStrings().splitToList(packedAddresses);
    }
}
