package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.ResultRow;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.scheduler.Scheduler;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A benchmark that places 100,000 workloads on 1,000 clusters with one thread. Each decision sees
 * the capacity reserved by the earlier ones.
 */
final class BulkPlacementBenchmark {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final int CLUSTERS = 1_000;

    private final Scheduler scheduler = Scheduler.standard();
    private final FleetView emptyFleet;
    private final Map<ClusterName, Integer> clusterIndexes = new HashMap<>();
    private final ReservedCapacity[] reserved;

    private BulkPlacementBenchmark(FleetView emptyFleet) {
        this.emptyFleet = emptyFleet;
        emptyFleet
                .members()
                .forEach(member -> clusterIndexes.put(member.name(), clusterIndexes.size()));
        this.reserved = new ReservedCapacity[clusterIndexes.size()];
        Arrays.fill(reserved, ReservedCapacity.NONE);
    }

    static ResultRow measure(boolean quick) {
        int count = quick ? 10_000 : 100_000;
        GeneratedFleet generated = new GeneratedFleet(CLUSTERS);
        BulkPlacementBenchmark benchmark = new BulkPlacementBenchmark(generated.view());
        List<PlacementRequest> requests = generated.requests(count, 4);
        long startNanos = System.nanoTime();
        requests.forEach(benchmark::place);
        double seconds = (System.nanoTime() - startNanos) / 1e9;

        return ResultRow.atMost(
                "initial placement of %,d workloads on %,d clusters, one thread"
                        .formatted(count, CLUSTERS),
                seconds,
                "s",
                30.0 * count / 100_000);
    }

    private void place(PlacementRequest request) {
        FleetView view =
                new FleetView(
                        emptyFleet.basedOn(),
                        emptyFleet.members(),
                        List.of(reserved),
                        Map.of(),
                        Map.of(),
                        List.of());
        Plan plan = scheduler.decide(view, request, NOW);
        if (plan.unplaced() > 0) {
            throw new IllegalStateException(
                    request.workload().ref() + " is not fully placed: " + plan.reason());
        }
        for (ClusterReplicas share : plan.clusters()) {
            int cluster = clusterIndexes.getOrDefault(share.cluster(), -1);
            var requested = request.workload().request().times(share.replicas());
            reserved[cluster] =
                    new ReservedCapacity(
                            reserved[cluster].pending().plus(requested),
                            reserved[cluster].total().plus(requested));
        }
    }
}
