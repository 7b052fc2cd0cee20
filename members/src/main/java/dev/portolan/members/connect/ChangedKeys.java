package dev.portolan.members.connect;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Compares two versions of a map. */
public final class ChangedKeys {
    private ChangedKeys() {}

    /** Returns the keys that were added, removed or given another value. */
    public static <K, V> Set<K> between(Map<K, V> before, Map<K, V> after) {
        Set<K> changed = new HashSet<>(before.keySet());
        changed.addAll(after.keySet());
        changed.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return changed;
    }
}
