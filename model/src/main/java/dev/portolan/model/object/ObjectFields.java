package dev.portolan.model.object;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Typed readers for standard fields of Kubernetes objects. An absent field reads as empty. */
public final class ObjectFields {
    private ObjectFields() {}

    /** Returns true if the object's deletion has been requested. */
    public static boolean isTerminating(Document object) {
        return object.has("metadata", "deletionTimestamp");
    }

    public static List<String> finalizers(Document object) {
        return strings(object.at("metadata", "finalizers"));
    }

    /** Returns the first status condition of a type. */
    public static Optional<JsonNode> condition(Document object, String type) {
        for (JsonNode condition : object.at("status", "conditions")) {
            if (condition.path("type").asText().equals(type)) {
                return Optional.of(condition);
            }
        }
        return Optional.empty();
    }

    /** Returns the status of the first condition of a type, such as {@code True}. */
    public static String conditionStatus(Document object, String type) {
        return condition(object, type).map(found -> found.path("status").asText()).orElse("");
    }

    /** Returns the elements of an array as text, in an unmodifiable list. */
    public static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /** Returns the values of a JSON object as text, in a new map that keeps their order. */
    public static Map<String, String> stringMap(JsonNode object) {
        Map<String, String> values = new LinkedHashMap<>();
        object.forEachEntry((key, value) -> values.put(key, value.asText()));
        return values;
    }

    /** Decodes an object, or returns empty if it is malformed. Its own controller reports that. */
    public static <T> Optional<T> tryRead(Document object, Function<Document, T> reader) {
        try {
            return Optional.of(reader.apply(object));
        } catch (DocumentException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Decodes those objects that {@link #tryRead} can. */
    public static <T> Stream<T> readable(List<Document> objects, Function<Document, T> reader) {
        return objects.stream().flatMap(object -> tryRead(object, reader).stream());
    }

    /**
     * Returns the reference to the owner that manages an object: its controller or else its only
     * owner, if that is a custom object. Operators built on java-operator-sdk name no controller.
     */
    public static Optional<JsonNode> managingOwner(Document object) {
        List<JsonNode> owners = object.items("metadata", "ownerReferences");
        return owners.stream()
                .filter(owner ->
                        owner.path("controller").asBoolean()
                                || (owners.size() == 1
                                        && owner.path("apiVersion").asText().contains(".")))
                .findFirst();
    }

    /** Returns true if a node or pod has the condition {@code Ready=True}. */
    public static boolean isReady(Document object) {
        return conditionStatus(object, "Ready").equals("True");
    }
}
