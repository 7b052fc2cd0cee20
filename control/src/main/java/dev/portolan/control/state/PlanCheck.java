package dev.portolan.control.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PlanCommitter.Commit;
import dev.portolan.model.placement.PlanCommitter.Excess;
import dev.portolan.model.placement.PlanCommitter.Outcome;
import dev.portolan.model.placement.PlanCommitter.Shortage;
import dev.portolan.model.placement.PlanCommitter.Stale;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.Optional;

/**
 * Applies {@link Command.CommitPlan} with optimistic concurrency control. Revalidates the scheduler's plan against the current state: the leader term, the revisions it was based on, the capacity of each cluster on which it grows, and the namespace's quotas. A reservation that stays the same or shrinks is never refused for capacity.
 * 
 * <p>Refusal messages are stored in snapshots, so their text must not change.
 */
final class PlanCheck {
    private PlanCheck() {}

    static Applied apply(FederationState state, Commit commit) {
        Optional<String> stale = stale(state, commit);
        if (stale.isPresent()) {
            return refused(state, new Stale(stale.get()));
        }
        FederationState now = state.atTerm(commit.term());
        Ledger.Claims wanted;
        try {
            wanted = Ledger.Claims.of(Placement.read(commit.placement()));
        } catch (DocumentException | IllegalArgumentException | ArithmeticException e) {
            return refused(
                    now,
                    new Stale(
                            "the plan for " + commit.key() + " cannot be read: " + e.getMessage()));
        }
        for (ClusterName cluster : wanted.reserved().keySet()) {
            if (!now.ledger().knows(cluster)) {
                return refused(
                        now,
                        new Stale(
                                "cluster "
                                        + cluster
                                        + " is gone, or its MemberCluster cannot be read"));
            }
        }
        List<Shortage> shortages = now.ledger().shortages(commit.key(), wanted);
        if (!shortages.isEmpty()) {
            return refused(now, new PlanCommitter.Refused(shortages));
        }
        List<Excess> excesses = excesses(now, commit, wanted);
        return excesses.isEmpty()
                ? commit(now, commit)
                : refused(now, new PlanCommitter.OverQuota(excesses));
    }

    private static List<Excess> excesses(
            FederationState state, Commit commit, Ledger.Claims wanted) {
        if (!state.level().includes(FeatureLevel.PLACEMENT_QUOTAS)
                || !state.ledger().quotas().hold(commit.key().namespace())) {
            return List.of();
        }
        List<MemberCluster> members =
                wanted.reserved().keySet().stream()
                        .flatMap(cluster -> state.get(MemberCluster.key(cluster)).stream())
                        .map(object -> MemberCluster.read(object.content()))
                        .toList();
        return state.ledger().excesses(commit.key(), wanted, members);
    }

    private static Optional<String> stale(FederationState state, Commit commit) {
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
                            + at(placement)
                            + ", the plan was to replace it "
                            + at(commit.expected()));
        }
        Optional<Revision> workload = state.get(commit.workload()).map(StoredObject::revision);
        if (!workload.equals(Optional.of(commit.workloadRevision()))) {
            return Optional.of(
                    commit.workload()
                            + " is "
                            + at(workload)
                            + ", the plan was for it "
                            + at(Optional.of(commit.workloadRevision())));
        }
        return Optional.empty();
    }

    private static Applied commit(FederationState state, Commit commit) {
        Optional<StoredObject> current = state.get(commit.key());
        if (current.isPresent() && current.get().content().isSameJson(commit.placement())) {
            return committed(state, current.get().revision(), List.of());
        }
        FederationState.Change change = state.store(commit.key(), current, commit.placement());
        return committed(change.next(), change.event().revision(), List.of(change.event()));
    }

    private static Applied committed(
            FederationState next, Revision revision, List<WatchEvent> events) {
        return new Applied(next, new Result.Planned(new PlanCommitter.Committed(revision)), events);
    }

    private static Applied refused(FederationState state, Outcome outcome) {
        return new Applied(state, new Result.Planned(outcome), List.of());
    }

    private static String at(Optional<Revision> revision) {
        return revision.map(known -> "at revision " + known).orElse("absent");
    }
}
