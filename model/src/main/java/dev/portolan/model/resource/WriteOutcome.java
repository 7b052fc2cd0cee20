package dev.portolan.model.resource;

import java.util.List;

/**
 * The result of a store transaction. Every result except {@link Written} means that nothing
 * changed.
 */
public sealed interface WriteOutcome {
    /**
     * Every write is durable.
     *
     * @param revision the revision after the last change
     * @param objects one for each write, in order: the new object, or the last state of a removed
     *     one. An update that changes nothing keeps its revision.
     */
    record Written(Revision revision, List<StoredObject> objects) implements WriteOutcome {
        public Written {
            objects = List.copyOf(objects);
        }

        /** Returns the object of a transaction that had exactly one write. */
        public StoredObject singleObject() {
            if (objects.size() != 1) {
                throw new IllegalStateException("expected one object, found " + objects.size());
            }
            return objects.getFirst();
        }
    }

    /** A create failed because the object exists. */
    record AlreadyExists(StoredObject existing) implements WriteOutcome {}

    /** The object of an update or delete, or the parent of a new one, does not exist. */
    record NotFound(ResourceKey key) implements WriteOutcome {}

    /** The object is not at the expected revision. */
    record Conflict(StoredObject actual, Revision expected) implements WriteOutcome {}
}
