package dev.portolan.scheduler;

import static dev.portolan.model.fixture.ClusterFixture.SINCE;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.scheduler.ConformanceCases.Difference;
import dev.portolan.scheduler.fleet.Fleet;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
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
 * Runs Karmada's cases for selecting regions and clusters, from {@code shared/spec/cases/spread-cases.json}. Each case must match upstream or a known difference.
 */
final class SpreadConformanceTest {
    private static final Map<String, Difference> DIFFERENCES =
            Map.of(
                    "S002",
                    new Difference("the workload is placed even with too few regions", "[R1]"),
                    "S009",
                    new Difference(
                            "the best region is kept, with the best other one that fits the rest",
                            "[R2, R4]"),
                    "S019",
                    new Difference(
                            "the limit of 2 clusters also applies to static weights, and the two must fit all 120",
                            "[member3, member4]"),
                    "S022",
                    new Difference(
                            "the workload is placed even with too few clusters",
                            "[member1, member2, member3, member4]"),
                    "S041",
                    new Difference(
                            "zones of the same name in two regions do not fail together",
                            "member4, member2, member3, member1; groups: 3"));

    @TestFactory
    List<DynamicTest> spreadsAsTheCasesSay() throws IOException {
        return ConformanceCases.read("spread-cases.json", "cases").stream()
                .map(c -> {
                    String id = c.path("id").asText();
                    return DynamicTest.dynamicTest(
                            id + " " + c.path("source").asText().replaceAll(".*::", ""),
                            () ->
                                    ConformanceCases.compare(
                                            id, answer(c), expected(c), DIFFERENCES));
                })
                .toList();
    }

    private static String answer(JsonNode c) {
        String kind = c.path("kind").asText();
        return switch (kind) {
            case "selectGroups" -> regions(c);
            case "selectByCluster", "selectClusters" -> clusters(c);
            case "compareGroupScore" -> preferredGroup(c);
            case "groupScore" -> held(c);
            case "grouping" -> grouped(c);
            default -> throw new AssertionError("unknown kind of case: " + kind);
        };
    }

    private static String expected(JsonNode c) {
        return switch (c.path("kind").asText()) {
            case "selectGroups" -> names(c.path("expectedGroupsInOrder"));
            case "selectByCluster" -> names(c.path("expectedClustersInOrder"));
            case "selectClusters" -> names(c.path("expectedClustersAnyOrder"));
            case "compareGroupScore" ->
                    c.path("expectGroup1ScoreGreaterOrEqual").asBoolean() ? "first" : "second";
            // Karmada's score is 1000 times the group's capacity plus its mean cluster score.
            case "groupScore" -> String.valueOf(c.path("expectedScore").asInt() / 1000);
            default ->
                    inOrder(c.path("expectedClusterOrder"))
                            + "; groups: "
                            + c.path("expected" + capitalised(field(c)) + "Count").asInt();
        };
    }

    /**
 * Models a minimum total of N clusters as N replicas on clusters that fit one each.
 */
    private static String regions(JsonNode c) {
        List<ClusterFixture> clusters = new ArrayList<>();
        Map<String, Double> scores = new HashMap<>();
        for (JsonNode group : c.path("groups")) {
            String region = group.path("name").asText();
            for (int i = 0; i < group.path("clusterCount").asInt(); i++) {
                String name = region.toLowerCase(Locale.ROOT) + "-" + i;
                clusters.add(ConformanceCases.holding(aCluster(name).in("p", region), 1));
                scores.put(name, group.path("score").asDouble());
            }
        }
        PolicyFixture policy =
                aPolicy("p")
                        .dividing(Division.Pack)
                        .spreading(
                                "region",
                                c.path("minGroups").asInt(),
                                c.path("maxGroups").asInt(),
                                0);
        FleetView fleet = aFleet(clusters).build();
        Plan plan = decide(fleet, scores, policy, c.path("minClustersTotal").asInt());
        return fleet.members().stream()
                .filter(member -> ConformanceCases.shares(plan).containsKey(member.name().value()))
                .map(member -> member.spec().region())
                .collect(Collectors.toCollection(TreeSet::new))
                .toString();
    }

