package dev.portolan.api.controller;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.CustomKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Converts stored objects after a definition with a conversion webhook has changed its storage
 * version. Placement and propagation call no webhook, so they need all objects of a kind in one
 * version.
 */
final class StorageVersionMigrator implements Reconciler<ResourceKey> {
    private final ResourceStore store;
    private final Supplier<KindRegistry> kinds;

    /** Owned by the thread that calls {@link #observe}. */
    private final Map<ResourceType, CustomKind> definitions = new HashMap<>();

    StorageVersionMigrator(ResourceStore store, Supplier<KindRegistry> kinds) {
        this.store = store;
        this.kinds = kinds;
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        StoredObject object = event.object();
        if (!object.key().type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            enqueueIfOutdated(object, enqueue);
            return;
        }
        CustomKind kind = CustomKind.of(object.content(), _ -> Optional.empty());
        if (event.type() == WatchEvent.Type.DELETED || !kind.hasConversionWebhook()) {
            definitions.remove(kind.type());
        } else {
            definitions.put(kind.type(), kind);
            store.list(kind.type(), Namespace.NONE, ReadConsistency.LOCAL)
                    .items()
                    .forEach(stored -> enqueueIfOutdated(stored, enqueue));
        }
    }

    private void enqueueIfOutdated(StoredObject object, Consumer<ResourceKey> enqueue) {
        CustomKind kind = definitions.get(object.key().type());
        if (kind != null && kind.needsConversion(object.content())) {
            enqueue.accept(object.key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        StoredObject object = store.get(key, ReadConsistency.LOCAL).orElse(null);
        ServedKind kind = kinds.get().byType(key.type()).orElse(null);
        if (object == null || kind == null || kind.conversionWebhook().isEmpty()) {
            return ReconcileResult.DONE;
        }
        Document converted = VersionConversion.stored(kind, object.content());
        return converted.equals(object.content())
                ? ReconcileResult.DONE
                : ReconcileResult.write(List.of(Write.update(key, converted, object.revision())));
    }
}
