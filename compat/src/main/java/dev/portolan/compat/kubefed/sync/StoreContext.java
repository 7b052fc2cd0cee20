package dev.portolan.compat.kubefed.sync;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.compat.kubefed.KubeFedContext;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The stored objects as the context of a translation. A KubeFed object that is being deleted counts
 * as absent.
 *
 * @param reads receives each key before it is read; a key without a name stands for a whole type
 * @param pending an object that is about to be stored, which replaces the stored one
 */
record StoreContext(
        ResourceStore store, Consumer<ResourceKey> reads, Map<ResourceKey, Document> pending)
        implements KubeFedContext {

    Optional<StoredObject> stored(ResourceKey key) {
        reads.accept(key);
        return store.getLocal(key);
    }

    List<Document> list(ResourceType type, Namespace namespace) {
        watch(type);
        return store.localContents(type, namespace);
    }

    void watch(ResourceType type) {
        reads.accept(ResourceKey.of(type, ""));
    }

    @Override
    public Optional<Document> get(ResourceKey key) {
        return Optional.ofNullable(pending.get(key))
                .or(() -> stored(key).map(StoredObject::content))
                .filter(object ->
                        !ObjectFields.isTerminating(object)
                                || !KubeFedTranslator.isKubeFed(object));
    }

    @Override
    public List<Document> typeConfigs() {
        return list(KubeFedNames.TYPE_CONFIGS, KubeFedNames.SYSTEM_NAMESPACE);
    }

    @Override
    public boolean isComplete() {
        return true;
    }
}
