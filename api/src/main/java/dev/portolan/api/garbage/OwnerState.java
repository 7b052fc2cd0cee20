package dev.portolan.api.garbage;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.util.List;

/** The state of an owner, as far as it concerns the dependents. */
public enum OwnerState {
    PRESENT,
    /** The owner is being deleted, and waits until its dependents no longer refer to it. */
    ORPHANING,
    /** The owner is being deleted in the foreground, and waits for its blocking dependents. */
    DELETING_DEPENDENTS,
    ABSENT,
    /** The reference cannot be resolved, so the owner may or may not exist. */
    UNKNOWN;

    public static final String ORPHAN_FINALIZER = "orphan";
    public static final String FOREGROUND_FINALIZER = "foregroundDeletion";

    /** Returns the state of an existing object. */
    public static OwnerState of(Document object) {
        if (!ObjectFields.isTerminating(object)) {
            return PRESENT;
        }
        List<String> finalizers = ObjectFields.finalizers(object);
        if (finalizers.contains(ORPHAN_FINALIZER)) {
            return ORPHANING;
        }
        return finalizers.contains(FOREGROUND_FINALIZER) ? DELETING_DEPENDENTS : PRESENT;
    }

    /** Returns true if an object's finalizers choose the propagation policy of its deletion. */
    public static boolean hasPolicyFinalizer(Document object) {
        List<String> finalizers = ObjectFields.finalizers(object);
        return finalizers.contains(ORPHAN_FINALIZER) || finalizers.contains(FOREGROUND_FINALIZER);
    }
}
