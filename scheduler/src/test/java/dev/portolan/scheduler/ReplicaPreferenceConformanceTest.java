package dev.portolan.scheduler;

import static dev.portolan.model.fixture.ClusterFixture.SINCE;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.scheduler.ConformanceCases.Difference;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Runs the cases of KubeFed's ReplicaSchedulingPreference and KubeAdmiral's planner, from {@code shared/spec/cases/replica-preference-cases.json}. Each case must match upstream or a known difference in every mode.
 * 
 * <p>Equivalent clusters may swap shares: upstream breaks ties by a hash of the name, Portolan by score and name.
 */
final class ReplicaPreferenceConformanceTest {
    private static final int PLENTY = 1_000_000;
    private static final Instant LONG_AGO = SINCE.minus(Duration.ofMinutes(10));

    private static final Map<String, Difference> DIFFERENCES =
            Map.of(
                    "A022 avoiding disruption",
                    new Difference(
                            "new replicas go to the emptiest clusters; upstream rounds ideal shares that are never reached",
                            "{a=10, b=10, c=30}"));

    @TestFactory
    Stream<DynamicTest> dividesAsReplicaSchedulingPreferencesDo() throws IOException {
        return ConformanceCases.read("replica-preference-cases.json", "kubefed").stream()
                .map(c ->
                        test(
                                c,
                                "",
                                !c.path("rebalance").asBoolean(),
                                c.path("capacity"),
                                c.path("expected")));
    }

    @TestFactory
    Stream<DynamicTest> dividesAsThePlannerWithAndWithoutDisruption() throws IOException {
        return ConformanceCases.read("replica-preference-cases.json", "kubeadmiral").stream()
                .flatMap(c -> {
                    List<DynamicTest> modes = new ArrayList<>();
                    if (c.has("expectedAllModes")) {
                        for (boolean avoids : new boolean[] {false, true}) {
                            modes.add(plannerTest(c, avoids, c.path("expectedAllModes")));
                        }
                    }
                    c.path("expected")
                            .properties()
                            .forEach(mode ->
                                    modes.add(
                                            plannerTest(
                                                    c, avoids(mode.getKey()), mode.getValue())));
                    assertThat(modes).as("modes of %s", c.path("id")).hasSizeGreaterThan(1);
                    return modes.stream();
                });
    }

    /** Modes are named, or numbered with avoidDisruption as the upper bit. */
    private static boolean avoids(String mode) {
        return switch (mode) {
            case "avoidDisruption=false", "0", "1" -> false;
            case "avoidDisruption=true", "2", "3" -> true;
            default -> throw new AssertionError("unknown mode " + mode);
        };
    }

    private static DynamicTest plannerTest(JsonNode c, boolean avoids, JsonNode expected) {
        return test(
                c,
                avoids ? " avoiding disruption" : " rebalancing",
                avoids,
                c.path("actualCapacity"),
                expected.path("plan"));
    }

    private static DynamicTest test(
            JsonNode c, String mode, boolean avoids, JsonNode capacity, JsonNode expected) {
        String id = c.path("id").asText() + mode;
        return DynamicTest.dynamicTest(
                id + " " + c.path("source").asText().replaceAll(".*::", ""),
                () -> {
                    Plan plan = decide(c, avoids, capacity);
                    int placed = plan.clusters().stream().mapToInt(s -> s.replicas()).sum();
                    assertThat(placed + plan.unplaced()).isEqualTo(c.path("replicas").asInt());
                    Map<String, Integer> ours = ConformanceCases.shares(plan);
                    Map<String, Integer> theirs = new TreeMap<>();
                    expected.properties()
                            .forEach(e -> theirs.put(e.getKey(), e.getValue().asInt()));
                    ConformanceCases.compare(
                            id,
                            alikeInOrder(c, lowerCased(ours)),
                            alikeInOrder(c, lowerCased(theirs)),
                            DIFFERENCES);
                });
    }

    private static Plan decide(JsonNode c, boolean avoids, JsonNode capacity) {
        PolicyFixture policy = aPolicy("p").dividing(Division.Weighted);
        if (avoids) {
            policy.avoidingDisruption();
        }
        c.path("preferences")
                .properties()
                .forEach(e -> {
                    if (!e.getKey().equals("*")) {
                        prefer(policy, e.getValue(), name(e.getKey()));
                    }
                });
        if (c.path("preferences").has("*")) {
            prefer(policy, c.path("preferences").path("*"));
        }
        WorkloadFixture workload =
                aDeployment("web").withReplicas(c.path("replicas").asInt()).requesting("1", "1Gi");
        c.path("previous")
                .properties()
                .forEach(e -> {
                    int had = e.getValue().asInt();
                    int runs = capacity.path(e.getKey()).asInt(PLENTY);
                    workload.placedOn(name(e.getKey()), had);
                    if (had > runs) {
                        workload.pending(name(e.getKey()), had - runs, LONG_AGO);
                    }
                });
        return ConformanceCases.rankingBy(Map.of())
                .decide(
                        aFleet(
                                        clusters(c).stream()
                                                .map(name ->
                                                        ConformanceCases.holding(
                                                                aCluster(name(name)),
                                                                capacity.path(name).asInt(PLENTY)))
                                                .toList())
                                .build(),
                        workload.under(policy),
                        SINCE);
    }

    private static void prefer(PolicyFixture policy, JsonNode preference, String... clusters) {
        policy.weighing(preference.path("weight").asInt(), clusters);
        policy.limiting(
                preference.path("minReplicas").asInt(),
                preference.path("maxReplicas").asInt(),
                clusters);
    }

    /**
 * Formats the shares, sorted within each set of equivalent clusters so that tie-breaking does not matter.
 */
    private static String alikeInOrder(JsonNode c, Map<String, Integer> shares) {
        Map<String, List<String>> alike = new TreeMap<>();
        for (String cluster : clusters(c)) {
            JsonNode preferences = c.path("preferences");
            String known =
                    preferences.path(preferences.has(cluster) ? cluster : "*")
                            + " "
                            + c.path("previous").path(cluster)
                            + " "
                            + c.path("capacity").path(cluster)
                            + " "
                            + c.path("actualCapacity").path(cluster);
            alike.computeIfAbsent(known, key -> new ArrayList<>()).add(name(cluster));
        }
        Map<String, Integer> ordered = new TreeMap<>();
        for (List<String> names : alike.values()) {
            List<Integer> sorted =
                    names.stream().map(name -> shares.getOrDefault(name, 0)).sorted().toList();
            for (int i = 0; i < sorted.size(); i++) {
                ordered.put(names.get(i), sorted.get(i));
            }
        }
        return ordered.toString();
    }

    private static List<String> clusters(JsonNode c) {
        return StreamSupport.stream(c.path("clusters").spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    private static Map<String, Integer> lowerCased(Map<String, Integer> shares) {
        Map<String, Integer> lower = new TreeMap<>();
        shares.forEach((cluster, share) -> lower.put(name(cluster), share));
        return lower;
    }

    private static String name(String cluster) {
        return cluster.toLowerCase(java.util.Locale.ROOT);
    }
}
