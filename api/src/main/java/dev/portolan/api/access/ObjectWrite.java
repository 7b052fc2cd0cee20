package dev.portolan.api.access;

import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A validated create or update, as input to {@link WriteAuthorizer}.
 *
 * @param object the object to be stored
 * @param oldObject the currently stored object; empty for a create
 */
public record ObjectWrite(
        UserIdentity caller, ResourceType type, Document object, Optional<Document> oldObject) {
    ResourceKey key() {
        return new ResourceKey(type, object.namespace(), object.name());
    }

    /** Returns true for an update that adds a finalizer, which keeps a deleted object in effect. */
    boolean addsFinalizer() {
        return oldObject.isPresent() && !added(ObjectFields::finalizers).isEmpty();
    }

    /**
     * Returns true if the caller asks to become the author, by a new value of the take-over
     * annotation.
     */
    public boolean takesOver() {
        String[] path = {"metadata", "annotations", PolicyAuthor.TAKE_OVER_ANNOTATION};
        return object.has(path) && changes(path);
    }

    /** Returns the entries that the object has, and that the stored one lacks. */
    <T> Set<T> added(Function<Document, List<T>> entries) {
        Set<T> added = new LinkedHashSet<>(entries.apply(object));
        oldObject.ifPresent(old -> entries.apply(old).forEach(added::remove));
        return added;
    }

    /** Returns true if the write sets, changes or removes a field. */
    boolean changes(String... path) {
        return oldObject
                .map(before -> !before.at(path).equals(object.at(path)))
                .orElseGet(() -> object.has(path));
    }
}
