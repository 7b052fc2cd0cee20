package dev.portolan.model.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableSortedMap;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One operation in a transaction of the {@link ResourceStore}. The content never includes a
 * resourceVersion.
 */
public sealed interface Write {
    ResourceKey key();

    /**
     * Creates an object that must not exist yet.
     *
     * @param parents other objects, such as its Namespace, with the revisions that they must have
     *     before the transaction. A refusal names the first that has changed or is missing
     */
    record Create(ResourceKey key, Document content, Map<ResourceKey, Revision> parents)
            implements Write {
        public Create {
            // Sorted, so that every replica gives the same refusal.
            parents = ImmutableSortedMap.copyOf(parents);
        }
    }

    /**
     * Replaces an existing object. If {@code expected} is present, the object must be at that
     * revision.
     */
    record Update(ResourceKey key, Document content, Optional<Revision> expected)
            implements Write {}

    /**
     * Deletes an existing object. If {@code expected} is present, the object must be at that
     * revision.
     */
    record Delete(ResourceKey key, Optional<Revision> expected) implements Write {}

    static Write create(ResourceKey key, Document content) {
        return new Create(key, content, Map.of());
    }

    static Write update(ResourceKey key, Document content, Revision expected) {
        return new Update(key, content, Optional.of(expected));
    }

    /** Returns an update that conflicts if the object has changed since it was read. */
    static Write replace(StoredObject read, Document content) {
        return update(read.key(), content, read.revision());
    }

    /** Returns a {@link #replace} with a changed copy of the object. */
    static Write edit(StoredObject read, Consumer<ObjectNode> change) {
        return replace(read, read.content().edit(change));
    }

    /** Returns a {@link #replace} of only the status. */
    static Write status(StoredObject read, JsonNode status) {
        return edit(read, root -> root.set("status", status));
    }

    /** Returns an update of the object as it was read, or a creation if there was none. */
    static Write createOrUpdate(ResourceKey key, Document content, Optional<StoredObject> read) {
        return read.isPresent()
                ? update(key, content, read.get().revision())
                : create(key, content);
    }

    static Write delete(ResourceKey key, Revision expected) {
        return new Delete(key, Optional.of(expected));
    }
}
