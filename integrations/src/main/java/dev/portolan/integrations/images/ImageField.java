package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A field of an object that names an image. */
record ImageField(ObjectNode parent, String name) {
    private static final List<String> CONTAINER_LISTS =
            List.of("containers", "initContainers", "ephemeralContainers");

    /**
     * Returns the images of containers and volumes at any depth, so those in the pod templates of
     * custom kinds too.
     */
    static List<ImageField> in(JsonNode object) {
        List<ImageField> fields = new ArrayList<>();
        addOwn(object, fields);
        for (var property : object.properties()) {
            if (!Set.of("metadata", "status").contains(property.getKey())) {
                collect(property.getValue(), fields);
            }
        }
        return fields;
    }

    static Set<String> imagesIn(JsonNode object) {
        return in(object).stream()
                .map(ImageField::image)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    String image() {
        return parent.path(name).asText();
    }

    void set(String image) {
        parent.put(name, image);
    }

    private static void collect(JsonNode node, List<ImageField> fields) {
        addOwn(node, fields);
        node.forEach(child -> collect(child, fields));
    }

    private static void addOwn(JsonNode node, List<ImageField> fields) {
        CONTAINER_LISTS.forEach(
                list -> node.path(list).forEach(container -> add(container, "image", fields)));
        node.path("volumes").forEach(volume -> add(volume.path("image"), "reference", fields));
    }

    private static void add(JsonNode parent, String name, List<ImageField> fields) {
        if (parent instanceof ObjectNode object && !object.path(name).asText("").isEmpty()) {
            fields.add(new ImageField(object, name));
        }
    }
}
