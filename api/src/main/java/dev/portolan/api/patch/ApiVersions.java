package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;

import java.util.List;

/**
 * The API versions of one kind, as field management sees them. Each manager's fields are paths in
 * the version that it used, so a change is compared in every such version.
 */
public interface ApiVersions {

    /** Returns the schema of the whole object in a version. */
    Schema schemaOf(String apiVersion);

    /**
     * Returns one name for all versions that have the same fields. Such versions need no
     * conversion.
     */
    String layoutOf(String apiVersion);

    /** Converts an object between versions of different layouts, without modifying it. */
    JsonNode convert(JsonNode object, String from, String to);

    /** Returns the paths of fields that a write in this version neither owns nor conflicts with. */
    List<List<String>> ignoredFields(String apiVersion);

    /** Returns the state that a new object is compared with, to find the fields of its creator. */
    default ObjectNode emptyObject(String apiVersion) {
        return JsonNodeFactory.instance.objectNode();
    }
}
