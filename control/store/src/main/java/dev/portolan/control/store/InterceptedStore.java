package dev.portolan.control.store;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A store that passes each transaction to {@code writer}, and everything else to {@code store}. */
public record InterceptedStore(ResourceStore store, Function<List<Write>, WriteOutcome> writer)
        implements ResourceStore {
    @Override
    public WriteOutcome write(List<Write> transaction) {
        return writer.apply(transaction);
    }

    @Override
    public Revision revision() {
        return store.revision();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return store.get(key, level);
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        return store.list(type, namespace, level);
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        return store.listAt(type, namespace, revision);
    }

    @Override
    public List<ResourceType> types() {
        return store.types();
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        return store.watch(types, namespace, from, listener);
    }
}
