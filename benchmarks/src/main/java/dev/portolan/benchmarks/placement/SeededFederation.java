package dev.portolan.benchmarks.placement;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A small placement problem, generated from a seed, in which workloads compete for the best
 * clusters. It has 3 to 12 clusters on a two-dimensional latency map, and 5 to 40 workloads that
 * request 30 % to 85 % of all cores.
 */
public final class SeededFederation {
    private static final int NODE_CORES = 16;
    private static final int NODE_GIBIBYTES = 64;

    /**
     * One workload in ten is pinned to its primary: the only cluster that may write its volumes.
     * These workloads come first in the list.
     */
    private static final int STATEFUL_ONE_IN = 10;

    /** The side of the square latency map. */
    private static final double MAP_WIDTH_MILLIS = 150;

    /** The default score weights of a policy. */
    private static final double CAPACITY_WEIGHT = 1;

    private static final double LATENCY_WEIGHT = 2;
    private static final double STORAGE_WEIGHT = 2;

    private final double stabilityWeight;
    private final FleetView view;
    private final List<PlacementRequest> requests = new ArrayList<>();
    private final List<Spread> spreads = new ArrayList<>();

    /**
     * The required division of a workload.
     *
     * @param count the number of clusters, whose replica counts differ by at most one
     * @param distinctRegions true if the clusters must be in different regions
     */
    public record Spread(int count, boolean distinctRegions) {}

    private record Point(double x, double y) {
        double millisTo(Point other) {
            return 1 + Math.hypot(x - other.x, y - other.y);
        }
    }

    private SeededFederation(RandomGenerator random, double stabilityWeight) {
        this.stabilityWeight = stabilityWeight;
        int clusters = 3 + random.nextInt(10);
        int workloads = 5 + random.nextInt(36);
        int regions = 2 + random.nextInt(5);
        double utilization = 0.3 + 0.55 * random.nextDouble();
        double cores = 0;
        for (int w = 0; w < workloads; w++) {
            boolean hasVolumes = w < workloads / STATEFUL_ONE_IN;
            PlacementRequest request = request(w, hasVolumes, clusters, regions, random);
            requests.add(request);
            cores +=
                    request.workload().replicas()
                            * request.workload().request().cpu().value()
                            / 1000.0;
        }
        this.view = fleet(clusters, regions, cores / utilization, random);
    }

    /**
     * Generates the problem for a seed.
     *
     * @param stabilityWeight the score weight that penalizes moves; 0 makes them free
     */
    public static SeededFederation of(long seed, double stabilityWeight) {
        return new SeededFederation(new SplittableRandom(seed), stabilityWeight);
    }

    /**
     * Generates a workload. Without volumes, it is equally likely to be packed into one cluster,
     * divided over two or three clusters, or spread over regions.
     */
    private PlacementRequest request(
            int number, boolean hasVolumes, int clusters, int regions, RandomGenerator random) {
        PolicyFixture policy = aPolicy("p" + number);
        int count = Math.min(2 + random.nextInt(2), Math.min(clusters, regions));
        Spread spread =
                switch (hasVolumes ? 0 : random.nextInt(3)) {
                    case 0 -> new Spread(1, false);
                    case 1 -> new Spread(count, false);
                    default -> new Spread(count, true);
                };
        spreads.add(spread);
        if (spread.count() == 1) {
            policy.dividing(ReplicaRule.Division.Pack);
        } else if (spread.distinctRegions()) {
            policy.dividing(ReplicaRule.Division.Even)
                    .withSpread("region", count, count, 0)
                    .withSpread("cluster", 1, 1, 0);
        } else {
            policy.dividing(ReplicaRule.Division.Even)
                    .withMinClusters(count)
                    .withMaxClusters(count);
        }
        policy.withScoreWeights(CAPACITY_WEIGHT, LATENCY_WEIGHT, STORAGE_WEIGHT, stabilityWeight)
                .withClientsAt(name(random.nextInt(clusters)), 70)
                .withClientsAt(name(random.nextInt(clusters)), 30);
        long millicores = 100 + 50L * random.nextInt(39);
        long mebibytes = millicores * (1 + random.nextInt(6));
        var workload =
                aDeployment("w%02d".formatted(number))
                        .withReplicas(spread.count() + random.nextInt(7))
                        .requesting(millicores + "m", mebibytes + "Mi");
        if (hasVolumes) {
            workload.withPrimaryOn(name(random.nextInt(clusters)));
        }
        return workload.requestWith(policy);
    }

    private static FleetView fleet(
            int clusters, int regions, double cores, RandomGenerator random) {
        List<Point> regionCenters = new ArrayList<>();
        for (int r = 0; r < regions; r++) {
            regionCenters.add(
                    new Point(
                            MAP_WIDTH_MILLIS * random.nextDouble(),
                            MAP_WIDTH_MILLIS * random.nextDouble()));
        }
        List<Point> points = new ArrayList<>();
        int[] sizes = new int[clusters];
        int sum = 0;
        for (int c = 0; c < clusters; c++) {
            Point center = regionCenters.get(c % regions);
            points.add(
                    new Point(
                            center.x() + 5 * random.nextDouble(),
                            center.y() + 5 * random.nextDouble()));
            sizes[c] = 1 + random.nextInt(4);
            sum += sizes[c];
        }
        List<MemberClusterFixture> members = new ArrayList<>();
        for (int c = 0; c < clusters; c++) {
            int nodes = (int) Math.max(1, Math.round(cores * sizes[c] / sum / NODE_CORES));
            MemberClusterFixture member =
                    aCluster(name(c))
                            .inRegion("cloud-" + c % 3, "region-" + c % regions)
                            .withNodes(nodes, NODE_CORES, NODE_GIBIBYTES);
            for (int to = 0; to < clusters; to++) {
                if (to != c) {
                    member.withLatency(points.get(c).millisTo(points.get(to)), name(to));
                }
            }
            members.add(member);
        }
        return aFleet(members).build();
    }

    private static String name(int cluster) {
        return "c%02d".formatted(cluster);
    }

    /** Returns the clusters, with nothing placed on them. */
    public FleetView view() {
        return view;
    }

    /** Returns the workloads in order of arrival. */
    public List<PlacementRequest> requests() {
        return List.copyOf(requests);
    }

    /** Returns the division of each workload, in the order of {@link #requests()}. */
    public List<Spread> spreads() {
        return List.copyOf(spreads);
    }
}
