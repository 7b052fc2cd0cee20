package dev.portolan.control.store;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The base of stores that serve reads and watches from a {@link LocalState}. Subclasses define how
 * commands reach the state machine and how reads become linearizable.
 */
abstract sealed class VersionedStore implements ResourceStore
        permits InMemoryStore, ReplicatedStore {
    private final LocalState localState;
    private final Duration readTimeout;

    /**
     * @param readTimeout the time a read may wait for a revision that is not yet applied locally
     */
    VersionedStore(LocalState localState, Duration readTimeout) {
        this.localState = localState;
        this.readTimeout = readTimeout;
    }

    /** Executes a command and returns once its effect is visible in the local state. */
    abstract StoreResult execute(StoreCommand command);

    /**
     * Waits until the local state includes every write acknowledged on any node before this call.
     */
    abstract void awaitReadIndex();

    /**
     * Checks that local reads can be served.
     *
     * @throws StoreException if this node has not received any state yet
     */
    abstract void requireInitialized();

    @Override
    public final Revision revision() {
        return localState.state().revision();
    }

    @Override
    public final Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return stateAt(level).get(key);
    }

    @Override
    public final ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        FederationState state = stateAt(level);
        return new ResourceList(state.revision(), state.list(type, namespace));
    }

    @Override
    public final ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        awaitRevision(revision);
        return localState.listAt(type, namespace, revision);
    }

    @Override
    public final List<ResourceType> types() {
        return localState.state().types();
    }

    @Override
    public final WriteOutcome write(List<Write> transaction) {
        return switch (execute(new StoreCommand.Transact(transaction))) {
            case StoreResult.WriteResult writeResult -> writeResult.outcome();
            case StoreResult other ->
                    throw new IllegalStateException("unexpected transaction result: " + other);
        };
    }

    @Override
    public final Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        return localState.watch(types, namespace, from, listener);
    }

    /** Returns a state that is as fresh as the read level requires, waiting if necessary. */
    final FederationState stateAt(ReadConsistency level) {
        switch (level) {
            case ReadConsistency.Local local -> requireInitialized();
            case ReadConsistency.Linearizable linearizable -> awaitReadIndex();
            case ReadConsistency.NotOlderThan bound -> awaitRevision(bound.revision());
        }
        return localState.state();
    }

    private void awaitRevision(Revision revision) {
        if (!localState.awaitRevision(revision, readTimeout)) {
            throw new StoreException(
                    Reason.UNAVAILABLE,
                    "timed out waiting for revision "
                            + revision
                            + ": this node is at "
                            + revision());
        }
    }
}
