package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.Optional;

/** Reads and edits {@code metadata.finalizers} for the simulated controllers. */
final class ObjectFinalizers {

    private ObjectFinalizers() {}

    static boolean has(StoredObject object, String finalizer) {
        return ObjectFields.finalizers(object.content()).contains(finalizer);
    }

    static void add(ObjectNode root, String finalizer) {
        ArrayNode finalizers = root.withObject("/metadata").withArray("finalizers");
        if (!ObjectFields.strings(finalizers).contains(finalizer)) {
            finalizers.add(finalizer);
        }
    }

    /**
     * Returns the write that removes a finalizer. Removing the last one from a terminating object
     * deletes the object.
     */
    static Optional<Write> remove(StoredObject object, String finalizer) {
        boolean isLast =
                object.content().items("metadata", "finalizers").stream()
                        .allMatch(existing -> existing.asText().equals(finalizer));
        if (isLast && ControllerWrites.isTerminating(object)) {
            return Optional.of(Write.delete(object.key(), object.revision()));
        }
        return ControllerWrites.update(
                object,
                root ->
                        root.withArray("/metadata/finalizers")
                                .removeIf(entry -> entry.asText().equals(finalizer)));
    }
}
