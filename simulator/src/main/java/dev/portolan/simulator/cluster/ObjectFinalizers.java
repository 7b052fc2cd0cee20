package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.List;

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

    /** Removes a finalizer. Removing the last one from a terminating object deletes the object. */
    static void remove(StoredObject object, String finalizer, ControllerPass pass) {
        List<String> remaining = new ArrayList<>(ObjectFields.finalizers(object.content()));
        remaining.removeIf(finalizer::equals);
        if (remaining.isEmpty() && ControllerWrites.isTerminating(object)) {
            pass.remove(object);
        } else {
            pass.update(
                    object,
                    root -> root.withObject("/metadata").set("finalizers", Json.array(remaining)));
        }
    }
}
