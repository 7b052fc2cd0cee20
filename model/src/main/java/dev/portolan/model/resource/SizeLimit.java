package dev.portolan.model.resource;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Size checks for the parts of an API object that the control loops process, which bound the work
 * that one object can cause.
 */
public final class SizeLimit {
    private SizeLimit() {}

    /**
     * Checks a count.
     *
     * @param unit a plural noun for the message, such as {@code entries}
     * @throws DocumentException if {@code actual} exceeds {@code max}
     */
    public static void require(String field, long actual, long max, String unit) {
        if (actual > max) {
            throw new DocumentException(
                    field, "has %d %s; at most %d are allowed".formatted(actual, unit, max));
        }
    }

    /**
     * Checks the size of a tree, counted as {@link Document#weight} counts it.
     *
     * @throws DocumentException if it exceeds {@code maxBytes}
     */
    public static void requireWeight(String field, JsonNode node, long maxBytes) {
        require(
                field,
                TreeDocument.weight(node),
                maxBytes,
                "bytes (its text, plus " + JsonSummary.WEIGHT_PER_VALUE + " for each value)");
    }
}
