package dev.portolan.model.collection;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * An inner node of the B+ tree behind {@link PersistentSortedMap}; all children have the same
 * height. {@code keys[i]} is greater than every key in child {@code i - 1} and at most the smallest
 * key in child {@code i}. Lookups ignore {@code keys[0]}.
 */
final class BTreeBranch<K extends Comparable<? super K>, V> extends BTreeNode<K, V> {
    /**
     * A child narrower than this is merged with a sibling if their combined width is at most {@link
     * #MAX_MERGED_WIDTH}.
     */
    private static final int MERGE_THRESHOLD = MAX_WIDTH / 4;

    private static final int MAX_MERGED_WIDTH = MAX_WIDTH * 3 / 4;

    private final BTreeNode<K, V>[] children;

    BTreeBranch(Object[] keys, BTreeNode<K, V>[] children, int size) {
        super(keys, size);
        this.children = children;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static <K extends Comparable<? super K>, V> BTreeBranch<K, V> of(List<BTreeNode<K, V>> nodes) {
        return new BTreeBranch<K, V>(
                nodes.stream().map(node -> node.keys[0]).toArray(),
                (BTreeNode<K, V>[]) nodes.toArray(new BTreeNode[0]),
                nodes.stream().mapToInt(node -> node.size).sum());
    }

    BTreeNode<K, V> child(int index) {
        return children[index];
    }

    /** Returns the child whose range contains the key. */
    BTreeNode<K, V> childOf(K key) {
        return children[floorIndex(key, 1)];
    }

    @Override
    BTreeNode<K, V> put(K key, V value, boolean rightmost) {
        int index = floorIndex(key, 1);
        boolean childIsRightmost = rightmost && index == width() - 1;
        BTreeNode<K, V> oldChild = children[index];
        BTreeNode<K, V> child = oldChild.put(key, value, childIsRightmost);
        int newSize = size - oldChild.size + child.size;
        if (!child.needsSplit()) {
            return new BTreeBranch<>(keys, with(children, index, child), newSize);
        }
        int splitIndex = child.splitIndex(childIsRightmost);
        return new BTreeBranch<>(
                insert(keys, index + 1, child.keys[splitIndex]),
                insert(
                        with(children, index, child.slice(0, splitIndex)),
                        index + 1,
                        child.slice(splitIndex, child.width())),
                newSize);
    }

    @Override
    BTreeNode<K, V> remove(K key) {
        int index = floorIndex(key, 1);
        BTreeNode<K, V> oldChild = children[index];
        BTreeNode<K, V> child = oldChild.remove(key);
        if (child == oldChild) {
            return this;
        }
        int newSize = size - oldChild.size + child.size;
        if (child.width() == 0) {
            return new BTreeBranch<>(without(keys, index), without(children, index), newSize);
        }
        BTreeBranch<K, V> changed = new BTreeBranch<>(keys, with(children, index, child), newSize);
        if (child.width() >= MERGE_THRESHOLD) {
            return changed;
        }
        if (changed.canMerge(index)) {
            return changed.mergeChildren(index);
        }
        return changed.canMerge(index - 1) ? changed.mergeChildren(index - 1) : changed;
    }

    @Override
    boolean visit(K from, BiPredicate<K, V> visitor) {
        for (int i = floorIndex(from, 1); i < width(); i++) {
            if (!children[i].visit(from, visitor)) {
                return false;
            }
        }
        return true;
    }

    @Override
    void collect(List<V> values) {
        for (BTreeNode<K, V> child : children) {
            child.collect(values);
        }
    }

    @Override
    BTreeNode<K, V> slice(int from, int to) {
        BTreeNode<K, V>[] sliced = Arrays.copyOfRange(children, from, to);
        return new BTreeBranch<>(Arrays.copyOfRange(keys, from, to), sliced, totalSize(sliced));
    }

    @Override
    BTreeNode<K, V> join(BTreeNode<K, V> right, Object separator) {
        return new BTreeBranch<>(
                join(keys, with(right.keys, 0, separator)),
                join(children, ((BTreeBranch<K, V>) right).children),
                size + right.size);
    }

    /** Returns true if the child at {@code index} and its right sibling fit into one node. */
    private boolean canMerge(int index) {
        return index >= 0
                && index < width() - 1
                && children[index].width() + children[index + 1].width() <= MAX_MERGED_WIDTH;
    }

    private BTreeNode<K, V> mergeChildren(int index) {
        BTreeNode<K, V> merged = children[index].join(children[index + 1], keys[index + 1]);
        return new BTreeBranch<>(
                without(keys, index + 1), with(without(children, index + 1), index, merged), size);
    }

    private static int totalSize(BTreeNode<?, ?>[] nodes) {
        return Arrays.stream(nodes).mapToInt(node -> node.size).sum();
    }
}
