package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aStatefulSet;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.PodTraits;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * A fleet, a workload and a policy generated deterministically from a seed, for property tests.
 * Covers partly used nodes, node groups, reservations, taints, unready clusters, regions, shared
 * zones, latencies, storage classes, protected volumes and policy fields. Immutable.
 */
final class RandomPlacementScenario {
    static final Instant NOW = TRANSITION_TIME.plusSeconds(3600);
    private static final String GPU = "example.com/gpu";
    private static final int MAX_CLUSTERS = 12;
    private static final List<Division> DIVISIONS = List.of(Division.values());

    private final long seed;
    private final int clusters;
    private final PlacementPolicy policy;
    private final ResourceVector pod;
    private final int replicas;

    /** The result of an earlier decision, if any. An empty list means that it placed nothing. */
    private final Optional<List<ClusterReplicas>> previousShares;

    private final FleetView fleet;

    private RandomPlacementScenario(
            long seed,
            int clusters,
            PlacementPolicy policy,
            ResourceVector pod,
            int replicas,
            Optional<List<ClusterReplicas>> previousShares) {
        this.seed = seed;
        this.clusters = clusters;
        this.policy = policy;
        this.pod = pod;
        this.replicas = replicas;
        this.previousShares = previousShares;
        this.fleet = view(fixtures());
    }

    static RandomPlacementScenario of(long seed) {
        Random random = new Random(seed);
        int clusters = 1 + random.nextInt(MAX_CLUSTERS);
        PlacementPolicy policy = policy(random, clusters);
        ResourceVector pod =
                new ResourceVector(
                        new Millicores(100 + 100L * random.nextInt(20)),
                        Bytes.ofMebi(1 + random.nextInt(4_096)),
                        Bytes.ofMebi(random.nextInt(1_024)),
                        1,
                        random.nextInt(12) == 0 ? Map.of(GPU, 1L + random.nextInt(2)) : Map.of());
        int replicas = random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(30);
        boolean hasPlacement = random.nextBoolean();
        List<ClusterReplicas> running = new ArrayList<>();
        if (hasPlacement) {
            for (int c = 0; c < clusters; c++) {
                if (random.nextInt(3) == 0) {
                    running.add(new ClusterReplicas(name(c), 1 + random.nextInt(12)));
                }
            }
        }
        return new RandomPlacementScenario(
                seed,
                clusters,
                policy,
                pod,
                replicas,
                hasPlacement ? Optional.of(running) : Optional.empty());
    }

    RandomPlacementScenario withReplicas(int count) {
        return new RandomPlacementScenario(seed, clusters, policy, pod, count, previousShares);
    }

    /** Returns this scenario with the workload already assigned as given. */
    RandomPlacementScenario runningOn(List<ClusterReplicas> shares) {
        return new RandomPlacementScenario(
                seed, clusters, policy, pod, replicas, Optional.of(shares));
    }

    PlacementPolicy policy() {
        return policy;
    }

    /** Returns the request of a pod in a cluster. In every other scenario, overrides vary it. */
    ResourceVector podOn(String cluster) {
        int factor =
                seed % 2 == 0
                        ? 2
                        : 1 + new SplittableRandom(31 * seed + cluster.hashCode()).nextInt(4);
        return new ResourceVector(
                new Millicores(pod.cpu().value() * factor / 2),
                pod.memory(),
                pod.ephemeralStorage(),
                1,
                pod.extended());
    }

    int replicas() {
        return replicas;
    }

    List<ClusterReplicas> running() {
        return previousShares.orElse(List.of());
    }

    int runningOn(String cluster) {
        return running().stream()
                .filter(share -> share.cluster().value().equals(cluster))
                .mapToInt(ClusterReplicas::replicas)
                .findFirst()
                .orElse(0);
    }

