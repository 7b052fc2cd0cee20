package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.Optional;

/**
 * A declared property of an object schema.
 *
 * @param description the text that {@code kubectl explain} shows; may be empty
 * @param defaultValue the value of the field if it is absent
 * @param mergeRule the field's strategic merge patch behavior
 */
public record SchemaField(
        Schema schema, String description, Optional<JsonNode> defaultValue, MergeRule mergeRule) {
    public static SchemaField of(Schema schema, String description) {
        return new SchemaField(schema, description, Optional.empty(), MergeRule.NONE);
    }

    /**
     * The strategic merge patch behavior of a list or an object.
     *
     * @param retainsKeys true if clients send the {@code $retainKeys} directive for the field
     * @param mergeKey the field that identifies an item of a merged list; empty for a list of
     *     scalars
     */
    public record MergeRule(Strategy strategy, boolean retainsKeys, String mergeKey) {
        /** No rule: objects are merged, lists are replaced. */
        public static final MergeRule NONE = new MergeRule(Strategy.DEFAULT, false, "");

        public enum Strategy {
            /** Objects are merged, lists are replaced. */
            DEFAULT,
            /** Objects and lists are merged. */
            MERGE,
            /** Objects and lists are replaced. */
            REPLACE
        }
    }
}
