package dev.portolan.model.collection;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A leaf of the B+ tree behind {@link PersistentSortedMap}, with sorted keys and their values in
 * parallel arrays.
 */
final class BTreeLeaf<K extends Comparable<? super K>, V> extends BTreeNode<K, V> {
    private final Object[] values;

    BTreeLeaf(Object[] keys, Object[] values) {
        super(keys, keys.length);
        this.values = values;
    }

    @SuppressWarnings("unchecked")
    K key(int index) {
        return (K) keys[index];
    }

    @SuppressWarnings("unchecked")
    V value(int index) {
        return (V) values[index];
    }

    boolean hasKeyAt(int index, K key) {
        return index >= 0 && key.compareTo(key(index)) == 0;
    }

    @Override
    BTreeNode<K, V> put(K key, V value, boolean rightmost) {
        int index = floorIndex(key, 0);
        return hasKeyAt(index, key)
                ? new BTreeLeaf<>(keys, with(values, index, value))
                : new BTreeLeaf<>(insert(keys, index + 1, key), insert(values, index + 1, value));
    }

    @Override
    BTreeNode<K, V> remove(K key) {
        int index = floorIndex(key, 0);
        return hasKeyAt(index, key)
                ? new BTreeLeaf<>(without(keys, index), without(values, index))
                : this;
    }

    @Override
    boolean visit(K from, BiPredicate<K, V> visitor) {
        int floor = floorIndex(from, 0);
        for (int i = hasKeyAt(floor, from) ? floor : floor + 1; i < width(); i++) {
            if (!visitor.test(key(i), value(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    void collect(List<V> target) {
        for (int i = 0; i < width(); i++) {
            target.add(value(i));
        }
    }

    @Override
    BTreeNode<K, V> slice(int from, int to) {
        return new BTreeLeaf<>(
                Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(values, from, to));
    }

    @Override
    BTreeNode<K, V> join(BTreeNode<K, V> right, Object separator) {
        return new BTreeLeaf<>(
                join(keys, right.keys), join(values, ((BTreeLeaf<K, V>) right).values));
    }
}
