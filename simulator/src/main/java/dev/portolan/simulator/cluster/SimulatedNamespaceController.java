package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The namespace controller of a simulated member. Marks namespaces Active, and deletes the contents
 * of a terminating namespace and then the namespace itself.
 */
final class SimulatedNamespaceController implements SimulatedController {
    @Override
    public ControllerResult reconcileAll(ControllerSnapshot snapshot, Instant now) {
        var result = new ControllerResult.Builder();
        for (StoredObject namespace : snapshot.list(ResourceType.NAMESPACES)) {
            if (ControllerWrites.isTerminating(namespace)) {
                terminate(namespace, snapshot, now, result);
            } else {
                result.write(
                        ControllerWrites.update(
                                namespace,
                                root -> root.withObject("/status").put("phase", "Active")));
            }
        }
        deleteOrphanedObjects(snapshot, now, result);
        return result.build();
    }

    /**
     * Deletes objects whose namespace is gone, such as those that a controller created during its
     * deletion.
     */
    private static void deleteOrphanedObjects(
            ControllerSnapshot snapshot, Instant now, ControllerResult.Builder result) {
        Set<String> names =
                snapshot.list(ResourceType.NAMESPACES).stream()
                        .map(namespace -> namespace.key().name())
                        .collect(Collectors.toSet());
        snapshot.types().stream()
                .flatMap(type -> snapshot.list(type).stream())
                .filter(object -> !object.key().namespace().isNone())
                .filter(object -> !names.contains(object.key().namespace().name()))
                .forEach(orphan -> result.write(ControllerWrites.delete(orphan, now)));
    }

    private static void terminate(
            StoredObject namespace,
            ControllerSnapshot snapshot,
            Instant now,
            ControllerResult.Builder result) {
        Namespace name = new Namespace(namespace.key().name());
        List<StoredObject> content =
                snapshot.types().stream()
                        .flatMap(type -> snapshot.listInNamespace(type, name).stream())
                        .toList();
        content.forEach(object -> result.write(ControllerWrites.delete(object, now)));
        boolean hasFinalizers = !namespace.content().items("metadata", "finalizers").isEmpty();
        if (content.isEmpty() && !hasFinalizers) {
            result.write(Write.delete(namespace.key(), namespace.revision()));
        } else {
            result.write(
                    ControllerWrites.update(
                            namespace,
                            root -> root.withObject("/status").put("phase", "Terminating")));
        }
    }
}
