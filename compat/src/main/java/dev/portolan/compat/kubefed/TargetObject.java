package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** The object that a federated object propagates: {@code spec.template} with its identity. */
final class TargetObject {
    private static final String FIELD = "spec.template";

    private TargetObject() {}

    /**
     * Returns the object to which KubeFed applies the overrides.
     *
     * @throws DocumentException if the template names another object
     */
    static ObjectNode of(Document source, FederatedType type, List<Translation.Problem> problems) {
        JsonNode template = source.at("spec", "template");
        if (source.has("spec", "template") && !template.isObject()) {
            throw new DocumentException(FIELD, "must be an object");
        }
        Namespace namespace = type.namespaced() ? source.namespace() : Namespace.NONE;
        ObjectNode object =
                ObjectSkeleton.of(type.apiVersion(), type.kind(), namespace, source.name());
        for (String path : List.of("/kind", "/metadata/name", "/metadata/namespace")) {
            String given = template.at(path).asText("");
            String own = object.at(path).asText();
            if (!given.isEmpty() && !own.isEmpty() && !given.equals(own)) {
                throw new DocumentException(
                        FIELD + path.replace('/', '.'), "must be \"" + own + "\", or be left out");
            }
        }
        String version = RemovedApis.successor(template.path("apiVersion").asText(""), type.kind());
        if (ResourceType.groupOf(version).equals(ResourceType.groupOf(type.apiVersion()))
                && !version.isEmpty()) {
            object.put("apiVersion", version);
        } else if (!version.isEmpty()) {
            throw new DocumentException(
                    FIELD + ".apiVersion", "must be \"" + type.apiVersion() + "\", or be left out");
        }
        template.forEachEntry((name, value) -> object.putIfAbsent(name, value.deepCopy()));
        if (template.at("/metadata/labels") instanceof ObjectNode labels) {
            object.withObject("/metadata").set("labels", labels.deepCopy());
        }
        for (String ignored : List.of("annotations", "finalizers")) {
            if (!template.path("metadata").path(ignored).isEmpty()) {
                problems.add(
                        Translation.Problem.ignored(
                                FIELD + ".metadata." + ignored,
                                "is ignored, as in KubeFed"
                                        + (ignored.equals("annotations")
                                                ? "; add annotations with an override"
                                                : "")));
            }
        }
        return object;
    }

    /** Returns the object in a served version, and in the form in which an API server stores it. */
    static ObjectNode normalize(ObjectNode written) {
        ObjectNode object = written.deepCopy();
        object.remove("status");
        RemovedApis.upgrade(object);
        if (object.path("apiVersion").asText().equals("v1")) {
            for (String field : List.of("data", "binaryData", "stringData")) {
                // Go decodes null as the empty value here, so the key exists.
                object.path(field).properties().stream()
                        .filter(entry -> entry.getValue().isNull())
                        .forEach(entry -> entry.setValue(object.textNode("")));
            }
        }
        removeNulls(object);
        if (isSecret(object)) {
            encodeStringData(object);
        }
        return object;
    }

    static boolean isSecret(JsonNode object) {
        return object.path("apiVersion").asText().equals("v1")
                && object.path("kind").asText().equals("Secret");
    }

    private static void removeNulls(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.removeNulls();
        }
        node.forEach(TargetObject::removeNulls);
    }

    private static void encodeStringData(ObjectNode secret) {
        if (secret.get("stringData") instanceof ObjectNode strings
                && (!secret.has("data") || secret.get("data").isObject())) {
            secret.remove("stringData");
            strings.forEachEntry((key, value) ->
                    secret.withObjectProperty("data")
                            .put(
                                    key,
                                    Base64.getEncoder()
                                            .encodeToString(
                                                    value.asText()
                                                            .getBytes(StandardCharsets.UTF_8))));
        }
    }
}
