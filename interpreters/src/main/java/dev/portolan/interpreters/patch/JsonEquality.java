package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Deep equality of JSON values in which numbers compare by value, as in Kubernetes: 1 equals 1.0.
 */
public final class JsonEquality {
    private JsonEquality() {}

    public static boolean equal(JsonNode left, JsonNode right) {
        return left.equals(JsonEquality::compareScalars, right);
    }

    private static int compareScalars(JsonNode left, JsonNode right) {
        if (left.isNumber() && right.isNumber()) {
            return left.decimalValue().compareTo(right.decimalValue());
        }
        return left.equals(right) ? 0 : 1;
    }
}
