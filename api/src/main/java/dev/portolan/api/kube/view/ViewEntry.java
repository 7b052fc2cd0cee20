package dev.portolan.api.kube.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Optional;

/**
 * An object of the federated view.
 *
 * @param origin empty for a template
 */
record ViewEntry(StoredObject object, Optional<Origin> origin) {
    /**
     * The source of a member's object.
     *
     * @param key the object's key in the member
     * @param template empty if the federation does not manage the object
     */
    record Origin(ClusterName member, ResourceKey key, Optional<WorkloadRef> template) {
        /** Returns true for the copy of a Pod template. */
        boolean isCopy() {
            return template.filter(
                            root -> root.name().equals(key.name()) && root.kind().equals("Pod"))
                    .isPresent();
        }

        /**
         * Returns true if the name in the member may stand for the object. Other pods and
         * ReplicaSets need their full name, so that a client that creates or deletes a template
         * never meets them instead.
         */
        boolean answersToShortName() {
            return key.namespace().isNone() || (template.isPresent() && !isCopy());
        }
    }

    static ViewEntry template(StoredObject object) {
        return new ViewEntry(object, Optional.empty());
    }

    boolean isCopy() {
        return origin.filter(Origin::isCopy).isPresent();
    }

    /** Returns the object under another name. */
    StoredObject named(String name) {
        ResourceKey key = object.key();
        return key.name().equals(name)
                ? object
                : new StoredObject(
                        new ResourceKey(key.type(), key.namespace(), name),
                        object.created(),
                        object.revision(),
                        object.content()
                                .edit(root -> root.withObject("/metadata").put("name", name)));
    }
}
