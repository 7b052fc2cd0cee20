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
 * The ordering of a list after a strategic merge patch. Items in the patch follow the patch's
 * order, and the others keep their relative order. The original positions decide how both groups
 * interleave.
 *
 * @param key the merge key; empty for a list of scalars
 */
record MergedListOrder(String key) {
    static final MergedListOrder OF_SCALARS = new MergedListOrder("");
    private static final int ABSENT = Integer.MAX_VALUE;

    /**
     * Returns the merged items in their final order.
     *
     * @param merged all items after the merge
     * @param patchOrder the items of the patch, in the requested order
     * @param original the list before the patch
     */
    ArrayNode arrange(ArrayNode merged, ArrayNode patchOrder, ArrayNode original) {
        Map<String, Integer> patchPositions = positions(patchOrder);
        Map<String, Integer> originalPositions = positions(original);
        List<Item> patchItems = new ArrayList<>();
        List<Item> liveOnlyItems = new ArrayList<>();
        for (JsonNode value : merged) {
            String identity = identity(value);
            var item =
                    new Item(
                            value,
                            patchPositions.getOrDefault(identity, ABSENT),
                            originalPositions.getOrDefault(identity, ABSENT));
            (item.patchIndex() == ABSENT ? liveOnlyItems : patchItems).add(item);
        }
        // The sorts are stable, so items without a position keep their order at the end.
        patchItems.sort(Comparator.comparingInt(Item::patchIndex));
        liveOnlyItems.sort(Comparator.comparingInt(Item::originalIndex));
        return interleave(liveOnlyItems, patchItems);
    }

    /** An item with its positions in the patch and in the original list. */
    private record Item(JsonNode value, int patchIndex, int originalIndex) {}

    private static ArrayNode interleave(List<Item> liveOnlyItems, List<Item> patchItems) {
        ArrayNode result = JsonNodeFactory.instance.arrayNode();
        int next = 0;
        for (Item item : patchItems) {
            while (next < liveOnlyItems.size()
                    && item.originalIndex() != ABSENT
                    && liveOnlyItems.get(next).originalIndex() < item.originalIndex()) {
                result.add(liveOnlyItems.get(next++).value());
            }
            result.add(item.value());
        }
        liveOnlyItems.subList(next, liveOnlyItems.size()).forEach(item -> result.add(item.value()));
        return result;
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

    /**
     * Returns true if {@code order} has all patch items, except directives, in the same sequence.
     */
    boolean isSubsequence(ArrayNode patchItems, ArrayNode order) {
        List<String> wanted =
                patchItems
                        .valueStream()
                        .filter(item -> !item.has(PatchDirectives.PATCH))
                        .map(this::identity)
                        .toList();
        int matched = 0;
        for (JsonNode item : order) {
            if (matched < wanted.size() && wanted.get(matched).equals(identity(item))) {
                matched++;
            }
        }
        return matched == wanted.size();
    }
}
