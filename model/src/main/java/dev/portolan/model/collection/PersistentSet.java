package dev.portolan.model.collection;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The keys of a {@link PersistentSortedMap} as an unmodifiable, sorted {@link Set}. Thread-safe.
 */
public final class PersistentSet<E extends Comparable<? super E>> extends AbstractSet<E> {
    private final PersistentSortedMap<E, Object> tree;

    PersistentSet(PersistentSortedMap<E, Object> tree) {
        this.tree = tree;
    }

    public static <E extends Comparable<? super E>> PersistentSet<E> empty() {
        return new PersistentSet<>(PersistentSortedMap.<E, Object>empty());
    }

    /** Returns a set with the same elements. Copying a persistent set is free. */
    public static <E extends Comparable<? super E>> PersistentSet<E> copyOf(Set<E> set) {
        return set instanceof PersistentSet<E> persistent
                ? persistent
                : PersistentMap.copyOf(Maps.asMap(set, _ -> true)).keySet();
    }

    /** Returns the elements that only one set has, at the cost of the updates between them. */
    public static <E extends Comparable<? super E>> Set<E> changedElements(
            Set<E> before, Set<E> after) {
        return copyOf(before).tree.changedKeys(copyOf(after).tree, (_, _) -> true);
    }

    /** Returns a version with or without an element; this one if nothing changes. */
    public PersistentSet<E> updated(E element, boolean present) {
        if (contains(element) == present) {
            return this;
        }
        return new PersistentSet<>(present ? tree.put(element, true) : tree.remove(element));
    }

    /** Returns the smallest element that is at least {@code from}. */
    public Optional<E> ceiling(E from) {
        return tree.ceiling(from).map(Map.Entry::getKey);
    }

    /** Returns the elements from {@code from} on, up to the first that fails the test. */
    public List<E> range(E from, Predicate<E> isInRange) {
        List<E> elements = new ArrayList<>();
        tree.visitFrom(from, (element, _) -> isInRange.test(element) && elements.add(element));
        return elements;
    }

    /**
     * @throws ClassCastException if the element has another type
     */
    @Override
    @SuppressWarnings("unchecked")
    public boolean contains(Object element) {
        return tree.get((E) element).isPresent();
    }

    @Override
    public Iterator<E> iterator() {
        List<E> elements = new ArrayList<>(size());
        tree.forEach((element, _) -> elements.add(element));
        return Collections.unmodifiableList(elements).iterator();
    }

    @Override
    public int size() {
        return tree.size();
    }

    @Override
    @SuppressWarnings("unchecked")
    public boolean equals(@Nullable Object other) {
        return other instanceof PersistentSet<?> set
                ? size() == set.size() && changedElements(this, (PersistentSet<E>) set).isEmpty()
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
