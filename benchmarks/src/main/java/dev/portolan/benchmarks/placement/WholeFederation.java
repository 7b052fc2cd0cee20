package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.Row;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.Scheduler;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A benchmark that places 100,000 workloads on 1,000 clusters with one thread. Each decision sees the capacity reserved by the earlier ones.
 */
final class WholeFederation {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final int CLUSTERS = 1_000;

    private final Scheduler scheduler = Scheduler.standard();
    private final FleetView empty;
    private final Map<ClusterName, Integer> positions = new HashMap<>();
    private final Claim[] claims;

    private WholeFederation(FleetView empty) {
        this.empty = empty;
        empty.members().forEach(member -> positions.put(member.name(), positions.size()));
        this.claims = new Claim[positions.size()];
        Arrays.fill(claims, Claim.NONE);
    }

    static Row measure(boolean quick) {
        int count = quick ? 10_000 : 100_000;
        GeneratedFleet generated = new GeneratedFleet(CLUSTERS);
        WholeFederation federation = new WholeFederation(generated.view());
        List<PlacementRequest> requests = generated.requests(count, 4);
        long begin = System.nanoTime();
        long placed = requests.stream().mapToLong(federation::place).sum();
        double seconds = (System.nanoTime() - begin) / 1e9;
        if (placed < count) {
            throw new IllegalStateException("only " + placed + " replicas were placed");
        }
        return Row.of(
                "initial placement of %,d workloads on %,d clusters, one thread"
                        .formatted(count, CLUSTERS),
                seconds,
                "s",
                new Row.Goal.AtMost(30.0 * count / 100_000));
    }

    private long place(PlacementRequest request) {
        FleetView view =
                new FleetView(
                        empty.basedOn(),
                        empty.members(),
                        List.of(claims),
                        Map.of(),
                        Map.of(),
                        List.of());
        Plan plan = scheduler.decide(view, request, NOW);
        long placed = 0;
        for (ClusterReplicas share : plan.clusters()) {
            int cluster = positions.getOrDefault(share.cluster(), -1);
            var more = request.workload().request().times(share.replicas());
            claims[cluster] =
                    new Claim(
                            claims[cluster].pending().plus(more),
                            claims[cluster].total().plus(more));
            placed += share.replicas();
        }
        return placed;
    }
}
