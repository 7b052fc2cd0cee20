package dev.portolan.members.informer;

import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A store for a fabric8 informer that keeps only the needed fields of each object, within a memory
 * budget. The informer adds objects while it reads a list page, so complete objects never pile up.
 * Lookups by the informer return stubs with only a namespace and name. Thread-safe.
 *
 * <p>The store announces changes itself and hides them from the informer, whose queue for event
 * handlers has no bound. The client reads the next event only after the store returns, which
 * applies backpressure to a fast member.
 */
final class InformerStore<V> extends NameOnlyItemStore {
    /** The method of the budget that charges a change of a cached value. */
    @FunctionalInterface
    interface Charge<V> {
        InformerCacheBudget.Admission tryReplace(
                ResourceKey key, @Nullable V before, @Nullable V after);
    }

    private static final int BYTES_PER_LISTED_KEY = 96;

    private final long maxBytes;
    private final Charge<V> budget;
    private final BiFunction<ResourceKey, GenericKubernetesResource, Optional<V>> reducer;
    private final Supplier<String> syncedVersion;
    private final Runnable onChange;
    private volatile PersistentMap<ResourceKey, V> objects = PersistentMap.empty();
    private volatile boolean overflowed;

    // guarded by this
    private boolean closed;
    private long listedKeyBytes;
    private String listedAfter = "";

    /**
     * @param syncedVersion returns the resourceVersion of the informer's last complete list or
     *     watch event; empty before the first
     */
    InformerStore(
            ResourceType type,
            long maxBytes,
            Charge<V> budget,
            BiFunction<ResourceKey, GenericKubernetesResource, Optional<V>> reducer,
            Supplier<String> syncedVersion,
            Runnable onChange) {
        super(type);
        this.onChange = onChange;
        this.maxBytes = maxBytes;
        this.budget = budget;
        this.reducer = reducer;
        this.syncedVersion = syncedVersion;
    }

    /** Returns the current version. */
    Map<ResourceKey, V> objects() {
        return objects;
    }

    /** Returns true if the member's budget was exceeded. The store then ignores all changes. */
    boolean hasOverflowed() {
        return overflowed;
    }

    /** Releases the budget, and ignores all later changes. */
    synchronized void close() {
        if (!closed) {
            closed = true;
            objects.forEach((key, object) -> budget.tryReplace(key, object, null));
        }
    }

    /** Returns the object as its own predecessor, so that the informer queues no event. */
    @Override
    public GenericKubernetesResource put(String key, GenericKubernetesResource object) {
        store(key, object);
        onChange.run();
        return object;
    }

    private synchronized void store(String key, GenericKubernetesResource object) {
        // Until a list ends, the informer holds its keys, also those of objects that are dropped
        // here. Only the objects of a list arrive without a change of the synced version.
        String version = syncedVersion.get();
        if (!version.equals(listedAfter)) {
            listedAfter = version;
            listedKeyBytes = 0;
        }
        listedKeyBytes += BYTES_PER_LISTED_KEY + key.length();
        if (listedKeyBytes > maxBytes) {
            overflowed = true;
        }
        ResourceKey parsed = parseKey(key);
        replace(parsed, reducer.apply(parsed, object).orElse(null));
    }

    /** Returns null, so that the informer queues no event. */
    @Override
    public @Nullable GenericKubernetesResource remove(String key) {
        boolean wasCached = objects.containsKey(parseKey(key));
        replace(parseKey(key), null);
        if (wasCached) {
            onChange.run();
        }
        return null;
    }

    @Override
    public @Nullable GenericKubernetesResource get(String key) {
        return objects.containsKey(parseKey(key)) ? nameOnlyObject(parseKey(key)) : null;
    }

    @Override
    public Stream<String> keySet() {
        return values().map(this::getKey);
    }

    @Override
    public Stream<GenericKubernetesResource> values() {
        return objects.keySet().stream().map(InformerStore::nameOnlyObject);
    }

    @Override
    public int size() {
        return objects.size();
    }

    /**
     * Stores an object, or removes it if it is null. If only its namespace is over budget, the
     * change is dropped and the store stays usable.
     */
    private synchronized void replace(ResourceKey key, @Nullable V object) {
        if (closed || overflowed) {
            return;
        }
        switch (budget.tryReplace(key, objects.get(key), object)) {
            case ACCEPTED -> objects = objects.updated(key, Optional.ofNullable(object));
            case NAMESPACE_FULL -> {}
            case MEMBER_FULL -> overflowed = true;
        }
    }
}
