package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.patch.PatchException;

import java.util.Map;

/**
 * The directives of a strategic merge patch: keys that control the merge instead of naming a field.
 */
final class PatchDirectives {
    static final String PATCH = "$patch";
    static final String RETAIN_KEYS = "$retainKeys";
    static final String SET_ELEMENT_ORDER = "$setElementOrder/";
    static final String DELETE_FROM_PRIMITIVE_LIST = "$deleteFromPrimitiveList/";

    private PatchDirectives() {}

    static boolean isDirective(String name) {
        return name.equals(PATCH)
                || name.equals(RETAIN_KEYS)
                || name.startsWith(SET_ELEMENT_ORDER)
                || name.startsWith(DELETE_FROM_PRIMITIVE_LIST);
    }

    /** Returns a patch fragment without directives and null fields, for use as a literal value. */
    static JsonNode strip(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode stripped = JsonNodeFactory.instance.objectNode();
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                if (!isDirective(entry.getKey()) && !entry.getValue().isNull()) {
                    stripped.set(entry.getKey(), strip(entry.getValue()));
                }
            }
            return stripped;
        }
        if (value instanceof ArrayNode array) {
            ArrayNode stripped = JsonNodeFactory.instance.arrayNode();
            for (JsonNode item : array) {
                if (!item.has(PATCH)) {
                    stripped.add(strip(item));
                }
            }
            return stripped;
        }
        return value;
    }

    static PatchException unknownDirective(String directive) {
        return PatchException.malformed(
                "unknown $patch \"" + directive + "\": write replace, delete or merge");
    }
}