    PlacementRequest request() {
        Random random = new Random(~seed);
        WorkloadFixture workload = aStatefulSet("web").withReplicas(replicas).requesting(pod);
        for (int c = 0; c < clusters; c++) {
            if (!podOn("c" + c).equals(pod)) {
                workload.overriddenOn(
                        "c" + c,
                        new MemberDemand(
                                replicas,
                                podOn("c" + c),
                                NodeConstraints.NONE,
                                PodTraits.NONE,
                                List.of(),
                                List.of(),
                                /* setsOrdinals= */ false,
                                Optional.empty(),
                                Optional.empty()));
            }
        }
        previousShares.ifPresent(shares -> {
            workload.placedNowhere();
            shares.forEach(share -> workload.placedOn(share.cluster().value(), share.replicas()));
        });
        if (random.nextInt(4) == 0) {
            workload.mounting("data", random.nextBoolean() ? "fast" : "", "10Gi");
        }
        if (random.nextInt(4) == 0) {
            workload.calling("orders");
        }
        if (random.nextInt(8) == 0) {
            workload.withReplicaOn(
                    "c0", Duration.ofSeconds(random.nextInt(60)), true, Duration.ofSeconds(30));
            if (random.nextBoolean()) {
                workload.withPrimaryOn("c" + random.nextInt(clusters));
            }
        }
        return workload.requestWith(policy);
    }

    FleetView fleet() {
        return fleet;
    }

    /** Returns the fleet built from the same members in a different order. */
    FleetView shuffledFleet() {
        List<MemberClusterFixture> shuffled = new ArrayList<>(fixtures());
        Collections.shuffle(shuffled, new Random(seed));
        return view(shuffled);
    }

    /** Returns the fleet with extra nodes in one cluster. */
    FleetView largerFleet() {
        List<MemberClusterFixture> larger = fixtures();
        Random random = new Random(seed);
        ResourceVector node = node(16, 64, 2);
        larger.get(random.nextInt(larger.size())).andNodes(1 + random.nextInt(3), node, node);
        return view(larger);
    }

    private static FleetView view(List<MemberClusterFixture> fixtures) {
        return aFleet(fixtures).withService("shop", "orders", "c0", 2).build();
    }

    private List<MemberClusterFixture> fixtures() {
        Random random = new Random(seed + 1);
        List<MemberClusterFixture> fixtures = new ArrayList<>();
        for (int c = 0; c < clusters; c++) {
            MemberClusterFixture cluster = aCluster("c" + c);
            int region = random.nextInt(4);
            cluster.inRegion(
                    "p" + region % 2,
                    "r" + region,
                    random.nextInt(4) == 0
                            ? new String[] {"z0", "z1"}
                            : new String[] {"z" + random.nextInt(3)});
            cluster.withLabel("rack", "k" + random.nextInt(3));
            addNodes(random, cluster);
            if (random.nextInt(6) == 0) {
                cluster.withTaint(
                        random.nextBoolean() ? "reserved" : "old",
                        "",
                        random.nextBoolean() ? Taint.Effect.NoSchedule : Taint.Effect.NoExecute);
            }
            if (random.nextInt(10) == 0) {
                cluster.notReadySince(
                        random.nextBoolean() ? TRANSITION_TIME : NOW.minusSeconds(60));
            }
            if (random.nextInt(20) == 0) {
                cluster.withoutApi("apps/v1/StatefulSet");
            }
            if (random.nextInt(4) > 0) {
                cluster.withStorageClass("fast", "ssd");
            }
            if (random.nextInt(4) > 0) {
                cluster.withMemberStorageClass("standard", true, Bytes.ofGibi(random.nextInt(40)));
            }
            for (int other = 0; other < clusters; other++) {
                if (other != c && random.nextInt(4) > 0) {
                    cluster.withLatency(1 + random.nextInt(200), "c" + other);
                }
            }
            ResourceVector reservedByOthers = node(random.nextInt(4), random.nextInt(8), 0);
            cluster.withPendingReservation(
                    new ResourceVector(
                                    reservedByOthers.cpu(),
                                    reservedByOthers.memory(),
                                    Bytes.ZERO,
                                    0,
                                    Map.of())
                            .plus(podOn("c" + c).times(runningOn("c" + c))));
            if (seed % 3 == 0 && random.nextBoolean()) {
                int cores = 1 + random.nextInt(16);
                cluster.withNodeGroup(
                        "auto", random.nextInt(12), node(cores, 4 * cores, random.nextInt(3)));
            }
            fixtures.add(cluster);
        }
        return fixtures;
    }

