package dev.portolan.benchmarks.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.SchedulerProfile;
import dev.portolan.scheduler.loop.batch.BatchOptimizer;
import dev.portolan.scheduler.rebalance.PlacementObjective;
import dev.portolan.scheduler.rebalance.Rebalancer;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A harness that runs the scheduler and the rebalancer on a {@link SeededFederation}, so that their
 * cost can be compared with the optimum.
 */
public final class PlacementQualityEvaluator {
    private static final long SEED = 1;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final SeededFederation federation;
    private final PlacementObjective objective;

    public PlacementQualityEvaluator(SeededFederation federation) {
        this.federation = federation;
        this.objective =
                PlacementObjective.of(
                        SchedulerProfile.standard(), federation.view(), federation.requests(), NOW);
    }

    public PlacementObjective objective() {
        return objective;
    }

    /**
     * Places all workloads as one batch, largest first, as the scheduling loop does.
     *
     * @return the replica counts, indexed by workload and cluster
     */
    public int[][] placeGreedily() {
        Integer[] order = new Integer[federation.requests().size()];
        Arrays.setAll(order, workload -> workload);
        Arrays.sort(order, Comparator.comparingLong(workload -> -totalMillicores(workload)));
        TentativePlacements tentative = new TentativePlacements();
        Map<Integer, Plan> plans = new LinkedHashMap<>();
        for (Integer workload : order) {
            Plan plan = tentative.decide(workload);
            tentative.reserve(workload, plan);
            plans.put(workload, plan);
        }
        Map<Integer, Plan> improved = new BatchOptimizer<>(tentative).improve(plans);
        int[][] allocation = new int[order.length][tentative.names.size()];
        improved.forEach((workload, plan) -> {
            for (ClusterReplicas share : plan.clusters()) {
                allocation[workload][tentative.names.indexOf(share.cluster())] = share.replicas();
            }
        });
        return allocation;
    }

    private long totalMillicores(int number) {
        Workload workload = federation.requests().get(number).workload();
        return workload.request().cpu().value() * workload.replicas();
    }

    /**
     * The uncommitted scheduling decisions (plans) made so far, and the capacity that they reserve
     * on each cluster. The batch optimizer uses this to withdraw plans and decide them again.
     */
    private final class TentativePlacements implements BatchOptimizer.TentativeSchedule<Integer> {
        private final Scheduler scheduler = Scheduler.standard();
        private final FleetView emptyFleet = federation.view();
        private final List<ClusterName> names =
                emptyFleet.members().stream().map(MemberCluster::name).toList();
        private final ReservedCapacity[] reserved = new ReservedCapacity[names.size()];
        private final Map<Integer, Plan> plans = new HashMap<>();

        TentativePlacements() {
            Arrays.fill(reserved, ReservedCapacity.NONE);
        }

        @Override
        public Plan decide(Integer workload) {
            return scheduler.decide(viewWith(reserved), federation.requests().get(workload), NOW);
        }

        @Override
        public void reserve(Integer workload, Plan plan) {
            plans.put(workload, plan);
            adjustReserved(plan, 1);
        }

        @Override
        public void unreserve(Integer workload) {
            adjustReserved(Objects.requireNonNull(plans.remove(workload)), -1);
        }

        @Override
        public boolean isCrowded(Plan plan) {
            return plan.clusters().stream()
                    .map(share -> names.indexOf(share.cluster()))
                    .anyMatch(c ->
                            BatchOptimizer.isCrowded(emptyFleet.members().get(c), reserved[c]));
        }

        private void adjustReserved(Plan plan, int sign) {
            for (ClusterReplicas assignment : plan.clusters()) {
                int c = names.indexOf(assignment.cluster());
                var requested =
                        plan.workload().request().times((long) sign * assignment.replicas());
                reserved[c] = plus(reserved[c], requested);
            }
        }
    }

    /** Runs the rebalancer on an allocation, with no limit on the number of moves. */
    public RebalanceProposal rebalance(int[][] allocation, long steps) {
        List<PlacementRequest> placed = new ArrayList<>();
        ReservedCapacity[] reserved = new ReservedCapacity[federation.view().members().size()];
        Arrays.fill(reserved, ReservedCapacity.NONE);
        for (int w = 0; w < allocation.length; w++) {
            PlacementRequest request = federation.requests().get(w);
            placed.add(request.withCurrent(Optional.of(placement(request, allocation[w]))));
            for (int c = 0; c < reserved.length; c++) {
                var requested = request.workload().request().times(allocation[w][c]);
                reserved[c] = plus(reserved[c], requested);
            }
        }
        return new Rebalancer(SchedulerProfile.standard(), SEED, steps)
                .propose(viewWith(reserved), placed, RebalanceBudget.UNLIMITED, NOW);
    }

    private Placement placement(PlacementRequest request, int[] share) {
        List<ClusterReplicas> clusters = new ArrayList<>();
        for (int c = 0; c < share.length; c++) {
            if (share[c] > 0) {
                clusters.add(
                        new ClusterReplicas(federation.view().members().get(c).name(), share[c]));
            }
        }
        Workload workload = request.workload();
        WorkloadRef ref = workload.ref();
        return new Placement(
                ref.namespace(),
                ref.placementName(),
                new Placement.Spec(
                        new Placement.Target(ref.apiVersion(), ref.kind(), ref.name()),
                        request.policy().display(),
                        workload.replicas(),
                        workload.request(),
                        clusters,
                        List.of(),
                        federation.view().basedOn(),
                        NOW,
                        0),
                Placement.Status.EMPTY);
    }

    private FleetView viewWith(ReservedCapacity[] reserved) {
        FleetView empty = federation.view();
        return new FleetView(
                empty.basedOn(),
                empty.members(),
                List.of(reserved),
                empty.services(),
                empty.callers(),
                empty.relatedWorkloads());
    }

    private static ReservedCapacity plus(ReservedCapacity reserved, ResourceVector requested) {
        return new ReservedCapacity(
                reserved.pending().plus(requested), reserved.total().plus(requested));
    }
}
