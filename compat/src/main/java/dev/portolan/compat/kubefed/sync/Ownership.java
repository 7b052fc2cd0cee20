package dev.portolan.compat.kubefed.sync;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

/**
 * The mark that ties a translated object to its KubeFed object: an owner reference, or an
 * annotation where a cluster-scoped object stems from a namespaced one. An override policy has the
 * annotation too, since the garbage collector could delete it before its template. If the template
 * outlives the KubeFed object, the template becomes its owner.
 */
final class Ownership {
    static final String ANNOTATION = PropagationAnnotations.TRANSLATED_FROM;

    /** KubeFed's own finalizer, which exported objects have already. */
    static final String FINALIZER = "kubefed.io/sync-controller";

    private Ownership() {}

    /** Returns true for the types whose translated objects are deleted with them. */
    static boolean needsFinalizer(ResourceType type) {
        return type.group().equals(KubeFedNames.TYPES_GROUP) || type.equals(KubeFedNames.CLUSTERS);
    }

    static boolean hasFinalizer(Document object, String finalizer) {
        return ObjectFields.finalizers(object).contains(finalizer);
    }

    static boolean isOwner(Document owner, Document object) {
        return hasReference(owner, object)
                ? object.items("metadata", "ownerReferences").stream()
                        .anyMatch(reference -> reference.path("uid").asText().equals(owner.uid()))
                : object.text("metadata", "annotations", ANNOTATION).equals(describe(owner));
    }

    static Document mark(Document owner, Document object) {
        return object.edit(root -> {
            if (hasReference(owner, object)) {
                ObjectSkeleton.addOwner(root, owner).put("controller", true);
            } else {
                root.withObject("/metadata/annotations").put(ANNOTATION, describe(owner));
            }
        });
    }

    private static boolean hasReference(Document owner, Document object) {
        return object.namespace().equals(owner.namespace())
                && !(object.apiVersion().startsWith(ResourceType.PORTOLAN_GROUP + "/")
                        && object.kind().endsWith(OverridePolicy.KIND));
    }

    private static String describe(Document owner) {
        return owner.kind() + " " + owner.namespace() + "/" + owner.name();
    }
}
