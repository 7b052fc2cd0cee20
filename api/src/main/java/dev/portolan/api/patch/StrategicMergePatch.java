package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.SchemaField;
import dev.portolan.api.schema.SchemaField.MergeRule;
import dev.portolan.api.schema.SchemaField.MergeRule.Strategy;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.interpreters.patch.PatchResult;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Kubernetes strategic merge patch: a merge patch in which the schema says which lists are merged,
 * and by which key. The directives {@code $patch}, {@code $retainKeys}, {@code $setElementOrder}
 * and {@code $deleteFromPrimitiveList} are supported at any depth.
 *
 * @see <a
 *     href="https://github.com/kubernetes/community/blob/master/contributors/devel/sig-api-machinery/strategic-merge-patch.md">Strategic
 *     Merge Patch</a>
 */
public final class StrategicMergePatch {
    /** Each repetition merges the whole item again. Ports repeat a key once for each protocol. */
    private static final int MAX_KEY_REPETITIONS = 8;

    private StrategicMergePatch() {}

    /**
     * Returns the result of patching {@code original}. Neither argument is modified.
     *
     * @param schema the schema of the whole object
     */
    public static PatchResult apply(Schema schema, JsonNode original, JsonNode patch) {
        return PatchException.toResult(() -> {
            if (!(original instanceof ObjectNode object) || !(patch instanceof ObjectNode change)) {
                throw PatchException.malformed("a strategic merge patch must be a JSON object");
            }
            return mergeObject(schema, object.deepCopy(), change.deepCopy());
        });
    }

