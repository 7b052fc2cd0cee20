package dev.portolan.api.protocol;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Revision;

import java.util.List;

/** Builders for the JSON trees of responses. Stored objects are rendered as shallow copies. */
public final class ResponseJson {
    private ResponseJson() {}

    /**
     * Returns the object with the given resourceVersion, such as that of a deletion. Only the root
     * and {@code metadata} are copied; do not modify deeper nodes.
     */
    public static ObjectNode renderAt(Document object, Revision revision) {
        ObjectNode root = newObject();
        root.setAll((ObjectNode) object.node());
        ObjectNode metadata = newObject();
        if (root.get("metadata") instanceof ObjectNode stored) {
            metadata.setAll(stored);
        }
        // An object created in a dry run has no revision.
        if (revision.isAfter(Revision.ZERO)) {
            metadata.put("resourceVersion", revision.toString());
        }
        root.set("metadata", metadata);
        return root;
    }

    public static ObjectNode newObject() {
        return Json.mapper().createObjectNode();
    }

    /** Returns a new object with {@code kind}, {@code apiVersion} and empty {@code metadata}. */
    public static ObjectNode newTypedObject(String apiVersion, String kind) {
        ObjectNode root = newObject();
        root.put("kind", kind);
        root.put("apiVersion", apiVersion);
        root.putObject("metadata");
        return root;
    }

    /** Sets a field unless its value is empty, like Go's {@code omitempty}. */
    public static void putUnlessEmpty(ObjectNode object, String field, String value) {
        if (!value.isEmpty()) {
            object.put(field, value);
        }
    }

    /** Sets a field to an array of strings, unless there are none. */
    public static void putUnlessEmpty(ObjectNode object, String field, List<String> values) {
        if (!values.isEmpty()) {
            values.forEach(object.putArray(field)::add);
        }
    }

    /** Serializes a tree as UTF-8 JSON. */
    public static byte[] toBytes(JsonNode node) {
        try {
            return Json.mapper().writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the response as JSON", e);
        }
    }
}
