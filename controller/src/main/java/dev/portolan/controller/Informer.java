package dev.portolan.controller;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A typed cache of watched objects, with indexes, like client-go's indexer. A reconciler feeds it
 * in {@link Reconciler#observe}, so it is complete before the first reconciliation. Thread-safe.
 *
 * @param <T> the immutable view of an object
 */
public final class Informer<T> {
    private final Function<StoredObject, Optional<T>> decoder;

    // Guarded by this, with the indexes' entries.
    private final Map<ResourceKey, T> views = new HashMap<>();
    private final List<Index<?>> indexes = new ArrayList<>();

    /**
     * @param decoder returns the view of an object, or empty to leave it out
     */
    public Informer(Function<StoredObject, Optional<T>> decoder) {
        this.decoder = decoder;
    }

    /** Adds an index by a pure function of the view. */
    public synchronized <I> Index<I> indexBy(Function<T, I> indexer) {
        var index = new Index<>(indexer);
        views.forEach(index::add);
        indexes.add(index);
        return index;
    }

    /**
     * Follows a change, and returns the object's views before and after it, as far as they exist.
     * If the decoder throws, the last view stays.
     */
    public synchronized List<T> observe(WatchEvent event) {
        ResourceKey key = event.object().key();
        Optional<T> after =
                event.type() == WatchEvent.Type.DELETED
                        ? Optional.empty()
                        : decoder.apply(event.object());
        List<T> changed = new ArrayList<>();
        T before = views.remove(key);
        if (before != null) {
            indexes.forEach(index -> index.remove(key, before));
            changed.add(before);
        }
        after.ifPresent(view -> {
            views.put(key, view);
            indexes.forEach(index -> index.add(key, view));
            changed.add(view);
        });
        return changed;
    }

    /** The views by one of their properties. */
    public final class Index<I> {
        private final Function<T, I> indexer;
        private final SetMultimap<I, ResourceKey> keys =
                MultimapBuilder.hashKeys().treeSetValues().build();

        private Index(Function<T, I> indexer) {
            this.indexer = indexer;
        }

        /** Returns the views with a value, in the order of their keys. */
        public List<T> get(I value) {
            return get(value, Integer.MAX_VALUE);
        }

        /** Returns the first {@code limit} views with a value, without reading the others. */
        public List<T> get(I value, int limit) {
            synchronized (Informer.this) {
                return keys.get(value).stream()
                        .limit(limit)
                        .map(key -> Objects.requireNonNull(views.get(key)))
                        .toList();
            }
        }

        private void add(ResourceKey key, T view) {
            keys.put(indexer.apply(view), key);
        }

        private void remove(ResourceKey key, T view) {
            keys.remove(indexer.apply(view), key);
        }
    }
}
