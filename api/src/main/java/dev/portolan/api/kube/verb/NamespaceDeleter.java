package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The cascading deletion of a namespace: it deletes the contents, and removes the namespace once it
 * is empty. Objects with finalizers are only marked, and keep the namespace terminating. A read for
 * attempt 0 prefers this node's local copy; reads after a conflict are linearizable.
 */
final class NamespaceDeleter {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceDeleter.class);

    /**
     * Repeated sweeps catch objects that controllers created while the namespace was being emptied.
     */
    private static final int MAX_SWEEPS = 5;

    /** The types that outlast the namespace's Pods (KEP-5080), and the overrides of those types. */
    private static final Set<ResourceType> USED_BY_PODS =
            Set.of(
                    ResourceType.NETWORK_POLICIES,
                    ResourceType.SECRETS,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.OVERRIDE_POLICIES);

    private final ResourceStore store;
    private final OptimisticStore access;
    private final InstantSource clock;

    NamespaceDeleter(ResourceStore store, OptimisticStore access, InstantSource clock) {
        this.store = store;
        this.access = access;
        this.clock = clock;
    }

    /**
     * Deletes the contents of a terminating namespace, then the namespace itself if nothing
     * remains.
     */
    DeleteHandler.Deletion deleteWithContents(StoredObject namespace) {
        Namespace name = Namespace.of(namespace.key().name());
        for (int sweep = 0; sweep < MAX_SWEEPS; sweep++) {
            List<StoredObject> objects = objectsIn(name);
            if (objects.isEmpty()) {
                break;
            }

            store.listLocal(ResourceType.PODS, name).forEach(this::removeOrMark);
            if (!store.listLocal(ResourceType.PODS, name).isEmpty()) {
                objects.removeIf(object -> USED_BY_PODS.contains(object.key().type()));
            }
            // A template that outlived its overrides would revert copies that may be kept.
            objects.stream()
                    .sorted(
                            Comparator.comparing(object ->
                                    object.key().type().equals(ResourceType.OVERRIDE_POLICIES)))
                    .forEach(this::removeOrMark);
        }
        return removeIfEmpty(namespace);
    }

    /**
     * Sweeps for a request that has already written. An error would tell its client that nothing
     * has happened, so a sweep that fails is left to the namespace controller.
     */
    DeleteHandler.Deletion sweepAfterWrite(StoredObject namespace) {
        try {
            return deleteWithContents(namespace);
        } catch (StoreException | ApiException e) {
            LOG.info(
                    "event=namespace-sweep-deferred namespace={} reason=\"{}\"",
                    namespace.key().name(),
                    e.getMessage());
            return new DeleteHandler.Deletion.Terminating(namespace);
        }
    }

    /** Implements {@link VerbDispatcher#deleteAll}. */
    boolean deleteAll(ResourceType type, BooleanSupplier stillWanted) {
        List<StoredObject> objects =
                store.list(type, Namespace.NONE, ReadConsistency.LINEARIZABLE).items();
        if (!stillWanted.getAsBoolean()) {
            return false;
        }
        // An object that changes meanwhile is left for the next call.
        objects.forEach(this::tryRemoveOrMark);
        objects.stream()
                .map(object -> object.key().namespace())
                .distinct()
                .forEach(this::finishDeletion);
        return store.list(type, Namespace.NONE, ReadConsistency.LINEARIZABLE).items().isEmpty();
    }

    /**
     * Removes a terminating namespace if no finalizer holds it any more. Loops may have written to
     * it since the last sweep, for example events, so it is swept again.
     */
    void finishDeletion(Namespace namespace) {
        if (namespace.isNone()) {
            return;
        }
        ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, namespace.name());
        access.readLocal(key)
                .filter(object -> ObjectFields.isTerminating(object.content()))
                .filter(_ ->
                        objectsIn(namespace).stream()
                                .allMatch(object ->
                                        ObjectFields.finalizers(object.content()).isEmpty()))
                .ifPresent(this::sweepAfterWrite);
    }

    private DeleteHandler.Deletion removeIfEmpty(StoredObject marked) {
        ResourceKey key = marked.key();
        StoredObject latest = access.readForAttempt(key, 0).orElse(null);
        for (int attempt = 0; latest != null && attempt < OptimisticStore.MAX_ATTEMPTS; attempt++) {
            List<StoredObject> remaining = objectsIn(Namespace.of(key.name()));
            if (NamespaceDeletionStatus.hasFinalizer(latest.content()) || !remaining.isEmpty()) {
                Document reported =
                        NamespaceDeletionStatus.report(
                                latest.content(), remaining, clock.instant());
                // After a conflict, the namespace controller reports again.
                return new DeleteHandler.Deletion.Terminating(
                        reported.equals(latest.content())
                                ? latest
                                : access.tryReplace(latest, reported).orElse(latest));
            }
            Optional<StoredObject> removed = access.tryRemove(latest);
            if (removed.isPresent()) {
                return new DeleteHandler.Deletion.Removed(removed.get());
            }
            latest = access.readForAttempt(key, 1).orElse(null);
        }
        if (latest != null) {
            return new DeleteHandler.Deletion.Terminating(latest);
        }
        // Another request or a controller has finished the deletion.
        return new DeleteHandler.Deletion.Removed(marked);
    }

    private void removeOrMark(StoredObject listed) {
        for (int attempt = 0; attempt < OptimisticStore.MAX_ATTEMPTS; attempt++) {
            StoredObject object = access.readForAttempt(listed.key(), attempt).orElse(null);
            if (object == null || tryRemoveOrMark(object)) {
                return;
            }
        }
    }

    private boolean tryRemoveOrMark(StoredObject object) {
        List<String> finalizers = ObjectFields.finalizers(object.content());
        if (finalizers.isEmpty()) {
            return access.tryRemove(object).isPresent();
        }
        return ObjectFields.isTerminating(object.content())
                || access.tryReplace(
                                object,
                                MetadataRules.markForDeletion(
                                        object.content(), finalizers, clock.instant()))
                        .isPresent();
    }

    private List<StoredObject> objectsIn(Namespace namespace) {
        List<StoredObject> objects = new ArrayList<>();
        for (ResourceType type : store.types()) {
            store.listLocal(type, namespace).stream()
                    // Never delete cluster-scoped objects, even if a store includes them in a
                    // namespaced list.
                    .filter(object -> object.key().namespace().equals(namespace))
                    .filter(object -> !object.isDerived())
                    .forEach(objects::add);
        }
        return objects;
    }
}
