package dev.portolan.model.workload;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

/**
 * The finalizer with which {@code --cascade=orphan} reaches the members. The API adds it when it
 * deletes a placed workload. Propagation deletes the copies without their pods, and then removes
 * it.
 */
public final class OrphanFinalizer {
    public static final String NAME = "portolan.dev/orphan-pods";

    private OrphanFinalizer() {}

    public static boolean appliesTo(ResourceType type) {
        return PodTemplatePaths.of(type).isPresent() && !type.equals(ResourceType.PODS);
    }

    /**
     * Returns true for a deleted template that waits for its copies to be deleted without their
     * pods.
     */
    public static boolean isPending(StoredObject template) {
        return appliesTo(template.key().type())
                && ObjectFields.isTerminating(template.content())
                && ObjectFields.finalizers(template.content()).contains(NAME);
    }

    /**
     * Returns the write that removes the finalizer. The garbage collector then completes the
     * deletion.
     */
    public static Write remove(StoredObject template) {
        return Write.edit(
                template,
                root ->
                        root.withArray("/metadata/finalizers")
                                .removeIf(entry -> entry.asText().equals(NAME)));
    }
}
