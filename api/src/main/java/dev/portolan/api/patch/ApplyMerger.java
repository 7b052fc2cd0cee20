package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.interpreters.patch.PatchException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The merge step of server-side apply. Values in the applied configuration override live values,
 * and all others are kept. Items of associative lists follow the configuration's order; live-only
 * items keep their position relative to shared items.
 */
final class ApplyMerger {
    private ApplyMerger() {}

    /** Returns the merged value. The arguments are not modified. */
    static JsonNode merge(Schema schema, JsonNode live, JsonNode config) {
        JsonNode merged = visit(schema, live, config);
        return merged == null ? JsonNodeFactory.instance.objectNode() : merged;
    }

    private static @Nullable JsonNode visit(
            Schema schema, @Nullable JsonNode live, @Nullable JsonNode config) {
        ValueShape shape =
                config == null ? ValueShape.of(schema).of(live) : ValueShape.of(schema).of(config);
        ObjectSchema map = shape.map();
        ArraySchema list = shape.list();
        if (map != null) {
            boolean empty = FieldDiffer.hasNoFields(live) && FieldDiffer.hasNoFields(config);
            if (!map.isAtomic() && !empty) {
                return mergeFields(map, live, config);
            }
        } else if (list != null) {
            boolean empty = FieldDiffer.hasNoItems(live) && FieldDiffer.hasNoItems(config);
            if (!list.isAtomic() && !empty) {
                return mergeItems(list, arrayOrEmpty(live), arrayOrEmpty(config));
            }
        }
        JsonNode winner = config == null ? live : config;
        return winner == null ? null : winner.deepCopy();
    }

    private static @Nullable JsonNode mergeFields(
            ObjectSchema map, @Nullable JsonNode live, @Nullable JsonNode config) {
        ObjectNode merged = JsonNodeFactory.instance.objectNode();
        for (String name : FieldDiffer.fieldNames(live, config)) {
            Schema schema = map.field(name).orElse(new Schema.Any(false));
            JsonNode liveValue = live == null ? null : live.get(name);
            JsonNode configValue = config == null ? null : config.get(name);
            JsonNode value = visit(schema, liveValue, configValue);
            if (value != null) {
                merged.set(name, value);
            }
        }
        return merged.isEmpty() ? null : merged;
    }

    private static @Nullable JsonNode mergeItems(
            ArraySchema list, ArrayNode live, ArrayNode config) {
        List<PathElement> liveKeys = itemKeys(list, live);
        List<PathElement> configKeys = itemKeys(list, config);
        Map<PathElement, JsonNode> liveItems = index(liveKeys, live, true);
        Map<PathElement, JsonNode> configItems = index(configKeys, config, false);
        ArrayNode merged = JsonNodeFactory.instance.arrayNode();
        Deque<PathElement> sharedKeys = new ArrayDeque<>(configKeys);
        sharedKeys.removeIf(element -> !liveItems.containsKey(element));
        Set<PathElement> mergedKeys = new HashSet<>();
        int liveIndex = 0;
        int configIndex = 0;
        while (liveIndex < liveKeys.size() || configIndex < configKeys.size()) {
            if (liveIndex < liveKeys.size() && configIndex < configKeys.size()) {
                PathElement element = liveKeys.get(liveIndex);
                if (element.equals(configKeys.get(configIndex))) {
                    mergedKeys.add(element);
                    addIfPresent(
                            merged,
                            visit(list.items(), liveItems.get(element), configItems.get(element)));
                    liveIndex++;
                    configIndex++;
                    sharedKeys.poll();
                    continue;
                }
                if (configItems.containsKey(element)
                        && !sharedKeys.isEmpty()
                        && !sharedKeys.getFirst().equals(element)) {
                    // Skip this shared item until the configuration's order reaches it.
                    liveIndex++;
                    continue;
                }
            }
            if (liveIndex < liveKeys.size()) {
                PathElement element = liveKeys.get(liveIndex);
                if (!configItems.containsKey(element)) {
                    addIfPresent(merged, visit(list.items(), live.get(liveIndex), null));
                    liveIndex++;
                    continue;
                }
                if (mergedKeys.contains(element)) {
                    liveIndex++;
                }
            }
            if (configIndex < configKeys.size()) {
                PathElement element = configKeys.get(configIndex);
                mergedKeys.add(element);
                addIfPresent(
                        merged,
                        visit(list.items(), liveItems.get(element), configItems.get(element)));
                configIndex++;
                if (!sharedKeys.isEmpty() && sharedKeys.getFirst().equals(element)) {
                    sharedKeys.poll();
                }
            }
        }
        return merged.isEmpty() ? null : merged;
    }

    private static List<PathElement> itemKeys(ArraySchema list, ArrayNode items) {
        List<PathElement> elements = new ArrayList<>();
        for (JsonNode item : items) {
            Optional<PathElement> element = PathElement.item(list, item);
            elements.add(
                    element.orElseThrow(() ->
                            PatchException.notApplicable(
                                    "a list item must have at least one of the key fields "
                                            + list.keys()
                                            + ": "
                                            + item)));
        }
        return elements;
    }

    private static Map<PathElement, JsonNode> index(
            List<PathElement> elements, ArrayNode items, boolean allowDuplicates) {
        Map<PathElement, JsonNode> byKey = new HashMap<>();
        for (int i = 0; i < elements.size(); i++) {
            if (byKey.putIfAbsent(elements.get(i), items.get(i)) != null) {
                if (!allowDuplicates) {
                    throw PatchException.notApplicable(
                            "duplicate entries for key " + elements.get(i).display());
                }
                // Duplicate live items are replaced by the configuration's item, not merged with
                // it.
                byKey.put(elements.get(i), NullNode.getInstance());
            }
        }
        return byKey;
    }

    private static void addIfPresent(ArrayNode merged, @Nullable JsonNode item) {
        if (item != null) {
            merged.add(item);
        }
    }

    private static ArrayNode arrayOrEmpty(@Nullable JsonNode value) {
        return value instanceof ArrayNode array ? array : JsonNodeFactory.instance.arrayNode();
    }
}
