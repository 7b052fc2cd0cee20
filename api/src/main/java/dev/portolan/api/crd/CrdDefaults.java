package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The form in which a CustomResourceDefinition is stored: with Kubernetes' defaults, and without
 * the empty values that Kubernetes omits. The methods work in place, and are idempotent.
 */
public final class CrdDefaults {
    /** The fields for which an empty or false value differs from an absent one. */
    private static final Set<String> KEPT_WHEN_EMPTY =
            Set.of(
                    "served",
                    "storage",
                    "default",
                    "example",
                    "additionalProperties",
                    "additionalItems",
                    "optionalOldSelf",
                    "deprecationWarning",
                    "reason",
                    "$ref",
                    "x-kubernetes-preserve-unknown-fields",
                    "x-kubernetes-list-type",
                    "x-kubernetes-map-type");

    private static final Schema.ObjectSchema SCHEMA_OF_SCHEMAS = schemaOfSchemas();

    private CrdDefaults() {}

    /**
     * Completes the spec.
     *
     * @throws dev.portolan.api.protocol.ApiException 400 for a keyword of the wrong type
     */
    public static void addTo(ObjectNode definition) {
        if (!(definition.get("spec") instanceof ObjectNode spec)) {
            return;
        }
        removeEmpty(spec);
        if (spec.get("names") instanceof ObjectNode names) {
            removeEmpty(names);
            String kind = names.path("kind").asText();
            if (!kind.isEmpty()) {
                names.putIfAbsent("singular", names.textNode(kind.toLowerCase(Locale.ROOT)));
                names.putIfAbsent("listKind", names.textNode(kind + "List"));
            }
        }
        spec.putIfAbsent("conversion", spec.objectNode().put("strategy", "None"));
        if (spec.at("/conversion/webhook/clientConfig/service") instanceof ObjectNode service) {
            service.putIfAbsent("port", service.numberNode(443));
        }
        for (JsonNode item : spec.path("versions")) {
            if (item instanceof ObjectNode version) {
                removeEmpty(version);
                version.putIfAbsent("served", version.booleanNode(false));
                version.putIfAbsent("storage", version.booleanNode(false));
                version.path("additionalPrinterColumns").forEach(CrdDefaults::removeEmpty);
                normalize(version.at("/schema/openAPIV3Schema"), false);
            }
        }
    }

    /** Adds the storage version to {@code status.storedVersions}. */
    public static void recordStorageVersion(ObjectNode definition) {
        for (JsonNode version : definition.at("/spec/versions")) {
            if (version.path("storage").booleanValue()) {
                ObjectNode status = definition.withObjectProperty("status");
                status.putIfAbsent(
                        "acceptedNames", status.objectNode().put("plural", "").put("kind", ""));
                ArrayNode stored = status.withArrayProperty("storedVersions");
                String name = version.path("name").asText();
                if (stored.valueStream().noneMatch(known -> known.asText().equals(name))) {
                    stored.add(name);
                }
                return;
            }
        }
    }

    /**
     * @param isUntyped true below a keyword that Kubernetes' own OpenAPI leaves without a type, so
     *     that the request's validation has not looked at it
     */
    private static void normalize(JsonNode node, boolean isUntyped) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        if (isUntyped) {
            requireWellTyped(schema);
        }
        schema.retain(SCHEMA_OF_SCHEMAS.fields().keySet());
        removeEmpty(schema);
        schema.path("x-kubernetes-validations").forEach(CrdDefaults::removeEmpty);
        for (String keyword : List.of("properties", "allOf", "anyOf", "oneOf")) {
            schema.path(keyword).forEach(child -> normalize(child, false));
        }
        if (schema.path("properties").isEmpty()) {
            schema.remove("properties");
        }
        normalize(schema.path("not"), false);
        normalize(schema.path("items"), true);
        normalize(schema.path("additionalProperties"), true);
    }

    private static void requireWellTyped(ObjectNode schema) {
        for (var problem : SchemaValidator.validate(SCHEMA_OF_SCHEMAS, schema).problems()) {
            if (problem.cause() == ValidationReport.Cause.FieldValueTypeInvalid) {
                throw ApiErrors.badRequest(
                        "cannot read a nested schema: "
                                + problem.field()
                                + ": "
                                + problem.message());
            }
        }
    }

    private static void removeEmpty(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties()
                    .removeIf(field ->
                            field.getValue().isNull()
                                    || (isEmpty(field.getKey(), field.getValue())
                                            && !KEPT_WHEN_EMPTY.contains(field.getKey())));
        }
    }

    private static boolean isEmpty(String name, JsonNode value) {
        return (value.isTextual() && value.asText().isEmpty())
                || (value.isBoolean() && !value.booleanValue())
                || (value.isArray() && value.isEmpty())
                || (name.equals("priority") && value.isInt() && value.intValue() == 0);
    }

    private static Schema.ObjectSchema schemaOfSchemas() {
        Schema schema =
                KindRegistry.federation()
                        .byType(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                        .orElseThrow()
                        .schema();
        for (String name : List.of("spec", "versions", "schema", "openAPIV3Schema")) {
            Schema field = ((Schema.ObjectSchema) schema.resolved()).field(name).orElseThrow();
            schema = field instanceof Schema.ArraySchema list ? list.items() : field;
        }
        return (Schema.ObjectSchema) schema.resolved();
    }
}
