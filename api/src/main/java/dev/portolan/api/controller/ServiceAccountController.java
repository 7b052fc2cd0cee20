package dev.portolan.api.controller;

import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.DefaultServiceAccount;

import java.util.List;
import java.util.function.Consumer;

/** Keeps the ServiceAccount {@code default} in every active namespace. */
record ServiceAccountController(ResourceStore store, SystemObjectInitializer initializer)
        implements Reconciler<ResourceKey> {

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.NAMESPACES, ResourceType.SERVICE_ACCOUNTS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (key.type().equals(ResourceType.NAMESPACES)) {
            enqueue.accept(DefaultServiceAccount.keyIn(Namespace.of(key.name())));
        } else if (event.type() == WatchEvent.Type.DELETED) {
            enqueue.accept(DefaultServiceAccount.keyIn(key.namespace()));
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey account) {
        if (store.getLocal(account).isEmpty()) {
            store.getLocal(ResourceKey.of(ResourceType.NAMESPACES, account.namespace().name()))
                    .filter(namespace -> !namespace.content().has("metadata", "deletionTimestamp"))
                    .ifPresent(initializer::ensureDefaultServiceAccount);
        }
        return ReconcileResult.DONE;
    }
}
