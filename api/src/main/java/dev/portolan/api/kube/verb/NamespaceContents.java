package dev.portolan.api.kube.verb;

import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The cascading deletion of a namespace: it deletes the contents, and removes the namespace once it is empty.
 */
final class NamespaceContents {
    /**
 * Repeated sweeps catch objects that were created while the namespace was being emptied.
 */
    private static final int ROUNDS = 5;

    private final ResourceStore store;
    private final StoreAccess access;
    private final InstantSource clock;

    NamespaceContents(ResourceStore store, StoreAccess access, InstantSource clock) {
        this.store = store;
        this.access = access;
        this.clock = clock;
    }

    /**
 * Deletes the contents of a terminating namespace, then the namespace itself if nothing remains.
 */
    Deletes.Deletion remove(StoredObject namespace) {
        Namespace name = Namespace.of(namespace.key().name());
        for (int round = 0; round < ROUNDS; round++) {
            List<StoredObject> objects = objectsIn(name);
            if (objects.isEmpty()) {
                break;
            }
            objects.forEach(this::removeOrMark);
        }
        return removeIfEmpty(namespace);
    }

    /**
 * Removes a terminating namespace if its last object has just been removed.
 */
    void settle(Namespace namespace) {
        if (namespace.isNone()) {
            return;
        }
        ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, namespace.name());
        access.current(key, 0)
                .filter(object -> MetadataRules.isDying(object.content()))
                .ifPresent(this::removeIfEmpty);
    }

    private Deletes.Deletion removeIfEmpty(StoredObject marked) {
        ResourceKey key = marked.key();
        StoredObject last = access.current(key, 0).orElse(null);
        for (int attempt = 0; last != null && attempt < StoreAccess.ATTEMPTS; attempt++) {
            if (!MetadataRules.finalizers(last.content()).isEmpty()
                    || !objectsIn(Namespace.of(key.name())).isEmpty()) {
                return new Deletes.Deletion.Marked(last);
            }
            Optional<StoredObject> removed = access.remove(last);
            if (removed.isPresent()) {
                return new Deletes.Deletion.Removed(removed.get());
            }
            last = access.current(key, 1).orElse(null);
        }
        if (last != null) {
            throw Failures.modified(key);
        }
        // Another request or a controller has finished the deletion.
        return new Deletes.Deletion.Removed(marked);
    }

    private void removeOrMark(StoredObject listed) {
        for (int attempt = 0; attempt < StoreAccess.ATTEMPTS; attempt++) {
            StoredObject object = access.current(listed.key(), attempt).orElse(null);
            if (object == null || done(object)) {
                return;
            }
        }
    }

    private boolean done(StoredObject object) {
        List<String> finalizers = MetadataRules.finalizers(object.content());
        if (finalizers.isEmpty()) {
            return access.remove(object).isPresent();
        }
        return MetadataRules.isDying(object.content())
                || access.replace(
                                object,
                                MetadataRules.dying(object.content(), finalizers, clock.instant()))
                        .isPresent();
    }

    private List<StoredObject> objectsIn(Namespace namespace) {
        List<StoredObject> objects = new ArrayList<>();
        for (ResourceType type : store.types()) {
            store.list(type, namespace, ReadLevel.LOCAL).items().stream()
                    // Never delete cluster-scoped objects, even if a store includes them in a
                    // namespaced list.
                    .filter(object -> object.key().namespace().equals(namespace))
                    .forEach(objects::add);
        }
        return objects;
    }
}
