package dev.portolan.control;

import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Result;
import dev.portolan.control.watch.LocalCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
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
 * The base of stores that serve reads and watches from a {@link LocalCopy}. Subclasses define how commands reach the state machine and how reads become linearizable.
 */
abstract sealed class VersionedStore implements ResourceStore permits MemoryStore, ReplicatedStore {
    private final LocalCopy copy;
    private final Duration patience;

    /**
 * @param patience the time a read may wait for a revision that is not yet applied locally
 */
    VersionedStore(LocalCopy copy, Duration patience) {
        this.copy = copy;
        this.patience = patience;
    }

    /**
 * Executes a command and returns once its effect is visible in the local state.
 */
    abstract Result carryOut(Command command);

    /**
 * Waits until the local state includes every write acknowledged on any node before this call.
 */
    abstract void confirm();

    /**
 * Checks that local reads can be served.
 * @throws StoreException if this node has not received any state yet
 */
    abstract void requireState();

    @Override
    public final Revision revision() {
        return copy.state().revision();
    }

    @Override
    public final Optional<StoredObject> get(ResourceKey key, ReadLevel level) {
        return at(level).get(key);
    }

    @Override
    public final ResourceList list(ResourceType type, Namespace namespace, ReadLevel level) {
        FederationState state = at(level);
        return new ResourceList(state.revision(), state.list(type, namespace));
    }

    @Override
    public final ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        reach(revision);
        return copy.listAt(type, namespace, revision);
    }

    @Override
    public final List<ResourceType> types() {
        return copy.state().types();
    }

    @Override
    public final WriteOutcome write(List<Write> transaction) {
        return switch (carryOut(new Command.Transact(transaction))) {
            case Result.Wrote wrote -> wrote.outcome();
            case Result other -> throw new IllegalStateException("unexpected transaction result: " + other);
        };
    }

    @Override
    public final Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        return copy.watch(types, namespace, from, listener);
    }

    /**
 * Returns a state that is as fresh as the read level requires, waiting if necessary.
 */
    final FederationState at(ReadLevel level) {
        switch (level) {
            case ReadLevel.Local local -> requireState();
            case ReadLevel.Linearizable linearizable -> confirm();
            case ReadLevel.NotOlderThan bound -> reach(bound.revision());
        }
        return copy.state();
    }

    private void reach(Revision revision) {
        if (!copy.awaitRevision(revision, patience)) {
            throw new StoreException(
                    Reason.UNAVAILABLE,
                    "timed out waiting for revision " + revision + ": this node is at " + revision());
        }
    }
}
