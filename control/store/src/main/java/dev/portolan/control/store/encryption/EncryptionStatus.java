package dev.portolan.control.store.encryption;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The control nodes' agreement on the keys that encrypt Secrets at rest, stored as a ConfigMap. It
 * holds key IDs and no keys.
 *
 * @param active the key that all nodes encrypt with; empty until every node holds one
 * @param inUse the keys of the stored Secrets, with {@link #PLAINTEXT} if some are unencrypted
 * @param nodes the keys in each node's key file, by node name
 */
public record EncryptionStatus(
        Optional<String> active, List<String> inUse, Map<String, List<String>> nodes) {
    public static final ResourceKey KEY =
            new ResourceKey(
                    new ResourceType("", "configmaps"), Namespace.SYSTEM, "encryption-status");
    public static final String PLAINTEXT = "plaintext";
    private static final String NODE_PREFIX = "node.";

    public EncryptionStatus {
        inUse = List.copyOf(inUse);
        nodes = Map.copyOf(nodes);
    }

    /** Reads the ConfigMap; missing entries count as empty. */
    public static EncryptionStatus of(Document configMap) {
        Map<String, List<String>> nodes = new HashMap<>();
        configMap
                .textMap("data")
                .forEach((name, keys) -> {
                    if (name.startsWith(NODE_PREFIX)) {
                        nodes.put(name.substring(NODE_PREFIX.length()), splitKeyIds(keys));
                    }
                });
        return new EncryptionStatus(
                configMap.optionalText("data", "active"),
                splitKeyIds(configMap.text("data", "inUse")),
                nodes);
    }

    /** Returns true if the cluster reads or writes with the key. */
    public boolean needs(String keyId) {
        return inUse.contains(keyId) || active.equals(Optional.of(keyId));
    }

    /** Returns true if every stored Secret is encrypted with the active key. */
    public boolean isSettled() {
        return active.isPresent() && inUse.stream().allMatch(active.get()::equals);
    }

    EncryptionStatus withReport(String node, List<String> keys) {
        Map<String, List<String>> reports = new HashMap<>(nodes);
        reports.put(node, keys);
        return new EncryptionStatus(active, inUse, reports);
    }

    /**
     * Returns the status that the leader publishes next. The primary (newest) key in the leader's
     * key file becomes active once all nodes hold it. If that file lacks the active key, it is
     * outdated, and the active key stays.
     */
    EncryptionStatus advance(
            SecretKeyset leaderKeys, List<String> clusterNodes, List<String> storedKeys) {
        Map<String, List<String>> reports = new HashMap<>();
        clusterNodes.forEach(node -> reports.put(node, nodes.getOrDefault(node, List.of())));
        boolean switches =
                !reports.isEmpty()
                        && reports.values().stream()
                                .allMatch(keys -> keys.contains(leaderKeys.primary()))
                        && active.map(leaderKeys.ciphers()::containsKey).orElse(true);
        return new EncryptionStatus(
                switches ? Optional.of(leaderKeys.primary()) : active, storedKeys, reports);
    }

    Document writeTo(Document configMap) {
        return configMap.edit(root -> {
            ObjectNode data = root.putObject("data");
            active.ifPresent(key -> data.put("active", key));
            data.put("inUse", String.join(" ", inUse));
            new TreeMap<>(nodes)
                    .forEach((node, keys) -> data.put(NODE_PREFIX + node, String.join(" ", keys)));
        });
    }

    private static List<String> splitKeyIds(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }
}
