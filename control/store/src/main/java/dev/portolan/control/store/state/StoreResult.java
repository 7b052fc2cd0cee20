package dev.portolan.control.store.state;

import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.EpochStore;

/** The state machine's response to a {@link StoreCommand}. */
public sealed interface StoreResult {
    /** The result of {@link StoreCommand.Transact}. */
    record WriteResult(WriteOutcome outcome) implements StoreResult {}

    /** The result of {@link StoreCommand.CommitPlan}. */
    record PlanResult(PlanCommitter.Outcome outcome) implements StoreResult {}

    /** The result of {@link StoreCommand.RaiseEpoch}. */
    record EpochResult(EpochStore.Outcome outcome) implements StoreResult {}

    /**
     * The result of {@link StoreCommand.AcquireLease}: the current lease, which may belong to
     * another holder.
     */
    record LeaseResult(Lease lease) implements StoreResult {}

    /** The result of a command that returns no value. */
    record Done() implements StoreResult {}

    /**
     * A refusal because the request is outside the deduplication window or its session was evicted.
     * An earlier attempt may have been applied.
     */
    record RequestExpired(RequestId id) implements StoreResult {}

    /**
     * The result of {@link StoreCommand.OpenSession}.
     *
     * @param client the session name to use in each {@link RequestId}
     */
    record SessionOpened(String client) implements StoreResult {}

    StoreResult DONE = new Done();
}
