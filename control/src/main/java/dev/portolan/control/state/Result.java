package dev.portolan.control.state;

import dev.portolan.model.control.LeaseBook;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.EpochBook;

/**
 * The state machine's response to a {@link Command}.
 */
public sealed interface Result {
    /**
 * The result of {@link Command.Transact}.
 */
    record Wrote(WriteOutcome outcome) implements Result {}

    /**
 * The result of {@link Command.CommitPlan}.
 */
    record Planned(PlanCommitter.Outcome outcome) implements Result {}

    /**
 * The result of {@link Command.RaiseEpoch}.
 */
    record Epochs(EpochBook.Outcome outcome) implements Result {}

    /**
 * The result of {@link Command.AcquireLease}: the current lease, which may belong to another holder.
 */
    record Leased(LeaseBook.Lease lease) implements Result {}

    /**
 * The result of a command that returns no value.
 */
    record Done() implements Result {}

    /**
 * A refusal because the request is outside the deduplication window or its session was evicted. An earlier attempt may have been applied.
 */
    record Forgotten(RequestId id) implements Result {}

    /**
 * The result of {@link Command.OpenClient}.
 * @param client the session name to use in each {@link RequestId}
 */
    record Opened(String client) implements Result {}

    /**
 * A refusal because the command requires a feature level that is not active yet.
 */
    record NotYet(FeatureLevel needed) implements Result {}

    Result DONE = new Done();
}
