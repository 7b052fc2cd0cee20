package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.scheduler.SchedulerConformance.KnownDifference;
import dev.portolan.scheduler.fleet.FleetIndex;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Runs Karmada's cases for selecting regions and clusters. Each case must match upstream or a known
 * difference.
 */
final class SpreadConformanceTest {
    private static final Map<String, KnownDifference> DIFFERENCES =
            Map.of(
                    "S002",
                    new KnownDifference("the workload is placed even with too few regions", "[R1]"),
                    "S009",
                    new KnownDifference(
                            "the best region is kept, with the best other one that fits the rest",
                            "[R2, R4]"),
                    "S019",
                    new KnownDifference(
                            "the limit of 2 clusters also applies to static weights, and the two"
                                    + " must fit all 120",
                            "[member3, member4]"),
                    "S022",
                    new KnownDifference(
                            "the workload is placed even with too few clusters",
                            "[member1, member2, member3, member4]"),
                    "S041",
                    new KnownDifference(
                            "zones of the same name in two regions do not fail together",
                            "member4, member2, member3, member1; groups: 3"));

    @TestFactory
    List<DynamicTest> matchesKarmada() {
        return ConformanceData.cases("spread").stream()
                .map(testCase -> {
                    String id = testCase.path("id").asText();
                    return DynamicTest.dynamicTest(
                            id + " " + testCase.path("source").asText().replaceAll(".*::", ""),
                            () ->
                                    SchedulerConformance.assertConforms(
                                            id, actual(testCase), expected(testCase), DIFFERENCES));
                })
                .toList();
    }

    private static String actual(JsonNode testCase) {
        String kind = testCase.path("kind").asText();
        return switch (kind) {
            case "selectGroups" -> selectRegions(testCase);
            case "selectByCluster", "selectClusters" -> selectClusters(testCase);
            case "compareGroupScore" -> preferredGroup(testCase);
            case "groupScore" -> groupCapacity(testCase);
            case "grouping" -> rankAndCountGroups(testCase);
            default -> throw new AssertionError("unknown kind of case: " + kind);
        };
    }

    private static String expected(JsonNode testCase) {
        return switch (testCase.path("kind").asText()) {
            case "selectGroups" -> sortedNames(testCase.path("expectedGroupsInOrder"));
            case "selectByCluster" -> sortedNames(testCase.path("expectedClustersInOrder"));
            case "selectClusters" -> sortedNames(testCase.path("expectedClustersAnyOrder"));
            case "compareGroupScore" ->
                    testCase.path("expectGroup1ScoreGreaterOrEqual").asBoolean()
                            ? "first"
                            : "second";
            // Karmada's score is 1000 times the group's capacity plus its mean cluster score.
            case "groupScore" -> String.valueOf(testCase.path("expectedScore").asInt() / 1000);
            default ->
                    inOrder(testCase.path("expectedClusterOrder"))
                            + "; groups: "
                            + testCase.path(
                                            "expected"
                                                    + capitalised(innermostSpreadField(testCase))
                                                    + "Count")
                                    .asInt();
        };
    }

    /** Models a minimum total of N clusters as N replicas on clusters that fit one each. */
    private static String selectRegions(JsonNode testCase) {
        List<MemberClusterFixture> clusters = new ArrayList<>();
        Map<String, Double> scores = new HashMap<>();
        for (JsonNode group : testCase.path("groups")) {
            String region = group.path("name").asText();
            for (int i = 0; i < group.path("clusterCount").asInt(); i++) {
                String name = region.toLowerCase(Locale.ROOT) + "-" + i;
                clusters.add(
                        SchedulerConformance.withPodCapacity(
                                aCluster(name).inRegion("p", region), 1));
                scores.put(name, group.path("score").asDouble());
            }
        }
        PolicyFixture policy =
                aPolicy("p")
                        .dividing(Division.Pack)
                        .withSpread(
                                "region",
                                testCase.path("minGroups").asInt(),
                                testCase.path("maxGroups").asInt(),
                                0);
        FleetView fleet = aFleet(clusters).build();
        Plan plan = decide(fleet, scores, policy, testCase.path("minClustersTotal").asInt());
        return fleet.members().stream()
                .filter(member ->
                        SchedulerConformance.shares(plan).containsKey(member.name().value()))
                .map(member -> member.spec().region())
                .collect(Collectors.toCollection(TreeSet::new))
                .toString();
    }

    private static String selectClusters(JsonNode testCase) {
        PolicyFixture policy = policy(testCase.path("strategy").asText());
        if (testCase.has("clusterConstraint")) {
            policy.withMinClusters(testCase.at("/clusterConstraint/min").asInt());
            policy.withMaxClusters(testCase.at("/clusterConstraint/max").asInt());
        }
        for (JsonNode rule : testCase.path("spread")) {
            policy.withSpread(
                    rule.path("field").asText(),
                    rule.path("min").asInt(),
                    rule.path("max").asInt(),
                    0);
        }
        for (JsonNode tier : testCase.path("affinityTiers")) {
            policy.withClusterGroup("tier", strings(tier).toArray(String[]::new));
        }
        Plan plan =
                decide(
                        aFleet(fixtures(testCase.path("clusters"), "")).build(),
                        scores(testCase.path("clusters"), ""),
                        policy,
                        testCase.path("replicas").asInt(1));
        return new TreeSet<>(SchedulerConformance.shares(plan).keySet()).toString();
    }

