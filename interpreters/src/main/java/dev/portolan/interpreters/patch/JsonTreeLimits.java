package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;

/**
 * Size and depth limits for JSON from clients. Within them, recursion is safe, a copy takes a few
 * MiB, and the stored text can be parsed again. An instance accumulates the sizes of all trees that
 * it checks. Not thread-safe.
 */
public final class JsonTreeLimits {
    public static final int MAX_DEPTH = 100;
    public static final int MAX_VALUES = 100_000;
    public static final int MAX_NAME_LENGTH = 2048;
    private static final int MAX_CHARACTERS = 3 * 1024 * 1024;

    private int valueCount;
    private long characterCount;

    /**
     * Adds a tree to the totals, and describes the first exceeded limit in the form "has more than
     * ...".
     */
    public Optional<String> check(JsonNode tree) {
        return Optional.ofNullable(visit(tree, 0));
    }

    private @Nullable String visit(JsonNode node, int depth) {
        characterCount += node.isTextual() ? node.textValue().length() : 0;
        if (++valueCount > MAX_VALUES) {
            return "has more than " + MAX_VALUES + " values";
        }
        if (characterCount > MAX_CHARACTERS) {
            return "has more than " + MAX_CHARACTERS + " characters";
        }
        if (depth > MAX_DEPTH) {
            return "has more than " + MAX_DEPTH + " levels of nesting";
        }
        if (node.isNumber() && !Double.isFinite(node.doubleValue())) {
            return "has a number beyond the range of 64-bit floating point";
        }
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            characterCount += field.getKey().length();
            if (field.getKey().length() > MAX_NAME_LENGTH) {
                return "has a field name or list key of more than "
                        + MAX_NAME_LENGTH
                        + " characters";
            }
        }
        for (JsonNode child : node) {
            String problem = visit(child, depth + 1);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }
}
