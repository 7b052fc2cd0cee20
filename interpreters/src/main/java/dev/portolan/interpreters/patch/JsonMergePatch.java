package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Map;

/**
 * JSON merge patch.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7386">RFC 7386</a>
 */
public final class JsonMergePatch {
    private JsonMergePatch() {}

    /** Returns the result of patching {@code target}. Neither argument is modified. */
    public static PatchResult apply(JsonNode target, JsonNode patch) {
        return PatchException.toResult(() -> {
            if (!patch.isObject()) {
                throw PatchException.malformed("a merge patch must be a JSON object");
            }
            return (ObjectNode) merge(target.deepCopy(), patch);
        });
    }

    private static JsonNode merge(JsonNode target, JsonNode patch) {
        if (!patch.isObject()) {
            return patch.deepCopy();
        }
        ObjectNode merged =
                target instanceof ObjectNode object
                        ? object
                        : JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            if (entry.getValue().isNull()) {
                merged.remove(entry.getKey());
            } else {
                merged.set(entry.getKey(), merge(merged.path(entry.getKey()), entry.getValue()));
            }
        }
        return merged;
    }
}
