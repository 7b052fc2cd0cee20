package dev.portolan.model.collection;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A {@link PersistentSortedMap} as an unmodifiable {@link Map}, without null keys or values.
 * Iteration is in key order, and copies the entries first. Thread-safe.
 */
public final class PersistentMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V> {
    private final PersistentSortedMap<K, V> tree;

    private PersistentMap(PersistentSortedMap<K, V> tree) {
        this.tree = tree;
    }

    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(PersistentSortedMap.<K, V>empty());
    }

    /** Returns a map with the same entries. Copying a persistent map is free. */
    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> copyOf(Map<K, V> map) {
        return map instanceof PersistentMap<K, V> persistent
                ? persistent
                : new PersistentMap<>(
                        PersistentSortedMap.ofAscending(
                                List.copyOf(new TreeMap<>(map).entrySet())));
    }

    /**
     * Returns the keys that were added, removed or given another value. For two versions of a
     * persistent map, the cost is that of the updates between them.
     */
    public static <K extends Comparable<? super K>, V> Set<K> changedKeys(
            Map<K, V> before, Map<K, V> after) {
        return isSame(before, after)
                ? Set.of()
                : copyOf(before).tree.changedKeys(copyOf(after).tree, Objects::equals);
    }

    @SuppressWarnings("ReferenceEquality") // A shortcut: equal maps give the same result.
    private static boolean isSame(Object first, Object second) {
        return first == second;
    }

    /** Returns a version with the entry; this one if it has an equal value already. */
    public PersistentMap<K, V> with(K key, V value) {
        return value.equals(get(key)) ? this : new PersistentMap<>(tree.put(key, value));
    }

    /** Returns a version with the entry if there is a value, and otherwise without the key. */
    public PersistentMap<K, V> updated(K key, Optional<V> value) {
        return value.isPresent() ? with(key, value.get()) : without(key);
    }

    public PersistentMap<K, V> without(K key) {
        return containsKey(key) ? new PersistentMap<>(tree.remove(key)) : this;
    }

    public Optional<V> find(K key) {
        return tree.get(key);
    }

    /**
     * @throws ClassCastException if the key has another type
     */
    @Override
    @SuppressWarnings("unchecked")
    public @Nullable V get(Object key) {
        return find((K) key).orElse(null);
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return tree.size();
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> visitor) {
        tree.forEach(visitor::accept);
    }

    @Override
    @SuppressWarnings("unchecked") // The set never reads a value.
    public PersistentSet<K> keySet() {
        return new PersistentSet<>((PersistentSortedMap<K, Object>) tree);
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                List<Map.Entry<K, V>> entries = new ArrayList<>(size());
                tree.forEach((key, value) -> entries.add(Map.entry(key, value)));
                return Collections.unmodifiableList(entries).iterator();
            }

            @Override
            public int size() {
                return tree.size();
            }
        };
    }

    @Override
    @SuppressWarnings("unchecked")
    public boolean equals(@Nullable Object other) {
        return other instanceof PersistentMap<?, ?> map
                ? size() == map.size() && changedKeys(this, (PersistentMap<K, V>) map).isEmpty()
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
