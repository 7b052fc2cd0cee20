package dev.portolan.model.collection;

import com.google.common.collect.Sets;

import java.util.Set;

/**
 * An immutable multimap with sorted keys and values, whose versions share structure. Thread-safe.
 */
public record PersistentIndex<K extends Comparable<? super K>, V extends Comparable<? super V>>(
        PersistentMap<K, PersistentSet<V>> sets) {
    public static <K extends Comparable<? super K>, V extends Comparable<? super V>>
            PersistentIndex<K, V> empty() {
        return new PersistentIndex<>(PersistentMap.<K, PersistentSet<V>>empty());
    }

    /** Returns the values of a key; none if it is unknown. */
    public PersistentSet<V> get(K key) {
        return sets.find(key).orElseGet(PersistentSet::empty);
    }

    /** Returns a version with or without a pair. */
    public PersistentIndex<K, V> updated(K key, V value, boolean present) {
        PersistentSet<V> values = get(key).updated(value, present);
        return new PersistentIndex<>(values.isEmpty() ? sets.without(key) : sets.with(key, values));
    }

    /**
     * Returns a version in which a value is under the keys {@code after} instead of {@code before}.
     */
    public PersistentIndex<K, V> moved(V value, Set<K> before, Set<K> after) {
        PersistentIndex<K, V> index = this;
        for (K key : Sets.symmetricDifference(before, after)) {
            index = index.updated(key, value, after.contains(key));
        }
        return index;
    }
}
