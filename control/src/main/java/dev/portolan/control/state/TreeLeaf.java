package dev.portolan.control.state;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A leaf of the B+ tree behind {@link SortedTree}, with sorted keys and their values in parallel arrays.
 */
final class TreeLeaf<K extends Comparable<? super K>, V> extends TreeNode<K, V> {
    private final Object[] values;

    TreeLeaf(Object[] keys, Object[] values) {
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

    boolean holds(int index, K key) {
        return index >= 0 && key.compareTo(key(index)) == 0;
    }

    @Override
    TreeNode<K, V> put(K key, V value, boolean last) {
        int index = floor(key, 0);
        return holds(index, key)
                ? new TreeLeaf<>(keys, with(values, index, value))
                : new TreeLeaf<>(insert(keys, index + 1, key), insert(values, index + 1, value));
    }

    @Override
    TreeNode<K, V> remove(K key) {
        int index = floor(key, 0);
        return holds(index, key)
                ? new TreeLeaf<>(without(keys, index), without(values, index))
                : this;
    }

    @Override
    boolean visit(K from, BiPredicate<K, V> visitor) {
        int floor = floor(from, 0);
        for (int i = holds(floor, from) ? floor : floor + 1; i < width(); i++) {
            if (!visitor.test(key(i), value(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    void collect(List<V> all) {
        for (int i = 0; i < width(); i++) {
            all.add(value(i));
        }
    }

    @Override
    TreeNode<K, V> part(int from, int to) {
        return new TreeLeaf<>(
                Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(values, from, to));
    }

    @Override
    TreeNode<K, V> join(TreeNode<K, V> right, Object between) {
        return new TreeLeaf<>(
                join(keys, right.keys), join(values, ((TreeLeaf<K, V>) right).values));
    }
}
