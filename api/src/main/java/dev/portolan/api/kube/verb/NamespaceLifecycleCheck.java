package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

/**
 * The check that objects are created only in active namespaces, like Kubernetes' NamespaceLifecycle
 * admission plugin.
 */
final class NamespaceLifecycleCheck {
    private final OptimisticStore store;

    NamespaceLifecycleCheck(OptimisticStore store) {
        this.store = store;
    }

    /**
     * Checks the namespace of a create request.
     *
     * @throws ApiException 404 if it does not exist, 403 if it is terminating
     */
    void requireActive(ResourceRequest resourceRequest) {
        if (!resourceRequest.kind().namespaced()) {
            return;
        }
        ResourceKey key =
                ResourceKey.of(ResourceType.NAMESPACES, resourceRequest.namespace().name());
        StoredObject namespace =
                store.readForAttempt(key, 0).orElseThrow(() -> ApiErrors.notFound(key));
        if (ObjectFields.isTerminating(namespace.content())) {
            throw ApiErrors.forbidden(
                    resourceRequest.key(),
                    "unable to create new content in namespace "
                            + resourceRequest.namespace()
                            + " because it is being terminated");
        }
    }
}
