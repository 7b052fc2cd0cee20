package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PlanCommitter.CapacityShortage;
import dev.portolan.model.placement.PlanCommitter.Commit;
import dev.portolan.model.placement.PlanCommitter.Outcome;
import dev.portolan.model.placement.PlanCommitter.QuotaViolation;
import dev.portolan.model.placement.PlanCommitter.Stale;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@link StoreCommand.CommitPlan} with optimistic concurrency control. A plan is the
 * scheduler's proposed Placement, which assigns a workload's replicas to member clusters and
 * reserves capacity for them. It is revalidated against the current state: the leader term, the
 * revisions it was based on, the capacity of each cluster on which it grows, and the namespace's
 * quotas. A reservation that stays the same or shrinks is never refused for capacity.
 *
 * <p>Refusal messages are stored in snapshots, so their text must not change.
 */
final class PlanCommandHandler {
    private PlanCommandHandler() {}

    static StateTransition apply(FederationState state, Commit commit) {
        Optional<String> staleReason = findStaleReason(state, commit);
        if (staleReason.isPresent()) {
            return refused(state, new Stale(staleReason.get()));
        }
        FederationState inTerm = state.atTerm(commit.term());
        CapacityLedger.PlacementUsage proposed;
        try {
            proposed = CapacityLedger.PlacementUsage.of(Placement.read(commit.placement()));
        } catch (DocumentException | IllegalArgumentException | ArithmeticException e) {
            return refused(
                    inTerm,
                    new Stale(
                            "the plan for " + commit.key() + " cannot be read: " + e.getMessage()));
        }
        for (ClusterName cluster : proposed.reserved().keySet()) {
            if (!inTerm.ledger().hasCluster(cluster)) {
                return refused(
                        inTerm,
                        new Stale(
                                "cluster "
                                        + cluster
                                        + " is gone, or its MemberCluster cannot be read"));
            }
        }
        List<CapacityShortage> shortages = inTerm.ledger().shortages(commit.key(), proposed);
        if (!shortages.isEmpty()) {
            return refused(inTerm, new PlanCommitter.Refused(shortages));
        }
        List<QuotaViolation> excesses = quotaExcesses(inTerm, commit, proposed);
        return excesses.isEmpty()
                ? storePlacement(inTerm, commit)
                : refused(inTerm, new PlanCommitter.OverQuota(excesses));
    }

    private static List<QuotaViolation> quotaExcesses(
            FederationState state, Commit commit, CapacityLedger.PlacementUsage proposed) {
        if (!state.ledger().quotas().hasQuota(commit.key().namespace())) {
            return List.of();
        }
        List<MemberCluster> members =
                proposed.reserved().keySet().stream()
                        .flatMap(cluster -> state.get(MemberCluster.key(cluster)).stream())
                        .map(object -> MemberCluster.read(object.content()))
                        .toList();
        return state.ledger().excesses(commit.key(), proposed, members);
    }

    private static Optional<String> findStaleReason(FederationState state, Commit commit) {
        if (commit.term().compareTo(state.term()) < 0) {
            return Optional.of(
                    "term "
                            + commit.term().value()
                            + " is over, term "
                            + state.term().value()
                            + " has begun");
        }
        Optional<Revision> placement = state.get(commit.key()).map(StoredObject::revision);
        if (!placement.equals(commit.expected())) {
            return Optional.of(
                    commit.key()
                            + " is "
                            + describeRevision(placement)
                            + ", the plan was to replace it "
                            + describeRevision(commit.expected()));
        }
        Optional<Revision> workload = state.get(commit.workload()).map(StoredObject::revision);
        if (!workload.equals(Optional.of(commit.workloadRevision()))) {
            return Optional.of(
                    commit.workload()
                            + " is "
                            + describeRevision(workload)
                            + ", the plan was for it "
                            + describeRevision(Optional.of(commit.workloadRevision())));
        }
        return Optional.empty();
    }

    private static StateTransition storePlacement(FederationState state, Commit commit) {
        Optional<StoredObject> current = state.get(commit.key());
        if (current.isPresent() && current.get().content().isSameJson(commit.placement())) {
            return committed(state, current.get().revision(), List.of());
        }
        List<WatchEvent> events = new ArrayList<>();
        FederationState.Change change =
                current.map(before ->
                                RemovalRecorder.beforeWrite(
                                        state, before, Optional.of(commit.placement()), events))
                        .orElse(state)
                        .put(commit.key(), current, commit.placement());
        events.add(change.event());
        return committed(change.next(), change.event().revision(), events);
    }

    private static StateTransition committed(
            FederationState next, Revision revision, List<WatchEvent> events) {
        return new StateTransition(
                next, new StoreResult.PlanResult(new PlanCommitter.Committed(revision)), events);
    }

    private static StateTransition refused(FederationState state, Outcome outcome) {
        return new StateTransition(state, new StoreResult.PlanResult(outcome), List.of());
    }

    private static String describeRevision(Optional<Revision> revision) {
        return revision.map(value -> "at revision " + value).orElse("absent");
    }
}
