package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A walker that collects the {@link FieldSet} of a value: the paths that a manager owns after
 * applying that value.
 */
final class FieldSetCollector {
    private final FieldSet.Builder paths = new FieldSet.Builder();

    private FieldSetCollector() {}

    static FieldSet collect(Schema schema, JsonNode value) {
        FieldSetCollector collector = new FieldSetCollector();
        collector.visit(schema, value, List.of());
        return collector.paths.build();
    }

    private void visit(Schema schema, JsonNode value, List<PathElement> path) {
        ValueShape shape = ValueShape.of(schema).of(value);
        ObjectSchema map = shape.map();
        ArraySchema list = shape.list();
        if (map != null && !map.isAtomic()) {
            visitFields(map, value, path);
        } else if (map == null && list != null && !list.isAtomic()) {
            visitItems(list, value, path);
        } else {
            paths.add(path);
        }
    }

    /**
     * Collects the paths below an object. Map entries and null or empty objects are always owned
     * themselves; other declared fields contribute only the paths that their values yield.
     */
    private void visitFields(ObjectSchema map, JsonNode value, List<PathElement> path) {
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String name = entry.getKey();
            JsonNode field = entry.getValue();
            List<PathElement> childPath = append(path, PathElement.field(name));
            map.field(name).ifPresent(schema -> visit(schema, field, childPath));
            boolean empty = field.isNull() || (field.isObject() && field.isEmpty());
            if (empty || !map.fields().containsKey(name)) {
                paths.add(childPath);
            }
        }
    }

    private void visitItems(ArraySchema list, JsonNode value, List<PathElement> path) {
        Map<PathElement, Integer> counts = new HashMap<>();
        for (JsonNode item : value) {
            PathElement.item(list, item)
                    .ifPresent(element -> counts.merge(element, 1, Integer::sum));
        }
        for (JsonNode item : value) {
            Optional<PathElement> element = PathElement.item(list, item);
            if (element.isPresent()) {
                List<PathElement> childPath = append(path, element.get());
                paths.add(childPath);
                // For duplicate keys, only the item's presence is owned, not its fields.
                if (counts.getOrDefault(element.get(), 0) == 1) {
                    visit(list.items(), item, childPath);
                }
            }
        }
    }

    static List<PathElement> append(List<PathElement> path, PathElement element) {
        List<PathElement> extended = new ArrayList<>(path);
        extended.add(element);
        return extended;
    }
}
