package dev.portolan.control.state;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * An inner node of the B+ tree behind {@link SortedTree}; all children have the same height. {@code keys[i]} is greater than every key in child {@code i - 1} and at most the smallest key in child {@code i}. Lookups ignore {@code keys[0]}.
 */
final class TreeBranch<K extends Comparable<? super K>, V> extends TreeNode<K, V> {
    /**
 * A child narrower than this is merged with a sibling if their combined width is at most {@link #JOINED}.
 */
    private static final int NARROW = WIDEST / 4;

    private static final int JOINED = WIDEST * 3 / 4;

    private final TreeNode<K, V>[] children;

    TreeBranch(Object[] keys, TreeNode<K, V>[] children, int size) {
        super(keys, size);
        this.children = children;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static <K extends Comparable<? super K>, V> TreeBranch<K, V> of(List<TreeNode<K, V>> nodes) {
        return new TreeBranch<K, V>(
                nodes.stream().map(node -> node.keys[0]).toArray(),
                (TreeNode<K, V>[]) nodes.toArray(new TreeNode[0]),
                nodes.stream().mapToInt(node -> node.size).sum());
    }

    TreeNode<K, V> child(int index) {
        return children[index];
    }

    /**
 * Returns the child whose range contains the key.
 */
    TreeNode<K, V> childOf(K key) {
        return children[floor(key, 1)];
    }

    @Override
    TreeNode<K, V> put(K key, V value, boolean last) {
        int index = floor(key, 1);
        boolean atEdge = last && index == width() - 1;
        TreeNode<K, V> before = children[index];
        TreeNode<K, V> child = before.put(key, value, atEdge);
        int grown = size - before.size + child.size;
        if (!child.isTooWide()) {
            return new TreeBranch<>(keys, with(children, index, child), grown);
        }
        int middle = child.middle(atEdge);
        return new TreeBranch<>(
                insert(keys, index + 1, child.keys[middle]),
                insert(
                        with(children, index, child.part(0, middle)),
                        index + 1,
                        child.part(middle, child.width())),
                grown);
    }

    @Override
    TreeNode<K, V> remove(K key) {
        int index = floor(key, 1);
        TreeNode<K, V> before = children[index];
        TreeNode<K, V> child = before.remove(key);
        if (child == before) {
            return this;
        }
        int left = size - before.size + child.size;
        if (child.width() == 0) {
            return new TreeBranch<>(without(keys, index), without(children, index), left);
        }
        TreeBranch<K, V> changed = new TreeBranch<>(keys, with(children, index, child), left);
        if (child.width() >= NARROW) {
            return changed;
        }
        if (changed.canJoin(index)) {
            return changed.joined(index);
        }
        return changed.canJoin(index - 1) ? changed.joined(index - 1) : changed;
    }

    @Override
    boolean visit(K from, BiPredicate<K, V> visitor) {
        for (int i = floor(from, 1); i < width(); i++) {
            if (!children[i].visit(from, visitor)) {
                return false;
            }
        }
        return true;
    }

    @Override
    void collect(List<V> values) {
        for (TreeNode<K, V> child : children) {
            child.collect(values);
        }
    }

    @Override
    TreeNode<K, V> part(int from, int to) {
        TreeNode<K, V>[] some = Arrays.copyOfRange(children, from, to);
        return new TreeBranch<>(Arrays.copyOfRange(keys, from, to), some, size(some));
    }

    @Override
    TreeNode<K, V> join(TreeNode<K, V> right, Object between) {
        return new TreeBranch<>(
                join(keys, with(right.keys, 0, between)),
                join(children, ((TreeBranch<K, V>) right).children),
                size + right.size);
    }

    /**
 * Returns true if the child at {@code index} and its right sibling fit into one node.
 */
    private boolean canJoin(int index) {
        return index >= 0
                && index < width() - 1
                && children[index].width() + children[index + 1].width() <= JOINED;
    }

    private TreeNode<K, V> joined(int index) {
        TreeNode<K, V> both = children[index].join(children[index + 1], keys[index + 1]);
        return new TreeBranch<>(
                without(keys, index + 1), with(without(children, index + 1), index, both), size);
    }

    private static int size(TreeNode<?, ?>[] nodes) {
        return Arrays.stream(nodes).mapToInt(node -> node.size).sum();
    }
}
