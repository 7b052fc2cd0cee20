package dev.portolan.benchmarks.placement;

import dev.portolan.control.placement.Together;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.Profile;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.rebalance.Objective;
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
 * A harness that runs the scheduler and the rebalancer on a {@link SeededFederation}, so that their cost can be compared with the optimum.
 */
public final class Quality {
    private static final long SEED = 1;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final SeededFederation federation;
    private final Objective objective;

    public Quality(SeededFederation federation) {
        this.federation = federation;
        this.objective =
                Objective.of(Profile.standard(), federation.view(), federation.requests(), NOW);
    }

    public Objective objective() {
        return objective;
    }

    /**
 * Places all workloads as one batch, largest first, as the scheduling loop does.
 * @return the replica counts, indexed by workload and cluster
 */
    public int[][] greedy() {
        Integer[] order = new Integer[federation.requests().size()];
        Arrays.setAll(order, workload -> workload);
        Arrays.sort(order, Comparator.comparingLong(workload -> -millicores(workload)));
        Seats seats = new Seats();
        Map<Integer, Plan> plans = new LinkedHashMap<>();
        for (Integer workload : order) {
            Plan plan = seats.decide(workload);
            seats.put(workload, plan);
            plans.put(workload, plan);
        }
        Map<Integer, Plan> better = new Together<>(seats).improve(plans);
        int[][] shares = new int[order.length][seats.names.size()];
        better.forEach((workload, plan) ->
                plan.clusters()
                        .forEach(part ->
                                shares[workload][seats.names.indexOf(part.cluster())] =
                                        part.replicas()));
        return shares;
    }

    private long millicores(int number) {
        Workload workload = federation.requests().get(number).workload();
        return workload.request().cpu().value() * workload.replicas();
    }

    /**
 * The plans made so far, and the capacity that they reserve on each cluster.
 */
    private final class Seats implements Together.Board<Integer> {
        private final Scheduler scheduler = Scheduler.standard();
        private final FleetView empty = federation.view();
        private final List<ClusterName> names =
                empty.members().stream().map(MemberCluster::name).toList();
        private final Claim[] claims = new Claim[names.size()];
        private final Map<Integer, Plan> plans = new HashMap<>();

        Seats() {
            Arrays.fill(claims, Claim.NONE);
        }

        @Override
        public Plan decide(Integer workload) {
            FleetView view =
                    new FleetView(
                            empty.basedOn(),
                            empty.members(),
                            List.of(claims),
                            empty.services(),
                            empty.callers(),
                            empty.neighbours());
            return scheduler.decide(view, federation.requests().get(workload), NOW);
        }

        @Override
        public void put(Integer workload, Plan plan) {
            plans.put(workload, plan);
            claim(plan, 1);
        }

        @Override
        public void take(Integer workload) {
            claim(Objects.requireNonNull(plans.remove(workload)), -1);
        }

        @Override
        public boolean isCrowded(Plan plan) {
            return plan.clusters().stream()
                    .map(share -> names.indexOf(share.cluster()))
                    .anyMatch(c -> Together.isCrowded(empty.members().get(c), claims[c]));
        }

        private void claim(Plan plan, int sign) {
            for (ClusterReplicas part : plan.clusters()) {
                int c = names.indexOf(part.cluster());
                var more = plan.workload().request().times((long) sign * part.replicas());
                claims[c] = new Claim(claims[c].pending().plus(more), claims[c].total().plus(more));
            }
        }
    }

    /**
 * Runs the rebalancer on an allocation, with no limit on the number of moves.
 */
    public Proposal rebalance(int[][] shares, long steps) {
        List<PlacementRequest> placed = new ArrayList<>();
        Claim[] claims = new Claim[federation.view().members().size()];
        Arrays.fill(claims, Claim.NONE);
        for (int w = 0; w < shares.length; w++) {
            PlacementRequest request = federation.requests().get(w);
            placed.add(
                    new PlacementRequest(
                            request.workload(),
                            request.policy(),
                            Optional.of(placement(request, shares[w])),
                            request.volumes()));
            for (int c = 0; c < claims.length; c++) {
                var more = request.workload().request().times(shares[w][c]);
                claims[c] = new Claim(claims[c].pending().plus(more), claims[c].total().plus(more));
            }
        }
        FleetView empty = federation.view();
        FleetView view =
                new FleetView(
                        empty.basedOn(),
                        empty.members(),
                        List.of(claims),
                        empty.services(),
                        empty.callers(),
                        empty.neighbours());
        return new Rebalancer(Profile.standard(), SEED, steps)
                .propose(view, placed, Budget.UNLIMITED, NOW);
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
}
