package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ordering of a list after a strategic merge patch. Items in the patch follow the patch's order, and the others keep their relative order. The original positions decide how both groups interleave.
 * @param key the merge key; empty for a list of scalars
 */
record ListOrder(String key) {
    static final ListOrder OF_SCALARS = new ListOrder("");
    private static final int ABSENT = Integer.MAX_VALUE;

    /**
 * Returns the merged items in their final order.
 * @param merged all items after the merge
 * @param wanted the items of the patch, in the requested order
 * @param before the list before the patch
 */
    ArrayNode arrange(ArrayNode merged, ArrayNode wanted, ArrayNode before) {
        Map<String, Integer> wantedAt = positions(wanted);
        Map<String, Integer> beforeAt = positions(before);
        List<Item> named = new ArrayList<>();
        List<Item> others = new ArrayList<>();
        for (JsonNode value : merged) {
            String identity = identity(value);
            var item =
                    new Item(
                            value,
                            wantedAt.getOrDefault(identity, ABSENT),
                            beforeAt.getOrDefault(identity, ABSENT));
            (item.wanted() == ABSENT ? others : named).add(item);
        }
        // The sorts are stable, so items without a position keep their order at the end.
        named.sort(Comparator.comparingInt(Item::wanted));
        others.sort(Comparator.comparingInt(Item::before));
        return weave(others, named);
    }

    /** An item with its positions in the patch and in the original list. */
    private record Item(JsonNode value, int wanted, int before) {}

    private static ArrayNode weave(List<Item> others, List<Item> named) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        int next = 0;
        for (Item item : named) {
            while (next < others.size()
                    && item.before() != ABSENT
                    && others.get(next).before() < item.before()) {
                all.add(others.get(next++).value());
            }
            all.add(item.value());
        }
        others.subList(next, others.size()).forEach(item -> all.add(item.value()));
        return all;
    }

    /** Returns the first position of each identity in a list, as a mutable map. */
    Map<String, Integer> positions(JsonNode list) {
        Map<String, Integer> positions = new HashMap<>();
        int position = 0;
        for (JsonNode item : list) {
            positions.putIfAbsent(identity(item), position++);
        }
        positions.remove("");
        return positions;
    }

    /**
     * Returns a text that is equal for items with the same key, and empty for an item without one.
     */
    String identity(JsonNode item) {
        return PathElement.canonical(key.isEmpty() ? item : item.path(key)).toString();
    }
}
