package dev.portolan.scheduler;

import static dev.portolan.model.fixture.ClusterFixture.SINCE;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Property tests of anti-affinity and quotas over random fleets. A failure reports its seed.
 */
final class RestrictionsPropertiesTest {
    private static final Instant NOW = SINCE.plusSeconds(3600);
    private static final List<ReplicaRule.Division> DIVISIONS =
            List.of(ReplicaRule.Division.values());
    private final Scheduler scheduler = Scheduler.standard();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 300);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void putsNothingBesideAWorkloadThatEitherIsToBeAwayFrom(long seed) {
        Random random = new Random(seed);
        List<ClusterFixture> clusters = clusters(random);
        clusters.forEach(cluster -> cluster.in("p", "r" + random.nextInt(3)));
        FleetFixture fleet = aFleet(clusters);
        PolicyFixture policy = policy(random);
        WorkloadFixture workload = workload(random);
        if (random.nextBoolean()) {
            workload.placedOn(any(clusters, random), 1 + random.nextInt(5));
        }
        Set<String> forbidden = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            String by = random.nextBoolean() ? "cluster" : "region";
            String home = any(clusters, random);
            int what = random.nextInt(3);
            if (what == 0) {
                fleet.running("n" + i, home);
                policy.without("n" + i, by);
            } else if (what == 1) {
                fleet.repelling("n" + i, by, home);
            } else {
                fleet.running("n" + i, home);
            }
            if (what < 2) {
                forbidden.addAll(together(fleet, home, by));
            }
        }

        Plan plan = scheduler.decide(fleet.build(), workload.under(policy), NOW);

        Map<ClusterName, Integer> before =
                workload
                        .placement()
                        .map(placement -> placement.spec().clusters())
                        .orElse(List.of())
                        .stream()
                        .collect(
                                Collectors.toMap(
                                        ClusterReplicas::cluster, ClusterReplicas::replicas));
        assertThat(plan.clusters())
                .filteredOn(share -> forbidden.contains(share.cluster().value()))
                .allSatisfy(share ->
                        assertThat(share.replicas())
                                .isLessThanOrEqualTo(before.getOrDefault(share.cluster(), 0)));
    }

    private static String any(List<ClusterFixture> clusters, Random random) {
        return clusters.get(random.nextInt(clusters.size())).name().value();
    }

    private static List<String> together(FleetFixture fleet, String home, String by) {
        String region = fleet.cluster(home).build().spec().region();
        return fleet.build().members().stream()
                .filter(member ->
                        member.name().value().equals(home)
                                || (by.equals("region") && member.spec().region().equals(region)))
                .map(member -> member.name().value())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void addsNothingThatAQuotaDoesNotAdmitAndTakesNothingAwayForOne(long seed) {
        Random random = new Random(seed);
        FleetView fleet = aFleet(clusters(random)).build();
        PolicyFixture policy = policy(random);
        int replicas = 1 + random.nextInt(20);
        Supplier<WorkloadFixture> workload =
                () -> aDeployment("web").requesting("500m", "64Mi").withReplicas(replicas);
        WorkloadFixture limited = workload.get();
        if (random.nextBoolean()) {
            Plan before =
                    scheduler.decide(fleet, workload.get().withReplicas(3).under(policy), NOW);
            placed(limited, before);
        }
        limited.limitedTo(Integer.toString(random.nextInt(9)), "cpu", "1");
        limited.limitedTo(Integer.toString(random.nextInt(20)), "pods", "2");
        limited.limitedTo(Integer.toString(random.nextInt(4)), "requests.cpu", "0", "c0");
        PlacementRequest request = limited.under(policy);
        Plan plan = scheduler.decide(fleet, request, NOW);

        Map<ClusterName, Integer> had = shares(request);
        Map<ClusterName, Integer> gets = shares(plan);
        for (QuotaLimit limit : request.quotas()) {
            int before = limit.cluster().map(c -> had.getOrDefault(c, 0)).orElse(sum(had));
            int after = limit.cluster().map(c -> gets.getOrDefault(c, 0)).orElse(sum(gets));
            assertThat(
                            after <= before
                                    || limit.admits(workload.get().build().request().times(after)))
                    .as("seed %d: %s: %s after %s", seed, limit, gets, had)
                    .isTrue();
        }
        assertThat(sum(gets))
                .as("seed %d: retained replicas", seed)
                .isGreaterThanOrEqualTo(Math.min(replicas, stay(fleet, request, policy)));
    }

    /**
 * Returns the number of current replicas that a decision without quotas keeps.
 */
    private int stay(FleetView fleet, PlacementRequest request, PolicyFixture policy) {
        Map<ClusterName, Integer> had = shares(request);
        WorkloadFixture free =
                aDeployment("web").requesting("500m", "64Mi").withReplicas(Math.max(1, sum(had)));
        had.forEach((cluster, count) -> free.placedOn(cluster.value(), count));
        return had.isEmpty()
                ? 0
                : Math.min(sum(had), sum(shares(scheduler.decide(fleet, free.under(policy), NOW))));
    }

    private static int sum(Map<ClusterName, Integer> shares) {
        return shares.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static Map<ClusterName, Integer> shares(PlacementRequest request) {
        return request.current().stream()
                .flatMap(placement -> placement.spec().clusters().stream())
                .collect(Collectors.toMap(ClusterReplicas::cluster, ClusterReplicas::replicas));
    }

    private static WorkloadFixture placed(WorkloadFixture workload, Plan plan) {
        plan.clusters()
                .forEach(share -> workload.placedOn(share.cluster().value(), share.replicas()));
        return workload;
    }

    private static Map<ClusterName, Integer> shares(Plan plan) {
        return plan.clusters().stream()
                .collect(Collectors.toMap(ClusterReplicas::cluster, ClusterReplicas::replicas));
    }

    private static List<ClusterFixture> clusters(Random random) {
        List<ClusterFixture> clusters = new ArrayList<>();
        int count = 1 + random.nextInt(7);
        for (int i = 0; i < count; i++) {
            ClusterFixture cluster =
                    aCluster("c" + i).withFree(1 + random.nextInt(4), 8, random.nextInt(8001));
            if (random.nextInt(5) == 0) {
                cluster.withTaint(
                        "reserved",
                        "",
                        random.nextBoolean() ? Taint.Effect.NoSchedule : Taint.Effect.NoExecute);
            }
            if (random.nextInt(6) == 0) {
                cluster.notReadySince(SINCE);
            }
            for (int other = 0; other < count; other++) {
                if (other != i && random.nextInt(4) > 0) {
                    cluster.at(1 + random.nextInt(200), "c" + other);
                }
            }
            clusters.add(cluster);
        }
        return clusters;
    }

    private static WorkloadFixture workload(Random random) {
        return aDeployment("web")
                .withReplicas(1 + random.nextInt(20))
                .requesting((100 + random.nextInt(3000)) + "m", (1 + random.nextInt(4096)) + "Mi");
    }

    private static PolicyFixture policy(Random random) {
        PolicyFixture policy = aPolicy("p");
        if (random.nextInt(4) > 0) {
            policy.dividing(DIVISIONS.get(random.nextInt(DIVISIONS.size())));
            policy.atLeast(random.nextInt(2));
        }
        if (random.nextBoolean()) {
            policy.atMost(1 + random.nextInt(3));
        }
        if (random.nextBoolean()) {
            policy.withClientsAt("c0", 1);
        }
        return policy;
    }
}
