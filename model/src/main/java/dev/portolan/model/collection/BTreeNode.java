package dev.portolan.model.collection;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A node of the B+ tree behind {@link PersistentSortedMap}. Immutable: an update returns a new
 * node, or this one if nothing changed.
 */
abstract sealed class BTreeNode<K extends Comparable<? super K>, V> permits BTreeLeaf, BTreeBranch {
    /** The maximum number of entries in a leaf, or children in a branch. */
    static final int MAX_WIDTH = 32;

    /** The entry keys of a leaf, or the separator keys of a branch. */
    final Object[] keys;

    /** The number of entries in this subtree. */
    final int size;

    BTreeNode(Object[] keys, int size) {
        this.keys = keys;
        this.size = size;
    }

    final int width() {
        return keys.length;
    }

    final boolean needsSplit() {
        return keys.length > MAX_WIDTH;
    }

    /**
     * Inserts or replaces an entry. The result may exceed the maximum width by one, and the caller
     * must then split it.
     *
     * @param rightmost true if this node is on the right edge of the tree
     */
    abstract BTreeNode<K, V> put(K key, V value, boolean rightmost);

    /** Removes an entry. The result may be empty. */
    abstract BTreeNode<K, V> remove(K key);

    /**
     * Visits the entries starting at {@code from}. Returns false if the visitor stopped the
     * traversal.
     */
    abstract boolean visit(K from, BiPredicate<K, V> visitor);

    abstract void collect(List<V> values);

    abstract BTreeNode<K, V> slice(int from, int to);

    /**
     * Merges this node with its right sibling.
     *
     * @param separator the parent's separator key between the two
     */
    abstract BTreeNode<K, V> join(BTreeNode<K, V> right, Object separator);

    /**
     * Returns the index at which to split an overfull node. On the right edge the left part stays
     * full, so that ascending inserts produce full nodes.
     */
    final int splitIndex(boolean rightmost) {
        return rightmost ? MAX_WIDTH : width() / 2;
    }

    /**
     * Returns the highest index, starting at {@code first}, whose key is at most {@code key}; or
     * {@code first - 1} if there is none.
     */
    @SuppressWarnings("unchecked")
    final int floorIndex(K key, int first) {
        int low = first;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int comparison = key.compareTo((K) keys[middle]);
            if (comparison == 0) {
                return middle;
            }
            if (comparison < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    static <T> T[] with(T[] array, int index, T element) {
        T[] copy = array.clone();
        copy[index] = element;
        return copy;
    }

    static <T> T[] insert(T[] array, int index, T element) {
        T[] longer = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, index, longer, index + 1, array.length - index);
        longer[index] = element;
        return longer;
    }

    static <T> T[] without(T[] array, int index) {
        T[] shorter = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, index + 1, shorter, index, shorter.length - index);
        return shorter;
    }

    static <T> T[] join(T[] left, T[] right) {
        T[] joined = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, joined, left.length, right.length);
        return joined;
    }
}
