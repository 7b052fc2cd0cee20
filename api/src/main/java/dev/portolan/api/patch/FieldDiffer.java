package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.interpreters.patch.JsonEquality;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A schema-aware diff of two JSON values. Server-side apply uses it to find the fields that a write
 * adds, modifies or removes.
 */
final class FieldDiffer {
    private final FieldSet.Builder removed = new FieldSet.Builder();
    private final FieldSet.Builder modified = new FieldSet.Builder();
    private final FieldSet.Builder added = new FieldSet.Builder();

    private FieldDiffer() {}

    static FieldDiff compare(Schema schema, JsonNode before, JsonNode after) {
        FieldDiffer differ = new FieldDiffer();
        differ.visit(schema, before, after, List.of());
        return new FieldDiff(differ.removed.build(), differ.modified.build(), differ.added.build());
    }

    private void visit(
            Schema schema,
            @Nullable JsonNode before,
            @Nullable JsonNode after,
            List<PathElement> path) {
        ValueShape left = ValueShape.of(schema).of(before);
        ValueShape right = ValueShape.of(schema).of(after);
        boolean isLeaf;
        if (after == null) {
            isLeaf = visit(left, before, null, path);
        } else if (before == null || left.equals(right)) {
            isLeaf = visit(right, before, after, path);
        } else {
            // The type has changed. Visit both shapes, to remove the old children and add the new
            // ones.
            visit(left, before, after, path);
            isLeaf = visit(right, before, after, path);
        }
        if (!isLeaf && before == null) {
            added.add(path);
        } else if (!isLeaf && after == null) {
            removed.add(path);
        }
    }

    /** Compares two values, and returns true if they were treated as a leaf. */
    private boolean visit(
            ValueShape shape,
            @Nullable JsonNode before,
            @Nullable JsonNode after,
            List<PathElement> path) {
        ObjectSchema map = shape.map();
        ArraySchema list = shape.list();
        if (map != null) {
            boolean empty = hasNoFields(before) && hasNoFields(after);
            if (!map.isAtomic() && !empty) {
                compareFields(map, before, after, path);
                return false;
            }
        } else if (list != null) {
            boolean empty = hasNoItems(before) && hasNoItems(after);
            if (!list.isAtomic() && !empty) {
                compareItems(list, before, after, path);
                return false;
            }
        }
        compareLeaf(before, after, path);
        return true;
    }

    private void compareLeaf(
            @Nullable JsonNode before, @Nullable JsonNode after, List<PathElement> path) {
        if (before == null) {
            added.add(path);
        } else if (after == null) {
            removed.add(path);
        } else if (!JsonEquality.equal(before, after)) {
            modified.add(path);
        }
    }

    private void compareFields(
            ObjectSchema map,
            @Nullable JsonNode before,
            @Nullable JsonNode after,
            List<PathElement> path) {
        for (String name : fieldNames(before, after)) {
            Schema schema = map.field(name).orElse(new Schema.Any(false));
            JsonNode left = before == null ? null : before.get(name);
            JsonNode right = after == null ? null : after.get(name);
            visit(schema, left, right, FieldSetCollector.append(path, PathElement.field(name)));
        }
    }

    private void compareItems(
            ArraySchema list,
            @Nullable JsonNode before,
            @Nullable JsonNode after,
            List<PathElement> path) {
        Map<PathElement, List<JsonNode>> left = groupByKey(list, before);
        Map<PathElement, List<JsonNode>> right = groupByKey(list, after);
        Set<PathElement> elements = new LinkedHashSet<>(left.keySet());
        elements.addAll(right.keySet());
        for (PathElement element : elements) {
            compareItemsWithSameKey(
                    list.items(),
                    left.getOrDefault(element, List.of()),
                    right.getOrDefault(element, List.of()),
                    FieldSetCollector.append(path, element));
        }
    }

    /**
     * Compares the list items that have one key. Duplicates cannot be paired up, so they are added,
     * modified or removed as a whole.
     */
    private void compareItemsWithSameKey(
            Schema schema, List<JsonNode> before, List<JsonNode> after, List<PathElement> path) {
        if (before.size() <= 1 && after.size() <= 1) {
            visit(schema, first(before), first(after), path);
        } else if (before.size() > 1 && after.size() > 1) {
            if (!sameItems(before, after)) {
                modified.add(path);
            }
        } else if (before.size() > 1) {
            if (!after.isEmpty()) {
                visit(schema, null, first(after), path);
            }
            removed.add(path);
        } else {
            if (!before.isEmpty()) {
                visit(schema, first(before), null, path);
            }
            added.add(path);
        }
    }

    private static Map<PathElement, List<JsonNode>> groupByKey(
            ArraySchema list, @Nullable JsonNode value) {
        Map<PathElement, List<JsonNode>> items = new LinkedHashMap<>();
        if (value != null && value.isArray()) {
            for (JsonNode item : value) {
                PathElement.item(list, item)
                        .ifPresent(element ->
                                items.computeIfAbsent(element, s -> new ArrayList<>()).add(item));
            }
        }
        return items;
    }

    private static boolean sameItems(List<JsonNode> left, List<JsonNode> right) {
        boolean same = left.size() == right.size();
        for (int i = 0; same && i < left.size(); i++) {
            same = JsonEquality.equal(left.get(i), right.get(i));
        }
        return same;
    }

    private static @Nullable JsonNode first(List<JsonNode> items) {
        return items.isEmpty() ? null : items.getFirst();
    }

    /** Returns the field names of both values, in order of first appearance. */
    static Set<String> fieldNames(@Nullable JsonNode first, @Nullable JsonNode second) {
        Set<String> names = new LinkedHashSet<>();
        if (first != null) {
            first.fieldNames().forEachRemaining(names::add);
        }
        if (second != null) {
            second.fieldNames().forEachRemaining(names::add);
        }
        return names;
    }

    static boolean hasNoFields(@Nullable JsonNode value) {
        return value == null || !value.isObject() || value.isEmpty();
    }

    static boolean hasNoItems(@Nullable JsonNode value) {
        return value == null || !value.isArray() || value.isEmpty();
    }
}
