package dev.portolan.api.admission.dynamic;

import com.google.common.collect.Lists;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The compiled form of all stored objects of one type. Each revision of an object is compiled once.
 * It has no watch, so it is never behind this node's copy of the store. Thread-safe.
 */
final class CompiledObjects<T> {
    private record Snapshot<T>(List<Revision> revisions, List<T> values) {}

    private final ResourceStore store;
    private final ResourceType type;
    private final Function<Document, T> compiler;

    /** Replaced only under this object's lock. */
    private volatile Snapshot<T> snapshot = new Snapshot<>(List.of(), List.of());

    CompiledObjects(ResourceStore store, ResourceType type, Function<Document, T> compiler) {
        this.store = store;
        this.type = type;
        this.compiler = compiler;
    }

    /**
     * Returns the objects in the order of their names. Without any, this is one lookup in memory.
     */
    List<T> current() {
        List<StoredObject> objects = store.listLocal(type, Namespace.NONE);
        if (objects.isEmpty()) {
            return List.of();
        }
        Snapshot<T> known = snapshot;
        return known.revisions().equals(Lists.transform(objects, StoredObject::revision))
                ? known.values()
                : update(objects);
    }

    private synchronized List<T> update(List<StoredObject> objects) {
        Map<Revision, T> known = new HashMap<>();
        for (int i = 0; i < snapshot.values().size(); i++) {
            known.put(snapshot.revisions().get(i), snapshot.values().get(i));
        }
        List<T> values =
                objects.stream()
                        .map(object ->
                                known.computeIfAbsent(
                                        object.revision(), _ -> compiler.apply(object.content())))
                        .toList();
        snapshot = new Snapshot<>(objects.stream().map(StoredObject::revision).toList(), values);
        return values;
    }
}
