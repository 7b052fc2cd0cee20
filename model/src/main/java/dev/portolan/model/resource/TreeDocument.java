package dev.portolan.model.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;

/**
 * A document backed by a Jackson tree, used for objects that were built, edited or parsed in this
 * process.
 */
final class TreeDocument extends Document {
    private final ObjectNode root;

    /** The cached size; zero until it is first computed. */
    private volatile long memoryBytes;

    TreeDocument(ObjectNode root) {
        this.root = root;
    }

    @Override
    ObjectNode root() {
        return root;
    }

    @Override
    public ObjectNode mutableCopy() {
        return root.deepCopy();
    }

    @Override
    public byte[] toBytes() {
        return Json.write(root);
    }

    @Override
    int treeOverheadBytes() {
        return Ints.saturatedCast(overheadBytes(root));
    }

    private static long overheadBytes(JsonNode node) {
        long bytes =
                (long) TREE_BYTES_PER_VALUE
                        + (node.isContainerNode() ? TREE_BYTES_PER_CONTAINER : 0);
        for (JsonNode child : node) {
            bytes += overheadBytes(child);
        }
        return bytes;
    }

    @Override
    public long memoryBytes() {
        if (memoryBytes == 0) {
            memoryBytes = Math.max(weight(), toBytes().length);
        }
        return memoryBytes;
    }

    @Override
    public long weight() {
        return weight(root);
    }

    /**
     * Returns the approximate size in bytes: the length of all keys and strings, plus a constant
     * for each value.
     */
    static long weight(JsonNode node) {
        long weight = JsonSummary.WEIGHT_PER_VALUE;
        if (node.isTextual()) {
            weight += node.textValue().length();
        } else if (node.isObject()) {
            for (var field : node.properties()) {
                weight += field.getKey().length() + weight(field.getValue());
            }
        } else {
            for (JsonNode element : node) {
                weight += weight(element);
            }
        }
        return weight;
    }
}
