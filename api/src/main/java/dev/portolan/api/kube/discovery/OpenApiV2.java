package dev.portolan.api.kube.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.OpenApiDocuments;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Set;

/**
 * The conversion of the OpenAPI v3 documents into one OpenAPI v2 document. kubectl before 1.27,
 * Helm 3 and Argo CD read it to validate, explain and merge objects.
 *
 * <p>Clients validate against this document, so a rule that v2 cannot express is left out. One
 * schema that a client cannot parse would fail all its commands, so only known keywords are kept.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#compatibility-with-openapi-v2">Compatibility
 *     with OpenAPI v2</a>
 */
final class OpenApiV2 {
    static final String EXTENSION_PREFIX = "x-kubernetes-";

    private static final Set<String> SCALAR_TYPES =
            Set.of("string", "integer", "number", "boolean");

    private static final List<String> CONSTRAINTS =
            List.of(
                    "enum",
                    "pattern",
                    "minimum",
                    "maximum",
                    "exclusiveMinimum",
                    "exclusiveMaximum",
                    "multipleOf",
                    "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "title",
                    "example");

    private OpenApiV2() {}

    static ObjectNode of(OpenApiDocuments v3) {
        ObjectNode v2 = JsonNodeFactory.instance.objectNode().put("swagger", "2.0");
        ObjectNode paths = v2.putObject("paths");
        ObjectNode definitions = v2.putObject("definitions");
        for (var groupVersion : Document.parse(v3.index()).at("paths").properties()) {
            Document document =
                    Document.parse(v3.document(groupVersion.getKey()).orElseThrow().json());
            v2.set("info", document.at("info"));
            for (var path : document.at("paths").properties()) {
                ObjectNode operations = paths.putObject(path.getKey());
                path.getValue()
                        .forEachEntry((method, operation) ->
                                operations.set(method, operation(operation)));
            }
            document.at("components", "schemas")
                    .forEachEntry((name, schema) -> {
                        // Other documents repeat a kind that they refer to, but without its group
                        // and version.
                        if (!definitions.has(name)
                                || schema.has(EXTENSION_PREFIX + "group-version-kind")) {
                            definitions.set(name, schema(schema));
                        }
                    });
        }
        return v2;
    }

    private static ObjectNode operation(JsonNode v3) {
        ObjectNode v2 = extensionsAndDescription(v3);
        ArrayNode parameters = v2.putArray("parameters");
        for (JsonNode parameter : v3.path("parameters")) {
            parameters
                    .addObject()
                    .put("name", parameter.path("name").asText())
                    .put("in", "query")
                    .put("type", parameter.at("/schema/type").asText());
        }
        v2.putObject("responses").putObject("200").put("description", "OK");
        return v2;
    }

    private static ObjectNode schema(JsonNode v3) {
        ObjectNode v2 = extensionsAndDescription(v3);
        String reference = v3.path("$ref").asText(v3.at("/allOf/0/$ref").asText());
        if (!reference.isEmpty()) {
            return v2.put("$ref", reference.replace("/components/schemas/", "/definitions/"));
        }
        String type = v3.path("type").asText();
        boolean preservesUnknownFields =
                v3.path(EXTENSION_PREFIX + "preserve-unknown-fields").asBoolean();
        CONSTRAINTS.forEach(name -> v3.optional(name).ifPresent(value -> v2.set(name, value)));
        if (preservesUnknownFields && v3.has(EXTENSION_PREFIX + "group-version-kind")) {
            return v2.retain(EXTENSION_PREFIX + "group-version-kind").put("type", "object");
        }
        if (v3.path("nullable").asBoolean() || preservesUnknownFields) {
            return v2;
        }
        if (type.equals("object")) {
            addFields(v3, v2.put("type", type));
        } else if (type.equals("array") && v3.has("items")) {
            v2.put("type", type).set("items", schema(v3.path("items")));
        } else if (SCALAR_TYPES.contains(type)) {
            v2.put("type", type);
            v3.optional("format").ifPresent(format -> v2.set("format", format));
        }
        return v2;
    }

    private static void addFields(JsonNode v3, ObjectNode v2) {
        JsonNode properties = v3.path("properties");
        properties.forEachEntry(
                (name, field) -> v2.withObjectProperty("properties").set(name, schema(field)));
        for (JsonNode name : v3.path("required")) {
            JsonNode field = properties.path(name.asText());
            if (!field.has("default") && !field.path("nullable").asBoolean()) {
                v2.withArrayProperty("required").add(name);
            }
        }
        if (v3.path("additionalProperties").isObject()) {
            v2.set("additionalProperties", schema(v3.path("additionalProperties")));
        }
    }

    private static ObjectNode extensionsAndDescription(JsonNode v3) {
        ObjectNode v2 = JsonNodeFactory.instance.objectNode();
        v3.forEachEntry((name, value) -> {
            if (name.startsWith(EXTENSION_PREFIX) || name.equals("description")) {
                v2.set(name, value);
            }
        });
        return v2;
    }
}