    /** Returns the group that the scheduler picks when it may use only one of two. */
    private static String preferredGroup(JsonNode testCase) {
        List<MemberClusterFixture> clusters = new ArrayList<>();
        fixtures(testCase.path("group1"), "first-")
                .forEach(f -> clusters.add(f.inRegion("p", "first")));
        fixtures(testCase.path("group2"), "second-")
                .forEach(f -> clusters.add(f.inRegion("p", "second")));
        Map<String, Double> scores = new HashMap<>(scores(testCase.path("group1"), "first-"));
        scores.putAll(scores(testCase.path("group2"), "second-"));
        PolicyFixture policy =
                policy(testCase.path("strategy").asText()).withSpread("region", 0, 1, 0);
        Plan plan = decide(aFleet(clusters).build(), scores, policy, replicasPerGroup(testCase));
        return SchedulerConformance.shares(plan).keySet().stream()
                .map(name -> name.replaceAll("-.*", ""))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the replicas that the group takes, or in Duplicate mode the number of clusters with a
     * full copy.
     */
    private static String groupCapacity(JsonNode testCase) {
        Plan plan =
                decide(
                        aFleet(fixtures(testCase.path("group"), "")).build(),
                        scores(testCase.path("group"), ""),
                        policy(testCase.path("strategy").asText()),
                        replicasPerGroup(testCase));
        Map<String, Integer> shares = SchedulerConformance.shares(plan);
        return String.valueOf(
                isDuplicated(testCase.path("strategy").asText())
                        ? shares.values().stream()
                                .filter(replicas -> replicas == replicasPerGroup(testCase))
                                .count()
                        : shares.values().stream().mapToInt(replicas -> replicas).sum());
    }

    private static String rankAndCountGroups(JsonNode testCase) {
        FleetView fleet = aFleet(fixtures(testCase.path("clusters"), "")).build();
        Plan plan = decide(fleet, scores(testCase.path("clusters"), ""), aPolicy("p"), 1);
        return plan.verdicts().stream()
                        .sorted(Comparator.comparingDouble(PlacementVerdict::total).reversed())
                        .map(verdict -> verdict.cluster().value())
                        .collect(Collectors.joining(", "))
                + "; groups: "
                + Arrays.stream(
                                new FleetIndex(fleet.members())
                                        .domains(innermostSpreadField(testCase)))
                        .distinct()
                        .count();
    }

    private static Plan decide(
            FleetView fleet, Map<String, Double> scores, PolicyFixture policy, int replicas) {
        return SchedulerConformance.rankingBy(scores)
                .decide(
                        fleet,
                        aDeployment("web")
                                .withReplicas(replicas)
                                .requesting("1", "1Gi")
                                .requestWith(policy),
                        TRANSITION_TIME);
    }

    private static PolicyFixture policy(String strategy) {
        if (isDuplicated(strategy)) {
            return aPolicy("p");
        }
        return aPolicy("p")
                .dividing(
                        switch (strategy.replace("divided/", "")) {
                            case "staticWeight" -> Division.Weighted;
                            case "aggregated" -> Division.Pack;
                            case "divided", "dynamicWeight" -> Division.Capacity;
                            default -> throw new AssertionError("unknown strategy " + strategy);
                        });
    }

    private static boolean isDuplicated(String strategy) {
        return strategy.isEmpty() || strategy.contains("duplicated");
    }

    private static int replicasPerGroup(JsonNode testCase) {
        return Math.ceilDiv(
                testCase.path("replicas").asInt(), Math.max(1, testCase.path("minGroups").asInt()));
    }

    private static List<MemberClusterFixture> fixtures(JsonNode clusters, String prefix) {
        return StreamSupport.stream(clusters.spliterator(), false)
                .map(cluster ->
                        SchedulerConformance.withPodCapacity(
                                aCluster(prefix + cluster.path("name").asText())
                                        .inRegion(
                                                cluster.path("provider").asText(),
                                                cluster.path("region").asText(),
                                                cluster.path("zone").asText("z")),
                                cluster.path("availableReplicas").asInt(100)))
                .toList();
    }

    private static Map<String, Double> scores(JsonNode clusters, String prefix) {
        return StreamSupport.stream(clusters.spliterator(), false)
                .collect(
                        Collectors.toMap(
                                cluster -> prefix + cluster.path("name").asText(),
                                cluster -> cluster.path("score").asDouble()));
    }

    private static String innermostSpreadField(JsonNode testCase) {
        List<String> fields = strings(testCase.path("spreadFields"));
        return fields.isEmpty() ? "cluster" : fields.getLast();
    }

    private static String capitalised(String field) {
        return field.substring(0, 1).toUpperCase(Locale.ROOT) + field.substring(1);
    }

    private static String sortedNames(JsonNode list) {
        return new TreeSet<>(strings(list)).toString();
    }

    private static String inOrder(JsonNode list) {
        return String.join(", ", strings(list));
    }

    private static List<String> strings(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false).map(JsonNode::asText).toList();
    }
}
