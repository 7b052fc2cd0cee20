package dev.portolan.api.access;

import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;
import java.util.Set;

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
        return oldObject
                .filter(before -> !finalizers(before).containsAll(finalizers(object)))
                .isPresent();
    }

    private static Set<String> finalizers(Document object) {
        return Set.copyOf(ObjectFields.finalizers(object));
    }

    /** Returns true if the write sets, changes or removes a field. */
    boolean changes(String... path) {
        return oldObject
                .map(before -> !before.at(path).equals(object.at(path)))
                .orElseGet(() -> object.has(path));
    }
}
