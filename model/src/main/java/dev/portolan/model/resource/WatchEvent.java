package dev.portolan.model.resource;

import java.util.Optional;
import java.util.function.Function;

/**
 * A change to one stored object. Events arrive in revision order, and all watchers share the same
 * instance.
 *
 * @param revision the revision of the change; for a deletion, it is later than that of {@code
 *     object}
 * @param object the new state, or the last state of a deleted object
 * @param previous the state before the change, so that a filtered watch can detect objects that
 *     start or stop matching
 */
public record WatchEvent(
        Type type, Revision revision, StoredObject object, Optional<StoredObject> previous) {
    public enum Type {
        ADDED,
        MODIFIED,
        DELETED
    }

    /** Returns true if the object was added or deleted, or if a part of it differs from before. */
    public boolean changes(Function<Document, ?> part) {
        return type != Type.MODIFIED
                || previous.isEmpty()
                || !part.apply(previous.get().content()).equals(part.apply(object.content()));
    }
}
