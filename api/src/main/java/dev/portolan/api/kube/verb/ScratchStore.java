package dev.portolan.api.kube.verb;

import dev.portolan.model.placement.StoreState;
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
import java.util.function.UnaryOperator;

/**
 * A private continuation of the store's state, whose writes nobody else sees. It has no history and
 * no watches. Not thread-safe.
 */
public final class ScratchStore implements ResourceStore {
    private final UnaryOperator<StoredObject> decrypt;
    private StoreState state;

    public ScratchStore(StoreState state, UnaryOperator<StoredObject> decrypt) {
        this.decrypt = decrypt;
        this.state = state;
    }

    @Override
    public Revision revision() {
        return state.revision();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return state.get(key).map(decrypt);
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        return new ResourceList(
                state.revision(), state.list(type, namespace).stream().map(decrypt).toList());
    }

    @Override
    public List<ResourceType> types() {
        return state.types();
    }

    @Override
    public WriteOutcome write(List<Write> transaction) {
        StoreState.DryRun<WriteOutcome> applied = state.dryRun(transaction);
        state = applied.next();
        return applied.outcome();
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        throw new UnsupportedOperationException("a scratch store has no history");
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        throw new UnsupportedOperationException("a scratch store has no watches");
    }
}
