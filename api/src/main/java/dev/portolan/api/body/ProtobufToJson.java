package dev.portolan.api.body;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import dev.portolan.api.schema.BoundedParser;

import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
                    "ingressRuleValue",
                    "rule",
                    "ruleWithOperations");

    /** The JSON names that differ from their protobuf names. */
    private static final Map<String, String> JSON_NAMES =
            Map.of(
                    "aPIGroup",
                    "apiGroup",
                    "Webhooks",
                    "webhooks",
                    "Name",
                    "name",
                    "Expression",
                    "expression");

    /** Fields that are pointers in Go, so that zero, false or empty differs from absent. */
    private static final Set<String> POINTER_FIELDS =
            Set.of(
                    "activeDeadlineSeconds",
                    "allocateLoadBalancerNodePorts",
                    "allowPrivilegeEscalation",
                    "allowVolumeExpansion",
                    "automountServiceAccountToken",
                    "averageUtilization",
                    "backoffLimit",
                    "backoffLimitPerIndex",
                    "blockOwnerDeletion",
                    "completions",
                    "controller",
                    "defaultMode",
                    "enableServiceLinks",
                    "failedJobsHistoryLimit",
                    "fsGroup",
                    "gracePeriodSeconds",
                    "hostUsers",
                    "immutable",
                    "leaseTransitions",
                    "maxFailedIndexes",
                    "minReplicas",
                    "mode",
                    "optional",
                    "orphanDependents",
                    "parallelism",
                    "partition",
                    "priority",
                    "privileged",
                    "progressDeadlineSeconds",
                    "readOnlyRootFilesystem",
                    "replicas",
                    "revisionHistoryLimit",
                    "runAsGroup",
                    "runAsNonRoot",
                    "runAsUser",
                    "setHostnameAsFQDN",
                    "shareProcessNamespace",
                    "stabilizationWindowSeconds",
                    "startingDeadlineSeconds",
                    "storageClassName",
                    "successfulJobsHistoryLimit",
                    "suspend",
                    "terminationGracePeriodSeconds",
                    "tolerationSeconds",
                    "ttlSecondsAfterFinished");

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
                        JSON_NAMES.getOrDefault(field.getName(), field.getName()),
                        field.isMapField() ? toMap(items) : toArray(field, items));
                continue;
            }
            JsonNode value = toValue(field, entry.getValue());
            if (INLINED_FIELDS.contains(field.getName()) && value instanceof ObjectNode inlined) {
                object.setAll(inlined);
            } else if (!isOmitted(field, value)) {
                object.set(JSON_NAMES.getOrDefault(field.getName(), field.getName()), value);
            }
        }
        return object;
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
        return isZero && !POINTER_FIELDS.contains(field.getName());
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
            case INT -> NODES.numberNode((Integer) value);
            case LONG -> NODES.numberNode((Long) value);
            case FLOAT -> NODES.numberNode((Float) value);
            case DOUBLE -> NODES.numberNode((Double) value);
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
}
