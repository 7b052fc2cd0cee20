package dev.portolan.model.collection;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An immutable sorted map, implemented as a B+ tree with path copying so that versions share
 * structure. Get, put and remove take logarithmic time. Nodes are wide because CPU cache misses
 * dominate the cost. Decision 0014 compares it with libraries.
 */
public final class PersistentSortedMap<K extends Comparable<? super K>, V> {
    private static final PersistentSortedMap<?, ?> EMPTY =
            new PersistentSortedMap<>(new BTreeLeaf<Integer, Object>(new Object[0], new Object[0]));

    private final BTreeNode<K, V> root;

    private PersistentSortedMap(BTreeNode<K, V> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked")
    public static <K extends Comparable<? super K>, V> PersistentSortedMap<K, V> empty() {
        return (PersistentSortedMap<K, V>) EMPTY;
    }

    /**
     * Builds a map from sorted entries in linear time.
     *
     * @throws IllegalArgumentException if the keys are not strictly ascending
     */
    public static <K extends Comparable<? super K>, V> PersistentSortedMap<K, V> ofAscending(
            List<Map.Entry<K, V>> entries) {
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i - 1).getKey().compareTo(entries.get(i).getKey()) >= 0) {
                throw new IllegalArgumentException(
                        "keys must be strictly ascending: "
                                + entries.get(i).getKey()
                                + " follows "
                                + entries.get(i - 1).getKey());
            }
        }
        if (entries.isEmpty()) {
            return empty();
        }
        List<BTreeNode<K, V>> level = partition(entries).map(PersistentSortedMap::leaf).toList();
        while (level.size() > 1) {
            level = partition(level).<BTreeNode<K, V>>map(BTreeBranch::of).toList();
        }
        return new PersistentSortedMap<>(level.getFirst());
    }

    private static <T> Stream<List<T>> partition(List<T> items) {
        return IntStream.iterate(0, from -> from < items.size(), from -> from + BTreeNode.MAX_WIDTH)
                .mapToObj(from ->
                        items.subList(from, Math.min(from + BTreeNode.MAX_WIDTH, items.size())));
    }

    private static <K extends Comparable<? super K>, V> BTreeNode<K, V> leaf(
            List<Map.Entry<K, V>> entries) {
        return new BTreeLeaf<>(
                entries.stream().map(Map.Entry::getKey).toArray(),
                entries.stream().map(Map.Entry::getValue).toArray());
    }

    public int size() {
        return root.size;
    }

    public boolean isEmpty() {
        return root.size == 0;
    }

    public Optional<V> get(K key) {
        BTreeLeaf<K, V> leaf = leafOf(key);
        int index = leaf.floorIndex(key, 0);
        return leaf.hasKeyAt(index, key) ? Optional.of(leaf.value(index)) : Optional.empty();
    }

    private BTreeLeaf<K, V> leafOf(K key) {
        BTreeNode<K, V> node = root;
        while (node instanceof BTreeBranch<K, V> branch) {
            node = branch.childOf(key);
        }
        return (BTreeLeaf<K, V>) node;
    }

    public PersistentSortedMap<K, V> put(K key, V value) {
        BTreeNode<K, V> newRoot = root.put(key, value, true);
        if (newRoot.needsSplit()) {
            int splitIndex = newRoot.splitIndex(true);
            newRoot =
                    BTreeBranch.of(
                            List.of(
                                    newRoot.slice(0, splitIndex),
                                    newRoot.slice(splitIndex, newRoot.width())));
        }
        return new PersistentSortedMap<>(newRoot);
    }

    public PersistentSortedMap<K, V> remove(K key) {
        BTreeNode<K, V> newRoot = root.remove(key);
        if (newRoot == root) {
            return this;
        }
        while (newRoot instanceof BTreeBranch<K, V> branch && branch.width() == 1) {
            newRoot = branch.child(0);
        }
        return newRoot.width() == 0 ? empty() : new PersistentSortedMap<>(newRoot);
    }

    /** Returns the entry with the smallest key greater than or equal to {@code key}. */
    public Optional<Map.Entry<K, V>> ceiling(K key) {
        List<Map.Entry<K, V>> found = new ArrayList<>(1);
        visitFrom(
                key,
                (entryKey, value) -> {
                    found.add(Map.entry(entryKey, value));
                    return false;
                });
        return found.stream().findFirst();
    }

    /** Returns the entry with the smallest key. */
    public Optional<Map.Entry<K, V>> first() {
        BTreeNode<K, V> node = root;
        while (node instanceof BTreeBranch<K, V> branch) {
            node = branch.child(0);
        }
        BTreeLeaf<K, V> leaf = (BTreeLeaf<K, V>) node;
        return isEmpty() ? Optional.empty() : Optional.of(Map.entry(leaf.key(0), leaf.value(0)));
    }

    /**
     * Visits entries in ascending order, starting at {@code key}, until {@code visitor} returns
     * false.
     */
    public void visitFrom(K key, BiPredicate<K, V> visitor) {
        var _ = root.visit(key, visitor);
    }

    /** Returns all values in key order. */
    public List<V> values() {
        List<V> values = new ArrayList<>(size());
        root.collect(values);
        return values;
    }

    /** Visits all entries in ascending order. */
    void forEach(BiConsumer<K, V> visitor) {
        first().ifPresent(first ->
                visitFrom(
                        first.getKey(),
                        (key, value) -> {
                            visitor.accept(key, value);
                            return true;
                        }));
    }

    /**
     * Returns the keys that only one map has, or whose values are not the same. Subtrees that both
     * maps share are skipped, so for two versions of one map, the cost is that of the updates
     * between them.
     */
    Set<K> changedKeys(PersistentSortedMap<K, V> other, BiPredicate<V, V> isSame) {
        Set<K> changed = new HashSet<>();
        var ours = new BTreeCursor<>(root);
        var theirs = new BTreeCursor<>(other.root);
        while (!ours.isAtEnd() || !theirs.isAtEnd()) {
            if (!ours.tryAlignWith(theirs)) {
                int order = ours.compareKeys(theirs);
                if (order != 0 || !isSame.test(ours.value(), theirs.value())) {
                    changed.add(order < 0 ? ours.key() : theirs.key());
                }
                if (order <= 0) {
                    ours.advance();
                }
                if (order >= 0) {
                    theirs.advance();
                }
            }
        }
        return changed;
    }
}
