package dev.portolan.api.kube.verb;

import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

/**
 * The check that objects are created only in active namespaces, like Kubernetes' NamespaceLifecycle admission plugin.
 */
final class NamespaceGate {
    private final StoreAccess store;

    NamespaceGate(StoreAccess store) {
        this.store = store;
    }

    /**
 * Checks the namespace of a create request.
 * @throws ApiException 404 if it does not exist, 403 if it is terminating
 */
    void requireOpen(Target target) {
        if (!target.kind().namespaced()) {
            return;
        }
        ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, target.namespace().name());
        StoredObject namespace = store.current(key, 0).orElseThrow(() -> Failures.notFound(key));
        if (MetadataRules.isDying(namespace.content())) {
            throw Failures.forbidden(
                    target.key(),
                    "unable to create new content in namespace "
                            + target.namespace()
                            + " because it is being terminated");
        }
    }
}
