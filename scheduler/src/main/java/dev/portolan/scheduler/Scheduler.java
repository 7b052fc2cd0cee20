package dev.portolan.scheduler;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.explain.PlanExplainer;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * The entry point of the placement algorithm: filters and scores the member clusters, then assigns
 * a workload's replicas to them.
 *
 * <p>Deterministic and thread-safe. The only state is a cached index of the last member list. A
 * decision takes time proportional to clusters times node shapes.
 */
public final class Scheduler implements PlacementDecider {
    private final SchedulerProfile profile;
    private volatile FleetIndex cachedFleet = new FleetIndex(List.of());

    public Scheduler(SchedulerProfile profile) {
        this.profile = profile;
    }

    /** Returns a scheduler with the built-in profile. */
    public static Scheduler standard() {
        return new Scheduler(SchedulerProfile.standard());
    }

    @Override
    public Plan decide(FleetView view, PlacementRequest request, Instant now) {
        QuotaSearch.Attempt result = attempt(view, request.withUpdatedMembers(Set.of()), now);
        if (movesReplicasTo(request.updatedMembers(), result)) {
            // Replicas avoid a rollout's new version, unless that leaves some without a place.
            QuotaSearch.Attempt onStableVersion = attempt(view, request, now);
            if (withoutPlace(onStableVersion) <= withoutPlace(result)) {
                result = onStableVersion;
            }
        }
        return new PlanExplainer(result.ranking(), result.allocation())
                .plan(RuleViolationCounter.countViolations(result.ranking(), result.allocation()));
    }

    private QuotaSearch.Attempt attempt(FleetView view, PlacementRequest request, Instant now) {
        SchedulingContext context =
                new SchedulingContext(indexFor(view.members()), view, request, now);
        // Outgrown replicas move only if all find a place, so a mistyped request stops no pod.
        QuotaSearch.Attempt inPlace = QuotaSearch.allocate(context, this::allocate);
        return context.withoutOutgrownReplicas()
                .map(released -> QuotaSearch.allocate(released, this::allocate))
                .filter(moved -> withoutPlace(moved) <= withoutPlace(inPlace))
                .orElse(inPlace);
    }

    /**
     * Returns true if one of the members gains replicas that another cluster loses, or has lost to
     * preemption.
     */
    private static boolean movesReplicasTo(Set<ClusterName> members, QuotaSearch.Attempt attempt) {
        if (members.isEmpty()) {
            return false;
        }
        SchedulingContext context = attempt.ranking().context();
        ToIntFunction<ClusterReplicas> gain =
                before -> {
                    int cluster = context.fleet().indexOf(before.cluster());
                    return (cluster < 0 ? 0 : attempt.allocation().share(cluster))
                            - before.replicas();
                };
        Optional<Placement> current = context.request().current();
        List<ClusterReplicas> shares =
                current.map(placement -> placement.spec().clusters()).orElse(List.of());
        boolean wasPreempted =
                current.filter(placement -> placement.status().preempted() > 0).isPresent();
        return (wasPreempted || shares.stream().anyMatch(share -> gain.applyAsInt(share) < 0))
                && shares.stream()
                        .anyMatch(share ->
                                members.contains(share.cluster()) && gain.applyAsInt(share) > 0);
    }

    /** Counts the replicas that are unplaced, or are left on a cluster that they should leave. */
    private static int withoutPlace(QuotaSearch.Attempt attempt) {
        return attempt.allocation().unplaced()
                + Arrays.stream(attempt.allocation().chosen())
                        .filter(cluster -> !attempt.ranking().isCandidate(cluster))
                        .map(attempt.allocation()::share)
                        .sum();
    }

    private QuotaSearch.Attempt allocate(SchedulingContext context) {
        ClusterRanking ranking = ClusterRanking.of(context, profile.filters(), profile.scorers());
        return new QuotaSearch.Attempt(ranking, new ReplicaAllocator(profile, ranking).allocate());
    }

    private FleetIndex indexFor(List<MemberCluster> members) {
        FleetIndex index = cachedFleet;
        if (!index.isBuiltFrom(members)) {
            index = new FleetIndex(members);
            cachedFleet = index;
        }
        return index;
    }
}
