package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.Iterator;

/**
 * Deep equality of JSON values in which numbers compare by value, as in Kubernetes: 1 equals 1.0.
 */
final class JsonEquality {
    private JsonEquality() {}

    static boolean equal(JsonNode left, JsonNode right) {
        if (left.isNumber() && right.isNumber()) {
            return left.decimalValue().compareTo(right.decimalValue()) == 0;
        }
        if (left.isArray() && right.isArray()) {
            return equalItems(left, right);
        }
        if (left.isObject() && right.isObject()) {
            return left.size() == right.size()
                    && left.properties().stream()
                            .allMatch(entry ->
                                    right.has(entry.getKey())
                                            && equal(entry.getValue(), right.get(entry.getKey())));
        }
        return left.equals(right);
    }

    private static boolean equalItems(JsonNode left, JsonNode right) {
        if (left.size() != right.size()) {
            return false;
        }
        Iterator<JsonNode> rightItems = right.iterator();
        for (JsonNode item : left) {
            if (!equal(item, rightItems.next())) {
                return false;
            }
        }
        return true;
    }
}