    private static void addNodes(Random random, MemberClusterFixture cluster) {
        for (int shapes = 1 + random.nextInt(3); shapes > 0; shapes--) {
            int cores = 1 + random.nextInt(16);
            int gpus = random.nextInt(3) == 0 ? random.nextInt(5) : 0;
            cluster.andNodes(
                    1 + random.nextInt(4),
                    node(cores, 4 * cores, gpus),
                    node(
                            random.nextInt(cores + 1),
                            random.nextInt(4 * cores + 1),
                            gpus == 0 ? 0 : random.nextInt(gpus + 1)));
        }
    }

    private static ResourceVector node(int cores, int gibibytes, int gpus) {
        return new ResourceVector(
                Millicores.ofCores(cores),
                Bytes.ofGibi(gibibytes),
                Bytes.ofGibi(100),
                110,
                gpus == 0 ? Map.of() : Map.of(GPU, (long) gpus));
    }

    private static PlacementPolicy policy(Random random, int clusters) {
        PolicyFixture policy = aPolicy("p");
        if (random.nextInt(4) > 0) {
            policy.dividing(DIVISIONS.get(random.nextInt(DIVISIONS.size())));
        }
        if (random.nextInt(3) == 0) {
            for (int c = random.nextInt(3); c < clusters; c++) {
                policy.withClusterWeight(random.nextInt(6), "c" + c);
            }
        }
        if (policy.build().spec().replicas().division() != Division.KubeFed) {
            spread(random, policy);
        }
        if (random.nextInt(4) == 0) {
            policy.withReplicaLimits(
                    random.nextInt(4), 4 + random.nextInt(8), "c" + random.nextInt(clusters));
            policy.withReplicaLimits(
                    random.nextInt(3), random.nextBoolean() ? 0 : 3 + random.nextInt(8));
        }
        if (random.nextInt(5) == 0) {
            policy.withClusterGroup("first", "c0", "c1", "c2")
                    .withClusterGroup("second", "c2", "c3", "c4", "c5");
        }
        if (random.nextInt(5) == 0) {
            policy.allOrNothing();
        }
        if (random.nextInt(5) == 0) {
            policy.avoidingDisruption();
        }
        if (random.nextInt(4) == 0) {
            policy.tolerating("reserved");
        }
        if (random.nextInt(5) == 0) {
            policy.excludingClusters("c" + random.nextInt(clusters));
        }
        if (random.nextBoolean()) {
            policy.withClientsAt("c0", 3).withClientsIn("r1", 1);
            if (random.nextInt(3) == 0) {
                policy.withMaxLatency(50 + random.nextInt(150));
            }
        }
        return policy.build();
    }

    private static void spread(Random random, PolicyFixture policy) {
        if (random.nextInt(3) == 0) {
            String topologyKey =
                    List.of("region", "zone", "provider", "rack").get(random.nextInt(4));
            int maxGroups = random.nextInt(3);
            policy.withSpread(
                    topologyKey,
                    maxGroups == 0 ? random.nextInt(4) : random.nextInt(maxGroups + 1),
                    maxGroups,
                    random.nextInt(3));
            if (random.nextBoolean()) {
                int minClusters = random.nextInt(4);
                int limit = random.nextInt(3);
                policy.withSpread(
                        "cluster",
                        minClusters,
                        limit == 0 ? 0 : Math.max(minClusters, limit),
                        random.nextInt(3));
            }
        } else if (random.nextBoolean()) {
            int maxGroups = random.nextInt(4);
            policy.withMinClusters(
                            maxGroups == 0 ? random.nextInt(3) : random.nextInt(maxGroups + 1))
                    .withMaxClusters(maxGroups);
        }
    }

    private static dev.portolan.model.cluster.ClusterName name(int cluster) {
        return new dev.portolan.model.cluster.ClusterName("c" + cluster);
    }
}
