package dev.portolan.control.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An immutable sorted map, implemented as a B+ tree with path copying so that versions share structure. Get, put and remove take logarithmic time. Nodes are wide because CPU cache misses dominate the cost.
 */
final class SortedTree<K extends Comparable<? super K>, V> {
    private static final SortedTree<?, ?> EMPTY =
            new SortedTree<>(new TreeLeaf<Integer, Object>(new Object[0], new Object[0]));

    private final TreeNode<K, V> root;

    private SortedTree(TreeNode<K, V> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked")
    static <K extends Comparable<? super K>, V> SortedTree<K, V> empty() {
        return (SortedTree<K, V>) EMPTY;
    }

    /**
 * Builds a map from sorted entries in linear time.
 * @throws IllegalArgumentException if the keys are not strictly ascending
 */
    static <K extends Comparable<? super K>, V> SortedTree<K, V> ofAscending(
            List<Map.Entry<K, V>> entries) {
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i - 1).getKey().compareTo(entries.get(i).getKey()) >= 0) {
                throw new IllegalArgumentException(
                        "keys must be strictly ascending: " + entries.get(i).getKey() + " follows " + entries.get(i - 1).getKey());
            }
        }
        if (entries.isEmpty()) {
            return empty();
        }
        List<TreeNode<K, V>> level = parts(entries).map(SortedTree::leaf).toList();
        while (level.size() > 1) {
            level = parts(level).<TreeNode<K, V>>map(TreeBranch::of).toList();
        }
        return new SortedTree<>(level.getFirst());
    }

    private static <T> Stream<List<T>> parts(List<T> all) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + TreeNode.WIDEST)
                .mapToObj(from -> all.subList(from, Math.min(from + TreeNode.WIDEST, all.size())));
    }

    private static <K extends Comparable<? super K>, V> TreeNode<K, V> leaf(
            List<Map.Entry<K, V>> entries) {
        return new TreeLeaf<>(
                entries.stream().map(Map.Entry::getKey).toArray(),
                entries.stream().map(Map.Entry::getValue).toArray());
    }

    int size() {
        return root.size;
    }

    boolean isEmpty() {
        return root.size == 0;
    }

    Optional<V> get(K key) {
        TreeLeaf<K, V> leaf = leafOf(key);
        int index = leaf.floor(key, 0);
        return leaf.holds(index, key) ? Optional.of(leaf.value(index)) : Optional.empty();
    }

    private TreeLeaf<K, V> leafOf(K key) {
        TreeNode<K, V> node = root;
        while (node instanceof TreeBranch<K, V> branch) {
            node = branch.childOf(key);
        }
        return (TreeLeaf<K, V>) node;
    }

    SortedTree<K, V> put(K key, V value) {
        TreeNode<K, V> next = root.put(key, value, true);
        if (next.isTooWide()) {
            int middle = next.middle(true);
            next = TreeBranch.of(List.of(next.part(0, middle), next.part(middle, next.width())));
        }
        return new SortedTree<>(next);
    }

    SortedTree<K, V> remove(K key) {
        TreeNode<K, V> next = root.remove(key);
        if (next == root) {
            return this;
        }
        while (next instanceof TreeBranch<K, V> branch && branch.width() == 1) {
            next = branch.child(0);
        }
        return next.width() == 0 ? empty() : new SortedTree<>(next);
    }

    /**
 * Returns the entry with the smallest key greater than or equal to {@code key}.
 */
    Optional<Map.Entry<K, V>> ceiling(K key) {
        List<Map.Entry<K, V>> found = new ArrayList<>(1);
        visitFrom(
                key,
                (next, value) -> {
                    found.add(Map.entry(next, value));
                    return false;
                });
        return found.stream().findFirst();
    }

    /**
 * Returns the entry with the smallest key.
 */
    Optional<Map.Entry<K, V>> first() {
        TreeNode<K, V> node = root;
        while (node instanceof TreeBranch<K, V> branch) {
            node = branch.child(0);
        }
        TreeLeaf<K, V> leaf = (TreeLeaf<K, V>) node;
        return isEmpty() ? Optional.empty() : Optional.of(Map.entry(leaf.key(0), leaf.value(0)));
    }

    /**
 * Visits entries in ascending order, starting at {@code key}, until {@code visitor} returns false.
 */
    void visitFrom(K key, BiPredicate<K, V> visitor) {
        var _ = root.visit(key, visitor);
    }

    /**
 * Returns all values in key order.
 */
    List<V> values() {
        List<V> values = new ArrayList<>(size());
        root.collect(values);
        return values;
    }
}
