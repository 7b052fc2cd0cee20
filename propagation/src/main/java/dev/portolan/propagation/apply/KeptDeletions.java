package dev.portolan.propagation.apply;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalNotification;

import dev.portolan.controller.Listeners;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The recently deleted templates, policies and Placements that asked to keep their copies. A user
 * may ask for that and delete the template at once, before the copies have their {@link KeepMark}.
 *
 * <p>Thread-safe.
 */
public final class KeptDeletions {
    private static final Duration MEMORY = Duration.ofHours(1);
    private static final long MAX_BYTES = 16L << 20;

    private final Listeners<StoredObject> listeners = new Listeners<>();
    private PersistentMap<ResourceKey, StoredObject> remembered = PersistentMap.empty();

    /** Decides when to forget an object. Evictions run on the calling thread. */
    private final Cache<ResourceKey, StoredObject> expiry =
            CacheBuilder.newBuilder()
                    .expireAfterWrite(MEMORY)
                    .maximumWeight(MAX_BYTES)
                    .weigher((ResourceKey _, StoredObject object) ->
                            Math.toIntExact(object.content().memoryBytes()))
                    .removalListener(this::forget)
                    .build();

    /**
     * @param objects looks up the objects that exist after the event
     */
    public synchronized void onStoreEvent(
            WatchEvent event, Function<ResourceKey, Optional<StoredObject>> objects) {
        StoredObject object = event.object();
        if (event.type() == WatchEvent.Type.ADDED) {
            expiry.invalidate(object.key());
        } else if (event.type() == WatchEvent.Type.DELETED
                && new PropagationControlsReader(objects, remembered).concernsKeeping(object)) {
            remember(object);
        }
    }

    /**
     * Returns the receiver of one list and watch. It tracks the objects that set {@code onDelete}
     * itself, because the store may be ahead of an event. Not thread-safe.
     */
    public Consumer<WatchEvent> newObserver() {
        Map<ResourceKey, StoredObject> controlling = new HashMap<>();
        return event -> {
            StoredObject object = event.object();
            boolean controls =
                    event.type() != WatchEvent.Type.DELETED
                            && !object.key().type().equals(ResourceType.PLACEMENTS)
                            && ControlSettings.of(object).onDelete().isPresent();
            controlling.compute(object.key(), (_, _) -> controls ? object : null);
            onStoreEvent(event, key -> Optional.ofNullable(controlling.get(key)));
        };
    }

    /** Calls a listener, which must not block, with each object that is added from now on. */
    public ResourceStore.Subscription subscribe(Consumer<StoredObject> listener) {
        return listeners.add(listener);
    }

    /** Adds an object, such as one that this node saw deleted as a follower. */
    public synchronized void remember(StoredObject object) {
        expiry.invalidate(object.key());
        remembered = remembered.with(object.key(), object);
        expiry.put(object.key(), object);
        listeners.publish(object);
    }

    /** Returns the last state of each object. */
    public synchronized PersistentMap<ResourceKey, StoredObject> objects() {
        expiry.cleanUp();
        return remembered;
    }

    private synchronized void forget(RemovalNotification<ResourceKey, StoredObject> removal) {
        remembered = remembered.without(Objects.requireNonNull(removal.getKey()));
    }
}
