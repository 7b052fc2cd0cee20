package dev.portolan.scheduler;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.explain.PlanExplainer;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
        QuotaSearch.Attempt result =
                attempt(view, request.withUpdatedMembers(Set.of()).withUncallable(Set.of()), now);
        if (withoutPlace(result) > 0) {
            result = withLastResorts(result, now);
        }
        if (movesReplicasTo(request.updatedMembers(), result)) {
            result =
                    ifPossible(result, plain -> plain.withUpdatedMembers(request.updatedMembers()));
        }
        if (isConfinedTo(request.uncallable(), result)) {
            result = ifPossible(result, plain -> plain.withUncallable(request.uncallable()));
        }
        return new PlanExplainer(result.ranking(), result.allocation())
                .plan(RuleViolationCounter.countViolations(result.ranking(), result.allocation()));
    }

    /** Applies a further restriction, unless that leaves more replicas without a place. */
    private QuotaSearch.Attempt ifPossible(
            QuotaSearch.Attempt first, UnaryOperator<PlacementRequest> restriction) {
        SchedulingContext context = first.ranking().context();
        QuotaSearch.Attempt second =
                attempt(context.view(), restriction.apply(context.request()), context.now());
        return withoutPlace(second) <= withoutPlace(first) ? second : first;
    }

    /**
     * Tries the members that have refused the pods a while ago, though never at a victim's cost. A
     * CronJob first tries a full member, where its runs wait as on one cluster.
     */
    private QuotaSearch.Attempt withLastResorts(QuotaSearch.Attempt first, Instant now) {
        FleetView view = first.ranking().context().view();
        PlacementRequest request = first.ranking().context().request();
        if (!request.freedByPreemption().isEmpty()) {
            return first;
        }
        QuotaSearch.Attempt best = first;
        PlacementRequest relaxed = request;
        if (request.workload().ref().isCronJob()
                && request.current()
                        .filter(current -> isBeingPreempted(current) || isRefused(current))
                        .isEmpty()) {
            relaxed = request.withFreedByPreemption(reservations(view));
            best = betterOf(best, attempt(view, relaxed, now));
        }
        PlacementRequest retrying =
                relaxed.withCurrent(
                        request.current().map(current -> withoutOldRefusals(current, now)));
        return retrying.equals(relaxed) ? best : betterOf(best, attempt(view, retrying, now));
    }

    private static QuotaSearch.Attempt betterOf(
            QuotaSearch.Attempt first, QuotaSearch.Attempt second) {
        return withoutPlace(second) < withoutPlace(first) ? second : first;
    }

    private static boolean isRefused(Placement current) {
        return current.status().clusters().stream()
                .flatMap(report -> report.refusal().stream())
                .anyMatch(refusal -> refusal.retryAt().isEmpty());
    }

    private static boolean isBeingPreempted(Placement current) {
        return current.status().preempted() > 0 && !current.unreservedUsage().isEmpty();
    }

    private static Map<ClusterName, ResourceVector> reservations(FleetView view) {
        return IntStream.range(0, view.members().size())
                .boxed()
                .collect(
                        Collectors.toMap(
                                c -> view.members().get(c).name(),
                                c -> view.reservedCapacity().get(c).total()));
    }

    private static Placement withoutOldRefusals(Placement current, Instant now) {
        List<Placement.ClusterStatus> reports =
                current.status().clusters().stream()
                        .map(report ->
                                report.withRefusal(
                                        report.refusal().filter(refusal -> !refusal.mayRetry(now))))
                        .toList();
        return new Placement(
                current.namespace(),
                current.name(),
                current.spec(),
                current.status().withClusters(reports));
    }

    /** Returns true if only these members get replicas, and the policy does not ask for that. */
    private static boolean isConfinedTo(Set<ClusterName> members, QuotaSearch.Attempt attempt) {
        SchedulingContext context = attempt.ranking().context();
        PlacementPolicy.Spec policy = context.request().policy().spec();
        return !members.isEmpty()
                && !attempt.allocation().isEmpty()
                && policy.clusterGroups().isEmpty()
                && !policy.replicas().hasWeights()
                && Arrays.stream(attempt.allocation().chosen())
                        .allMatch(c -> members.contains(context.member(c).name()));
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
