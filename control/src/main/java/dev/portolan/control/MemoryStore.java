package dev.portolan.control;

import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Limits;
import dev.portolan.control.state.Result;
import dev.portolan.control.watch.LocalCopy;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;

/**
 * A store that runs the state machine in memory, without a log or persistence. Used by simulated member clusters and tests. A write is visible at every read level as soon as it returns. Thread-safe.
 */
public final class MemoryStore extends VersionedStore implements AutoCloseable {
    /**
 * The default number of changes retained for watches and reads at past revisions.
 */
    public static final int HISTORY = 10_000;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final LocalCopy copy;

    public MemoryStore() {
        this(HISTORY);
    }

    /**
 * @param historyLimit the number of changes retained for watches and reads at past revisions
 */
    public MemoryStore(int historyLimit) {
        this(new LocalCopy(FederationState.empty(Limits.INITIAL.withHistoryChanges(historyLimit))));
    }

    private MemoryStore(LocalCopy copy) {
        super(copy, PATIENCE);
        this.copy = copy;
    }

    @Override
    Result carryOut(Command command) {
        if (copy.isClosed()) {
            throw new StoreException(Reason.CLOSED, "the store is closed");
        }
        return copy.advance(state -> state.apply(command)).result();
    }

    /**
 * Does nothing: the only replica is always up to date.
 */
    @Override
    void confirm() {}

    @Override
    void requireState() {}

    /**
 * Closes all watches and rejects further writes.
 */
    @Override
    public void close() {
        copy.close();
    }
}
