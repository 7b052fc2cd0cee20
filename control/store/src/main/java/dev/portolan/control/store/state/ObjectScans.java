package dev.portolan.control.store.state;

import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.List;

/** Range scans over the stored objects, whose keys sort by type, namespace and name. */
final class ObjectScans {
    private ObjectScans() {}

    /** Lists a type in one namespace or, for {@link Namespace#NONE}, in all. */
    static List<StoredObject> list(
            PersistentSortedMap<ResourceKey, StoredObject> objects,
            ResourceType type,
            Namespace namespace) {
        List<StoredObject> items = new ArrayList<>();
        objects.visitFrom(
                new ResourceKey(type, namespace, ""),
                (key, object) -> {
                    boolean inRange =
                            key.type().equals(type)
                                    && (namespace.isNone() || key.namespace().equals(namespace));
                    if (inRange) {
                        items.add(object);
                    }
                    return inRange;
                });
        return items;
    }

    /** Returns the types that have objects, with one lookup per type. */
    static List<ResourceType> types(PersistentSortedMap<ResourceKey, StoredObject> objects) {
        List<ResourceType> types = new ArrayList<>();
        ResourceType from = new ResourceType("", "");
        while (true) {
            var next = objects.ceiling(new ResourceKey(from, Namespace.NONE, ""));
            if (next.isEmpty()) {
                return types;
            }
            ResourceType type = next.get().getKey().type();
            types.add(type);
            from = new ResourceType(type.group(), type.plural() + '\0');
        }
    }
}
