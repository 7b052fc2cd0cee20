package dev.portolan.controller;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.util.List;
import java.util.function.Consumer;

/** A reconciler of ConfigMaps that queues every change, and does what a test says. */
record ScriptedReconciler(Script script) implements Reconciler<ResourceKey> {
    interface Script {
        ReconcileResult run(ResourceKey key) throws InterruptedException;
    }

    static Controller<ResourceKey> controller(Script script) {
        return Controller.of(
                "test", Controller.Concurrency.PER_NAMESPACE, _ -> new ScriptedReconciler(script));
    }

    static ResourceKey key(String namespace, String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of(namespace), name);
    }

    static Write creationOf(ResourceKey key) {
        return Write.create(key, Document.empty());
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.CONFIG_MAPS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (event.object().key().name().equals("unreadable")) {
            throw new IllegalArgumentException("cannot be read");
        }
        enqueue.accept(event.object().key());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) throws InterruptedException {
        return script.run(key);
    }
}
