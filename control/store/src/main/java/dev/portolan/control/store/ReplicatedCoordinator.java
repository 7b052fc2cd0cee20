package dev.portolan.control.store;

import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;

import java.util.Optional;

/**
 * The operations of the replicated state machine beyond plain object writes: committing scheduling
 * decisions, and granting one member the right to write a volume group under a new fencing epoch.
 * Each change is one command in the log, and each read is linearizable.
 */
public final class ReplicatedCoordinator implements PlanCommitter, EpochStore {
    private final ReplicatedStore store;
    private final CommandProposer proposer;

    public ReplicatedCoordinator(ReplicatedStore store, CommandProposer proposer) {
        this.store = store;
        this.proposer = proposer;
    }

    @Override
    public PlanCommitter.Outcome commit(Commit commit) {
        return switch (proposer.propose(new StoreCommand.CommitPlan(commit))) {
            case StoreResult.PlanResult planResult -> planResult.outcome();
            case StoreResult other -> throw unexpected(other);
        };
    }

    @Override
    public Optional<Grant> current(GroupName group) {
        return store.stateAt(ReadConsistency.LINEARIZABLE).grant(group);
    }

    @Override
    public EpochStore.Outcome raise(
            GroupName group,
            Epoch expected,
            ClusterName primary,
            Generation floor,
            GrantCause cause,
            Term term) {
        return switch (proposer.propose(
                new StoreCommand.RaiseEpoch(group, expected, primary, floor, cause, term))) {
            case StoreResult.EpochResult epochResult -> epochResult.outcome();
            case StoreResult other -> throw unexpected(other);
        };
    }

    private static IllegalStateException unexpected(StoreResult result) {
        return new IllegalStateException("unexpected command result: " + result);
    }
}
