package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The namespace controller of a simulated member. Marks namespaces Active, and deletes the contents
 * of a terminating namespace and then the namespace itself.
 */
final class SimulatedNamespaceController implements SimulatedController {
    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject namespace : pass.snapshot().list(ResourceType.NAMESPACES)) {
            if (ControllerWrites.isTerminating(namespace)) {
                terminate(namespace, pass);
            } else {
                pass.updateStatus(namespace, status -> status.put("phase", "Active"));
            }
        }
        deleteOrphanedObjects(pass);
    }

    /**
     * Deletes objects whose namespace is gone, such as those that a controller created during its
     * deletion.
     */
    private static void deleteOrphanedObjects(ControllerPass pass) {
        Set<String> names =
                pass.snapshot().list(ResourceType.NAMESPACES).stream()
                        .map(namespace -> namespace.key().name())
                        .collect(Collectors.toSet());
        pass.snapshot().all().stream()
                .filter(object -> !object.key().namespace().isNone())
                .filter(object -> !names.contains(object.key().namespace().name()))
                .forEach(pass::delete);
    }

    private static void terminate(StoredObject namespace, ControllerPass pass) {
        Namespace name = new Namespace(namespace.key().name());
        List<StoredObject> content =
                pass.snapshot().all().stream()
                        .filter(object -> object.key().namespace().equals(name))
                        .toList();
        content.forEach(pass::delete);
        boolean hasFinalizers = !namespace.content().items("metadata", "finalizers").isEmpty();
        if (content.isEmpty() && !hasFinalizers) {
            pass.remove(namespace);
        } else {
            pass.updateStatus(namespace, status -> status.put("phase", "Terminating"));
        }
    }
}
