package dev.portolan.members.gateway;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;

import dev.portolan.model.collection.PersistentMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * HAProxy's map, merged from the entries of many objects. A key that several claim has no value,
 * except for an address of several pods in one namespace. A change costs only its own entries. Not
 * thread-safe.
 */
final class MapEntries {
    private PersistentMap<String, String> merged = PersistentMap.empty();

    /** The values of the keys that several objects claim. */
    private final ListMultimap<String, String> shared = ArrayListMultimap.create();

    /** Replaces the entries of one object. */
    void replace(Map<String, String> before, Map<String, String> after) {
        Sets.difference(before.entrySet(), after.entrySet())
                .forEach(entry -> edit(entry.getKey(), values -> values.remove(entry.getValue())));
        Sets.difference(after.entrySet(), before.entrySet())
                .forEach(entry -> edit(entry.getKey(), values -> values.add(entry.getValue())));
    }

    PersistentMap<String, String> merged() {
        return merged;
    }

    /** Returns the routes that several objects claim. */
    Stream<String> collisions() {
        return shared.keySet().stream().filter(key -> !isCaller(key)).sorted();
    }

    private void edit(String key, Consumer<List<String>> change) {
        List<String> values = new ArrayList<>(shared.removeAll(key));
        if (values.isEmpty()) {
            merged.find(key).ifPresent(values::add);
        }
        change.accept(values);
        if (values.size() > 1) {
            shared.putAll(key, values);
        }
        merged =
                merged.updated(
                        key,
                        values.stream()
                                .findFirst()
                                .filter(_ ->
                                        values.size() == 1
                                                || (isCaller(key)
                                                        && Set.copyOf(values).size() == 1)));
    }

    private static boolean isCaller(String key) {
        return InetAddresses.isInetAddress(key);
    }
}