    private static String clusters(JsonNode c) {
        PolicyFixture policy = policy(c.path("strategy").asText());
        if (c.has("clusterConstraint")) {
            policy.atLeast(c.at("/clusterConstraint/min").asInt());
            policy.atMost(c.at("/clusterConstraint/max").asInt());
        }
        for (JsonNode rule : c.path("spread")) {
            policy.spreading(
                    rule.path("field").asText(),
                    rule.path("min").asInt(),
                    rule.path("max").asInt(),
                    0);
        }
        for (JsonNode tier : c.path("affinityTiers")) {
            policy.filling("tier", strings(tier).toArray(String[]::new));
        }
        Plan plan =
                decide(
                        aFleet(fixtures(c.path("clusters"), "")).build(),
                        scores(c.path("clusters"), ""),
                        policy,
                        c.path("replicas").asInt(1));
        return new TreeSet<>(ConformanceCases.shares(plan).keySet()).toString();
    }

    /**
 * Returns the group that the scheduler picks when it may use only one of two.
 */
    private static String preferredGroup(JsonNode c) {
        List<ClusterFixture> clusters = new ArrayList<>();
        fixtures(c.path("group1"), "first-").forEach(f -> clusters.add(f.in("p", "first")));
        fixtures(c.path("group2"), "second-").forEach(f -> clusters.add(f.in("p", "second")));
        Map<String, Double> scores = new HashMap<>(scores(c.path("group1"), "first-"));
        scores.putAll(scores(c.path("group2"), "second-"));
        PolicyFixture policy = policy(c.path("strategy").asText()).spreading("region", 0, 1, 0);
        Plan plan = decide(aFleet(clusters).build(), scores, policy, share(c));
        return ConformanceCases.shares(plan).keySet().stream()
                .map(name -> name.replaceAll("-.*", ""))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /**
 * Returns the replicas that the group takes, or in Duplicate mode the number of clusters with a full copy.
 */
    private static String held(JsonNode c) {
        Plan plan =
                decide(
                        aFleet(fixtures(c.path("group"), "")).build(),
                        scores(c.path("group"), ""),
                        policy(c.path("strategy").asText()),
                        share(c));
        Map<String, Integer> shares = ConformanceCases.shares(plan);
        return String.valueOf(
                isDuplicated(c.path("strategy").asText())
                        ? shares.values().stream().filter(held -> held == share(c)).count()
                        : shares.values().stream().mapToInt(held -> held).sum());
    }

    private static String grouped(JsonNode c) {
        FleetView fleet = aFleet(fixtures(c.path("clusters"), "")).build();
        Plan plan = decide(fleet, scores(c.path("clusters"), ""), aPolicy("p"), 1);
        return plan.verdicts().stream()
                        .sorted(Comparator.comparingDouble(Verdict::total).reversed())
                        .map(verdict -> verdict.cluster().value())
                        .collect(Collectors.joining(", "))
                + "; groups: "
                + Arrays.stream(new Fleet(fleet.members()).domains(field(c))).distinct().count();
    }

    private static Plan decide(
            FleetView fleet, Map<String, Double> scores, PolicyFixture policy, int replicas) {
        return ConformanceCases.rankingBy(scores)
                .decide(
                        fleet,
                        aDeployment("web")
                                .withReplicas(replicas)
                                .requesting("1", "1Gi")
                                .under(policy),
                        SINCE);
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

    private static int share(JsonNode c) {
        return Math.ceilDiv(c.path("replicas").asInt(), Math.max(1, c.path("minGroups").asInt()));
    }

    private static List<ClusterFixture> fixtures(JsonNode clusters, String prefix) {
        return StreamSupport.stream(clusters.spliterator(), false)
                .map(c ->
                        ConformanceCases.holding(
                                aCluster(prefix + c.path("name").asText())
                                        .in(
                                                c.path("provider").asText(),
                                                c.path("region").asText(),
                                                c.path("zone").asText("z")),
                                c.path("availableReplicas").asInt(100)))
                .toList();
    }

    private static Map<String, Double> scores(JsonNode clusters, String prefix) {
        return StreamSupport.stream(clusters.spliterator(), false)
                .collect(
                        Collectors.toMap(
                                c -> prefix + c.path("name").asText(),
                                c -> c.path("score").asDouble()));
    }

    private static String field(JsonNode c) {
        List<String> fields = strings(c.path("spreadFields"));
        return fields.isEmpty() ? "cluster" : fields.getLast();
    }

    private static String capitalised(String field) {
        return field.substring(0, 1).toUpperCase(Locale.ROOT) + field.substring(1);
    }

    private static String names(JsonNode list) {
        return new TreeSet<>(strings(list)).toString();
    }

    private static String inOrder(JsonNode list) {
        return String.join(", ", strings(list));
    }

    private static List<String> strings(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false).map(JsonNode::asText).toList();
    }
}
