package dev.portolan.control.store;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;

/**
 * A store that runs the state machine in memory, without a log or persistence. Used by simulated
 * member clusters and tests. A write is visible at every read level as soon as it returns.
 * Thread-safe.
 */
public final class InMemoryStore extends VersionedStore implements AutoCloseable {
    /** The default number of changes retained for watches and reads at past revisions. */
    public static final int DEFAULT_HISTORY_LIMIT = 10_000;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final LocalState localState;

    public InMemoryStore() {
        this(DEFAULT_HISTORY_LIMIT);
    }

    /**
     * @param historyLimit the number of changes retained for watches and reads at past revisions
     */
    public InMemoryStore(int historyLimit) {
        this(
                new LocalState(
                        FederationState.empty(
                                RetentionLimits.INITIAL.withHistoryChanges(historyLimit))));
    }

    private InMemoryStore(LocalState localState) {
        super(localState, READ_TIMEOUT);
        this.localState = localState;
    }

    /** Returns the current state. */
    public FederationState state() {
        return localState.state();
    }

    @Override
    StoreResult execute(StoreCommand command) {
        if (localState.isClosed()) {
            throw new StoreException(Reason.CLOSED, "the store is closed");
        }
        return localState.advance(state -> state.apply(command)).result();
    }

    /** Does nothing: the only replica is always up to date. */
    @Override
    void awaitReadIndex() {}

    @Override
    void requireInitialized() {}

    /** Closes all watches and rejects further writes. */
    @Override
    public void close() {
        localState.close();
    }
}
