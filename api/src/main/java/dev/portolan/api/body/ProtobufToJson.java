package dev.portolan.api.body;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.CaseFormat;
import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import dev.portolan.api.schema.BoundedParser;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A converter from Kubernetes protobuf messages to the API's JSON.
 *
 * <p>Go clients encode every non-pointer field in protobuf, including zero values that {@code
 * omitempty} drops from JSON. The converter therefore drops zero values, except in known pointer
 * fields.
 */
final class ProtobufToJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Fields whose content is inlined into the parent object in JSON. */
    static final Set<String> INLINED_FIELDS =
            Set.of(
                    "volumeSource",
                    "persistentVolumeSource",
                    "ephemeralContainerCommon",
                    "handler",
                    "localObjectReference",
                    "deviceConfiguration",
                    "ingressRuleValue",
                    "rule",
                    "ruleWithOperations");

    /** The JSON names that differ from their protobuf names. */
    private static final Map<String, String> JSON_NAMES =
            Map.of(
                    "aPIGroup",
                    "apiGroup",
                    "uID",
                    "uid",
                    "Webhooks",
                    "webhooks",
                    "Name",
                    "name",
                    "Expression",
                    "expression",
                    "JSONSchemaProps.ref",
                    "$ref",
                    "JSONSchemaProps.schema",
                    "$schema");

    /** The content of {@code pointer-fields.txt}. */
    private static final Set<String> POINTER_FIELDS = loadPointerFields();

    private ProtobufToJson() {}

    /**
     * Converts a message to a JSON object.
     *
     * @throws InvalidProtocolBufferException if embedded JSON is malformed
     */
    static ObjectNode toObject(Message message) throws InvalidProtocolBufferException {
        ObjectNode object = NODES.objectNode();
        for (var entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            if (entry.getValue() instanceof List<?> items) {
                object.set(
                        jsonName(field), field.isMapField() ? toMap(items) : toArray(field, items));
                continue;
            }
            JsonNode value = toValue(field, entry.getValue());
            if (INLINED_FIELDS.contains(field.getName()) && value instanceof ObjectNode inlined) {
                object.setAll(inlined);
            } else if (!isOmitted(field, value)) {
                object.set(jsonName(field), value);
            }
        }
        // Validation then treats a field of a newer Kubernetes like an unknown one in JSON.
        message.getUnknownFields()
                .asMap()
                .forEach((number, field) -> {
                    if (field.getVarintList().stream().anyMatch(value -> value != 0)
                            || field.getLengthDelimitedList().stream()
                                    .anyMatch(bytes -> !bytes.isEmpty())
                            || !field.getFixed64List().isEmpty()) {
                        object.put("protobufField" + number, true);
                    }
                });
        return object;
    }

    private static String jsonName(FieldDescriptor field) {
        String name = field.getName();
        return name.startsWith("xKubernetes")
                ? CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, name)
                : JSON_NAMES.getOrDefault(
                        field.getContainingType().getName() + "." + name,
                        JSON_NAMES.getOrDefault(name, name));
    }

    /**
     * Returns the node that parsing the number as JSON gives, because nodes of different types are
     * never equal.
     */
    private static JsonNode number(long value) {
        return value == (int) value ? NODES.numberNode((int) value) : NODES.numberNode(value);
    }

    private static boolean isOmitted(FieldDescriptor field, JsonNode value) {
        if (value.isNull() || value.isMissingNode()) {
            return true;
        }
        boolean isZero =
                switch (field.getJavaType()) {
                    case INT, LONG -> value.asLong() == 0;
                    case FLOAT, DOUBLE -> value.asDouble() == 0;
                    case BOOLEAN -> !value.asBoolean();
                    case STRING, BYTE_STRING -> value.asText().isEmpty();
                    case ENUM, MESSAGE -> false;
                };
        return isZero
                && !POINTER_FIELDS.contains(jsonName(field))
                && !POINTER_FIELDS.contains(
                        field.getContainingType().getName() + "." + jsonName(field));
    }

    private static ArrayNode toArray(FieldDescriptor field, List<?> items)
            throws InvalidProtocolBufferException {
        ArrayNode array = NODES.arrayNode();
        for (Object item : items) {
            array.add(toValue(field, item));
        }
        return array;
    }

    private static ObjectNode toMap(List<?> entries) throws InvalidProtocolBufferException {
        ObjectNode map = NODES.objectNode();
        for (Object item : entries) {
            Message entry = (Message) item;
            FieldDescriptor key = entry.getDescriptorForType().findFieldByNumber(1);
            FieldDescriptor value = entry.getDescriptorForType().findFieldByNumber(2);
            map.set(String.valueOf(entry.getField(key)), toValue(value, entry.getField(value)));
        }
        return map;
    }

    private static JsonNode toValue(FieldDescriptor field, Object value)
            throws InvalidProtocolBufferException {
        return switch (field.getJavaType()) {
            case INT, LONG -> number(((Number) value).longValue());
            case FLOAT, DOUBLE -> {
                double real = ((Number) value).doubleValue();
                if (!Double.isFinite(real)) {
                    throw new InvalidProtocolBufferException(
                            field.getName() + " is not a finite number");
                }
                yield real == (long) real ? number((long) real) : NODES.numberNode(real);
            }
            case BOOLEAN -> NODES.booleanNode((Boolean) value);
            case STRING, ENUM -> NODES.textNode(value.toString());
            case BYTE_STRING ->
                    NODES.textNode(
                            Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case MESSAGE -> convertMessage((Message) value);
        };
    }

    private static JsonNode convertMessage(Message message) throws InvalidProtocolBufferException {
        return switch (message.getDescriptorForType().getFullName()) {
            case "k8s.io.apimachinery.pkg.apis.meta.v1.Time",
                    "k8s.io.apimachinery.pkg.apis.meta.v1.MicroTime" ->
                    toTimestamp(message);
            case "k8s.io.apimachinery.pkg.api.resource.Quantity" ->
                    NODES.textNode(field(message, "string").toString());
            case "k8s.io.apimachinery.pkg.util.intstr.IntOrString" ->
                    ((Number) field(message, "type")).longValue() == 0
                            ? NODES.numberNode(((Number) field(message, "intVal")).intValue())
                            : NODES.textNode(field(message, "strVal").toString());
            case "k8s.io.apimachinery.pkg.runtime.RawExtension" ->
                    parseEmbeddedJson(field(message, "raw"));
            case "k8s.io.apimachinery.pkg.apis.meta.v1.FieldsV1" ->
                    parseEmbeddedJson(field(message, "Raw"));
            case "k8s.io.api.authentication.v1.ExtraValue",
                    "k8s.io.api.authorization.v1.ExtraValue",
                    "k8s.io.apimachinery.pkg.apis.meta.v1.Verbs" ->
                    toArray(
                            message.getDescriptorForType().findFieldByName("items"),
                            (List<?>) field(message, "items"));
            case ProtobufKinds.CRD_PACKAGE + "JSON" -> parseEmbeddedJson(field(message, "raw"));
            case ProtobufKinds.CRD_PACKAGE + "JSONSchemaPropsOrBool",
                    ProtobufKinds.CRD_PACKAGE + "JSONSchemaPropsOrArray",
                    ProtobufKinds.CRD_PACKAGE + "JSONSchemaPropsOrStringArray" -> {
                // A union: the schema if there is one, or else the list or the flag.
                ObjectNode union = toObject(message);
                yield union.has("schema")
                        ? union.get("schema")
                        : union.valueStream().findFirst().orElse(NODES.booleanNode(false));
            }
            default -> toObject(message);
        };
    }

    private static JsonNode toTimestamp(Message time) {
        long seconds = ((Number) field(time, "seconds")).longValue();
        int nanos = ((Number) field(time, "nanos")).intValue();
        return seconds == 0 && nanos == 0
                ? NODES.nullNode()
                : NODES.textNode(Instant.ofEpochSecond(seconds, nanos).toString());
    }

    private static JsonNode parseEmbeddedJson(Object raw) throws InvalidProtocolBufferException {
        ByteString bytes = (ByteString) raw;
        if (bytes.isEmpty()) {
            return NODES.nullNode();
        }
        try {
            return BoundedParser.parseJson(bytes.toByteArray());
        } catch (JsonProcessingException e) {
            throw new InvalidProtocolBufferException(
                    "malformed embedded JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    static Object field(Message message, String name) {
        return message.getField(message.getDescriptorForType().findFieldByName(name));
    }

    private static Set<String> loadPointerFields() {
        try {
            return Resources.readLines(
                            Resources.getResource(ProtobufToJson.class, "pointer-fields.txt"),
                            StandardCharsets.UTF_8)
                    .stream()
                    .filter(line -> !line.startsWith("#"))
                    .flatMap(Splitter.on(' ')::splitToStream)
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
