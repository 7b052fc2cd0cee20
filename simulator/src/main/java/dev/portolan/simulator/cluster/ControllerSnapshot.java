package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable snapshot of a simulated member's objects, the input of its controllers. Resource
 * types may be listed at slightly different revisions. Updates are conditional on the revision
 * read, so a stale snapshot overwrites nothing.
 */
final class ControllerSnapshot {
    private final Revision revision;
    private final Map<ResourceType, SortedMap<ResourceKey, StoredObject>> objects;
    private final Map<String, List<StoredObject>> byOwner = new HashMap<>();
    private final Map<String, StoredObject> byUid = new HashMap<>();

    private ControllerSnapshot(
            Revision revision, Map<ResourceType, SortedMap<ResourceKey, StoredObject>> objects) {
        this.revision = revision;
        this.objects = objects;
        objects.values().forEach(ofType -> ofType.values().forEach(this::index));
    }

    private void index(StoredObject object) {
        byUid.put(object.content().uid(), object);
        for (JsonNode reference : object.content().at("metadata", "ownerReferences")) {
            byOwner.computeIfAbsent(reference.path("uid").asText(), _ -> new ArrayList<>())
                    .add(object);
        }
    }

    /** Lists all objects in the store, at {@link #revision()} or slightly later. */
    static ControllerSnapshot of(ResourceStore store) {
        Revision revision = store.revision();
        Map<ResourceType, SortedMap<ResourceKey, StoredObject>> objects = new HashMap<>();
        for (ResourceType type : store.types()) {
            SortedMap<ResourceKey, StoredObject> ofType = new TreeMap<>();
            store.listLocal(type, Namespace.NONE)
                    .forEach(object -> ofType.put(object.key(), object));
            objects.put(type, ofType);
        }
        return new ControllerSnapshot(revision, objects);
    }

    /** Returns the store revision at which listing began. */
    Revision revision() {
        return revision;
    }

    /** Returns the objects of all types. */
    List<StoredObject> all() {
        return objects.values().stream().flatMap(ofType -> ofType.values().stream()).toList();
    }

    /** Returns all objects of a type, sorted by key. */
    List<StoredObject> list(ResourceType type) {
        return List.copyOf(objects.getOrDefault(type, new TreeMap<>()).values());
    }

    List<StoredObject> listInNamespace(ResourceType type, Namespace namespace) {
        return list(type).stream()
                .filter(object -> object.key().namespace().equals(namespace))
                .toList();
    }

    Optional<StoredObject> get(ResourceType type, Namespace namespace, String name) {
        return Optional.ofNullable(objects.get(type))
                .map(ofType -> ofType.get(new ResourceKey(type, namespace, name)));
    }

    /**
     * Returns the objects with an owner reference to {@code owner}, sorted by key within each type.
     */
    List<StoredObject> ownedBy(StoredObject owner) {
        return byOwner.getOrDefault(owner.content().uid(), List.of());
    }

    /** Returns the objects of one type whose controller is {@code owner}. */
    List<StoredObject> controlledBy(StoredObject owner, ResourceType type) {
        return ownedBy(owner).stream()
                .filter(object -> object.key().type().equals(type))
                .filter(object -> controls(owner, object))
                .toList();
    }

    private static boolean controls(StoredObject owner, StoredObject object) {
        return object.content().items("metadata", "ownerReferences").stream()
                .filter(reference -> reference.path("controller").asBoolean())
                .anyMatch(
                        reference -> reference.path("uid").asText().equals(owner.content().uid()));
    }

    /** Returns all objects by UID. */
    Map<String, StoredObject> byUid() {
        return byUid;
    }
}
