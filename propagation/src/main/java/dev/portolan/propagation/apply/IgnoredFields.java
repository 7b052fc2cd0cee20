package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replaces the ignored fields of a manifest with their values in the member. Omitting them would
 * not do: server-side apply removes a field that its only manager omits. Pure; each pointer takes
 * time linear in the size of the two objects.
 */
final class IgnoredFields {
    private static final String OWN_PREFIX = ResourceType.PORTOLAN_GROUP + "/";

    private IgnoredFields() {}

    /** Returns the manifest with the live values. Portolan's own metadata is never ignored. */
    static Document retain(Document manifest, Document live, List<FieldPointer> ignored) {
        if (ignored.isEmpty()) {
            return manifest;
        }
        return manifest.edit(root -> {
            ignored.forEach(pointer -> retain(root, live.node(), pointer.steps()));
            root.remove("status");
            for (String field : List.of("labels", "annotations")) {
                ObjectNode entries = root.withObject("/metadata/" + field);
                entries.properties().removeIf(entry -> entry.getKey().startsWith(OWN_PREFIX));
                manifest.textMap("metadata", field)
                        .forEach((name, value) -> {
                            if (name.startsWith(OWN_PREFIX)) {
                                entries.put(name, value);
                            }
                        });
            }
        });
    }

    private static void retain(JsonNode wanted, JsonNode live, List<String> steps) {
        if (wanted instanceof ObjectNode object) {
            retainField(object, live, steps.getFirst(), steps.subList(1, steps.size()));
        } else if (wanted instanceof ArrayNode list) {
            retainItems(list, live, steps.getFirst(), steps.subList(1, steps.size()));
        }
    }

    private static void retainField(
            ObjectNode wanted, JsonNode live, String field, List<String> rest) {
        JsonNode liveValue = live.path(field);
        if (rest.isEmpty() && liveValue.isMissingNode()) {
            wanted.remove(field);
        } else if (rest.isEmpty()) {
            wanted.set(field, liveValue.deepCopy());
        } else if (wanted.hasNonNull(field)) {
            retain(wanted.get(field), liveValue, rest);
        } else if (liveValue.isContainerNode()) {
            JsonNode added = liveValue.isArray() ? wanted.arrayNode() : wanted.objectNode();
            retain(added, liveValue, rest);
            if (!added.isEmpty()) {
                wanted.set(field, added);
            }
        }
    }

    /** An item that the member does not have yet keeps the manifest's values, as at creation. */
    private static void retainItems(
            ArrayNode wanted, JsonNode live, String selector, List<String> rest) {
        Map<Identity, Integer> liveItems = select(live, selector);
        Map<Identity, Integer> wantedItems = select(wanted, selector);
        if (!rest.isEmpty()) {
            wantedItems.forEach((identity, index) -> {
                Integer liveIndex = liveItems.get(identity);
                if (liveIndex != null) {
                    retain(wanted.get(index), live.get(liveIndex), rest);
                }
            });
            return;
        }
        Set<Integer> replaced = new HashSet<>(wantedItems.values());
        Set<Integer> kept = new HashSet<>(liveItems.values());
        List<JsonNode> others = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            if (!replaced.contains(i)) {
                others.add(wanted.get(i));
            }
        }
        // The member's items keep their positions, since a new order would restart the pods.
        Iterator<JsonNode> remaining = others.iterator();
        wanted.removeAll();
        for (int i = 0; i < live.size(); i++) {
            if (kept.contains(i)) {
                wanted.add(live.get(i).<JsonNode>deepCopy());
            } else if (remaining.hasNext()) {
                wanted.add(remaining.next());
            }
        }
        remaining.forEachRemaining(wanted::add);
    }

    /** Pairs the items of two lists: by name if they have one, and otherwise by their order. */
    private record Identity(String name, int occurrence) implements Comparable<Identity> {
        @Override
        public int compareTo(Identity other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : Integer.compare(occurrence, other.occurrence);
        }
    }

    /** Returns the indexes of the items that an index, {@code *} or {@code FIELD=VALUE} selects. */
    private static Map<Identity, Integer> select(JsonNode list, String selector) {
        Map<Identity, Integer> selected = new HashMap<>();
        Map<String, Integer> occurrences = new HashMap<>();
        int equals = selector.indexOf('=');
        String field = selector.substring(0, Math.max(0, equals));
        String value = selector.substring(equals + 1);
        for (int i = 0; list.isArray() && i < list.size(); i++) {
            JsonNode item = list.get(i);
            if (equals > 0
                    ? item.has(field) && item.get(field).asText().equals(value)
                    : selector.equals("*") || selector.equals(Integer.toString(i))) {
                String name = item.path("name").asText();
                selected.put(new Identity(name, occurrences.merge(name, 1, Integer::sum)), i);
            }
        }
        return selected;
    }
}