    /** Merges a patch into an object. Both arguments may be modified. */
    static ObjectNode mergeObject(Schema schema, ObjectNode original, ObjectNode patch) {
        if (patch.has(PatchDirectives.PATCH)) {
            String directive = patch.remove(PatchDirectives.PATCH).asText();
            switch (directive) {
                case "replace" -> {
                    return patch;
                }
                case "delete" -> {
                    return JsonNodeFactory.instance.objectNode();
                }
                case "merge" -> {}
                default -> throw PatchDirectives.unknownDirective(directive);
            }
        }
        retainKeys(original, patch);
        Set<String> handledKeys = mergeOrderedLists(schema, original, patch);
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            if (!handledKeys.contains(entry.getKey())) {
                mergeField(schema, original, entry.getKey(), entry.getValue());
            }
        }
        return original;
    }

    private static void retainKeys(ObjectNode original, ObjectNode patch) {
        if (!patch.has(PatchDirectives.RETAIN_KEYS)) {
            return;
        }
        JsonNode keys = patch.remove(PatchDirectives.RETAIN_KEYS);
        if (!keys.isArray()) {
            throw PatchException.malformed("$retainKeys must be a list of field names");
        }
        Set<String> retained = new HashSet<>();
        keys.forEach(key -> retained.add(key.asText()));
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            boolean setsField =
                    !entry.getValue().isNull() && !PatchDirectives.isDirective(entry.getKey());
            if (setsField && !retained.contains(entry.getKey())) {
                throw PatchException.malformed(
                        "$retainKeys does not name \""
                                + entry.getKey()
                                + "\", which the patch sets");
            }
        }
        original.retain(retained);
    }

    /**
     * Merges the lists that have a {@code $setElementOrder} directive, and returns the patch keys
     * that it handled.
     */
    private static Set<String> mergeOrderedLists(
            Schema schema, ObjectNode original, ObjectNode patch) {
        Set<String> handledKeys = new HashSet<>();
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            if (!entry.getKey().startsWith(PatchDirectives.SET_ELEMENT_ORDER)) {
                continue;
            }
            String name = entry.getKey().substring(PatchDirectives.SET_ELEMENT_ORDER.length());
            handledKeys.add(entry.getKey());
            handledKeys.add(name);
            if (!(entry.getValue() instanceof ArrayNode order)) {
                throw PatchException.malformed(entry.getKey() + " must be a list");
            }
            if (patch.path(name).isNull()) {
                original.remove(name);
                continue;
            }
            SchemaField field = fieldOf(schema, name);
            ArrayNode before = arrayOrEmpty(original.path(name));
            ArrayNode patchItems = arrayOrEmpty(patch.path(name));
            if (before.isEmpty() && patchItems.isEmpty()) {
                continue;
            }
            MergedList merged =
                    patch.has(name)
                            ? mergeList(field, before, patchItems)
                            : new MergedList(before, before);
            MergedListOrder listOrder = new MergedListOrder(field.mergeRule().mergeKey());
            if (!order.isEmpty() && !listOrder.isSubsequence(patchItems, order)) {
                throw PatchException.malformed(
                        "the order in patch list " + name + " doesn't match " + entry.getKey());
            }
            original.set(name, listOrder.arrange(merged.list(), order, merged.referenceOrder()));
        }
        return handledKeys;
    }

    private static void mergeField(
            Schema schema, ObjectNode original, String name, JsonNode value) {
        if (name.startsWith(PatchDirectives.DELETE_FROM_PRIMITIVE_LIST)) {
            deleteFrom(
                    original,
                    name.substring(PatchDirectives.DELETE_FROM_PRIMITIVE_LIST.length()),
                    value);
            return;
        }
        JsonNode before = original.path(name);
        if (value.isNull()) {
            original.remove(name);
        } else if (before.isMissingNode() || before.getNodeType() != value.getNodeType()) {
            original.set(name, PatchDirectives.strip(value));
        } else if (before instanceof ObjectNode object && value instanceof ObjectNode change) {
            SchemaField field = fieldOf(schema, name);
            original.set(
                    name,
                    field.mergeRule().strategy() == Strategy.REPLACE
                            ? value
                            : mergeObject(field.schema(), object, change));
        } else if (before instanceof ArrayNode items && value instanceof ArrayNode patchItems) {
            original.set(name, mergeList(fieldOf(schema, name), items, patchItems).list());
        } else {
            original.set(name, value);
        }
    }

    private static void deleteFrom(ObjectNode original, String name, JsonNode values) {
        if (original.path(name) instanceof ArrayNode items) {
            Set<String> deleted = MergedListOrder.OF_SCALARS.positions(values).keySet();
            items.removeIf(item -> deleted.contains(MergedListOrder.OF_SCALARS.identity(item)));
        }
    }

    /**
     * The result of merging a list.
     *
     * @param referenceOrder the list whose order decides how patched and unpatched items interleave
     */
    private record MergedList(ArrayNode list, ArrayNode referenceOrder) {}

    /**
     * Merges or replaces a list according to the field's patch strategy. May modify {@code items}.
     */
    private static MergedList mergeList(SchemaField field, ArrayNode items, ArrayNode patchItems) {
        if (field.mergeRule().strategy() != Strategy.MERGE) {
            return new MergedList(patchItems, items);
        }
        if (items.isEmpty() && patchItems.isEmpty()) {
            return new MergedList(items, items);
        }
        JsonNode sample = patchItems.isEmpty() ? items.get(0) : patchItems.get(0);
        return sample.isObject()
                ? mergeObjectList(field, items, patchItems)
                : mergeScalarList(items, patchItems);
    }

    private static MergedList mergeScalarList(ArrayNode items, ArrayNode patchItems) {
        ArrayNode merged = JsonNodeFactory.instance.arrayNode();
        Set<String> seen = new HashSet<>();
        for (ArrayNode list : List.of(items, patchItems)) {
            for (JsonNode item : list) {
                if (seen.add(MergedListOrder.OF_SCALARS.identity(item))) {
                    merged.add(item);
                }
            }
        }
        return new MergedList(MergedListOrder.OF_SCALARS.arrange(merged, patchItems, items), items);
    }

    private static MergedList mergeObjectList(
            SchemaField field, ArrayNode items, ArrayNode patchItems) {
        String key = field.mergeRule().mergeKey();
        if (key.isEmpty()) {
            throw PatchException.malformed(
                    "a merged list of objects has no merge key in its schema");
        }
        int originalSize = items.size();
        List<ObjectNode> regularItems = applyListDirectives(items, patchItems, key);
        Schema itemSchema =
                field.schema().resolved() instanceof ArraySchema list
                        ? list.items()
                        : new Schema.Any(false);
        ArrayNode order = JsonNodeFactory.instance.arrayNode();
        for (ObjectNode change : regularItems) {
            order.add(requireMergeKey(change, key).deepCopy());
        }
        mergeItems(itemSchema, items, regularItems, new MergedListOrder(key));
        // As in Kubernetes, new items count as part of the original order for as many positions as
        // deletions have freed.
        ArrayNode referenceOrder = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < Math.min(originalSize, items.size()); i++) {
            referenceOrder.add(items.get(i));
        }
        return new MergedList(
                new MergedListOrder(key).arrange(items, order, referenceOrder), referenceOrder);
    }

    /**
     * Applies the {@code $patch} directives of a list to {@code items}, and returns the patch items
     * without a directive.
     */
    private static List<ObjectNode> applyListDirectives(
            ArrayNode items, ArrayNode patchItems, String key) {
        List<ObjectNode> regularItems = new ArrayList<>();
        var order = new MergedListOrder(key);
        Set<String> deleted = new HashSet<>();
        for (JsonNode change : patchItems) {
            if (!(change instanceof ObjectNode object)) {
                throw PatchException.malformed(
                        "expected an object as list item, but got " + change);
            }
            switch (object.path(PatchDirectives.PATCH).asText()) {
                case "" -> regularItems.add(object);
                case "replace" -> items.removeAll();
                case "delete" -> deleted.add(order.identity(requireMergeKey(object, key)));
                case "merge" ->
                        throw PatchException.malformed("$patch: merge has no meaning in a list");
                default ->
                        throw PatchDirectives.unknownDirective(
                                object.path(PatchDirectives.PATCH).asText());
            }
        }
        items.removeIf(item -> deleted.contains(order.identity(item)));
        return regularItems;
    }

    private static void mergeItems(
            Schema schema, ArrayNode merged, List<ObjectNode> patchItems, MergedListOrder order) {
        Map<String, Integer> positions = order.positions(merged);
        Map<String, Integer> repetitions = new HashMap<>();
        for (ObjectNode change : patchItems) {
            String identity = order.identity(change);
            if (repetitions.merge(identity, 1, Integer::sum) > MAX_KEY_REPETITIONS) {
                throw PatchException.malformed(
                        "a list names %s %s more than %d times"
                                .formatted(order.key(), identity, MAX_KEY_REPETITIONS));
            }
            Integer index = positions.putIfAbsent(identity, merged.size());
            if (index == null) {
                merged.add(PatchDirectives.strip(change));
            } else {
                merged.set(index, mergeObject(schema, (ObjectNode) merged.get(index), change));
            }
        }
    }

    private static ObjectNode requireMergeKey(ObjectNode item, String key) {
        if (!item.has(key)) {
            throw PatchException.malformed(item + " does not contain declared merge key: " + key);
        }
        return item;
    }

    private static ArrayNode arrayOrEmpty(JsonNode node) {
        return node instanceof ArrayNode array ? array : JsonNodeFactory.instance.arrayNode();
    }

    /** Returns the declared field, or a placeholder without a merge strategy. */
    private static SchemaField fieldOf(Schema schema, String name) {
        if (schema.resolved() instanceof ObjectSchema objectSchema) {
            SchemaField declared = objectSchema.fields().get(name);
            return declared != null
                    ? declared
                    : SchemaField.of(objectSchema.field(name).orElse(new Schema.Any(false)), "");
        }
        return new SchemaField(new Schema.Any(false), "", Optional.empty(), MergeRule.NONE);
    }
}
