package dev.portolan.control.state;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A node of the B+ tree behind {@link SortedTree}. Immutable: an update returns a new node, or this one if nothing changed.
 */
abstract sealed class TreeNode<K extends Comparable<? super K>, V> permits TreeLeaf, TreeBranch {
    /**
 * The maximum number of entries in a leaf, or children in a branch.
 */
    static final int WIDEST = 32;

    /**
 * The entry keys of a leaf, or the separator keys of a branch.
 */
    final Object[] keys;

    /**
 * The number of entries in this subtree.
 */
    final int size;

    TreeNode(Object[] keys, int size) {
        this.keys = keys;
        this.size = size;
    }

    final int width() {
        return keys.length;
    }

    final boolean isTooWide() {
        return keys.length > WIDEST;
    }

    /**
 * Inserts or replaces an entry. The result may exceed the maximum width by one, and the caller must then split it.
 * @param last true if this node is on the right edge of the tree
 */
    abstract TreeNode<K, V> put(K key, V value, boolean last);

    /**
 * Removes an entry. The result may be empty.
 */
    abstract TreeNode<K, V> remove(K key);

    /**
 * Visits the entries starting at {@code from}. Returns false if the visitor stopped the traversal.
 */
    abstract boolean visit(K from, BiPredicate<K, V> visitor);

    abstract void collect(List<V> values);

    abstract TreeNode<K, V> part(int from, int to);

    /**
 * Merges this node with its right sibling.
 * @param between the parent's separator key between the two
 */
    abstract TreeNode<K, V> join(TreeNode<K, V> right, Object between);

    /**
 * Returns the index at which to split an overfull node. On the right edge the left part stays full, so that ascending inserts produce full nodes.
 */
    final int middle(boolean last) {
        return last ? WIDEST : width() / 2;
    }

    /**
 * Returns the highest index, starting at {@code first}, whose key is at most {@code key}; or {@code first - 1} if there is none.
 */
    @SuppressWarnings("unchecked")
    final int floor(K key, int first) {
        int low = first;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int side = key.compareTo((K) keys[middle]);
            if (side == 0) {
                return middle;
            }
            if (side < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    static <T> T[] with(T[] array, int index, T element) {
        T[] changed = array.clone();
        changed[index] = element;
        return changed;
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
        T[] both = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, both, left.length, right.length);
        return both;
    }
}
