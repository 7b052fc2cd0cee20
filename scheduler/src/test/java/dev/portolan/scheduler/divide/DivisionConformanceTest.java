package dev.portolan.scheduler.divide;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs another scheduler's division cases.
 *
 * <p>Skips the deliberate differences: Portolan places partially where upstream fails, and packs
 * where upstream divides proportionally. Also skips overflow between cluster tiers, which a
 * division strategy does not handle.
 */
final class DivisionConformanceTest {
    private static final Set<String> STRATEGIES =
            Set.of("webster", "staticWeight", "dynamicWeight");

    @TestFactory
    Stream<DynamicTest> matchesUpstreamCases() {
        return ConformanceData.cases("division").stream()
                .filter(testCase -> STRATEGIES.contains(testCase.path("strategy").asText()))
                .filter(testCase ->
                        !testCase.path("expectError").asBoolean() && !testCase.has("overflow"))
                .map(testCase ->
                        DynamicTest.dynamicTest(
                                testCase.path("id").asText(), () -> check(testCase)));
    }

    private static void check(JsonNode testCase) {
        List<JsonNode> clusters = new ArrayList<>();
        testCase.path("clusters").forEach(clusters::add);
        int[] actual = divide(testCase, clusters);
        for (int i = 0; i < clusters.size(); i++) {
            String name = clusters.get(i).path("name").asText();
            assertThat(actual[i]).as(name).isEqualTo(testCase.path("expected").path(name).asInt());
        }
    }

    private static int[] divide(JsonNode testCase, List<JsonNode> clusters) {
        int replicas = testCase.path("replicas").asInt();
        JsonNode previous = testCase.path("previous");
        int[] current =
                clusters.stream()
                        .mapToInt(cluster -> previous.path(cluster.path("name").asText()).asInt())
                        .toArray();
        if (testCase.path("strategy").asText().equals("webster")) {
            int[] weights =
                    clusters.stream().mapToInt(cluster -> cluster.path("weight").asInt()).toArray();
            int[] caps = clusters.stream().mapToInt(cluster -> Integer.MAX_VALUE).toArray();
            return WebsterApportionment.apportion(
                    replicas, weights, caps, current, new int[current.length]);
        }
        List<DivisionSlot> slots = new ArrayList<>();
        for (int i = 0; i < current.length; i++) {
            int cap = clusters.get(i).path("allocatableReplicas").asInt(Integer.MAX_VALUE);
            slots.add(
                    new DivisionSlot(
                            cap,
                            current[i],
                            weight(testCase, clusters.get(i).path("name").asText())));
        }
        return (testCase.path("strategy").asText().equals("staticWeight")
                        ? new WeightedDivision()
                        : new CapacityDivision())
                .divide(replicas, slots);
    }

    private static int weight(JsonNode testCase, String cluster) {
        if (testCase.path("staticWeightList").isEmpty()) {
            return 1;
        }
        int weight = 0;
        for (JsonNode entry : testCase.path("staticWeightList")) {
            for (JsonNode name : entry.path("clusterNames")) {
                weight =
                        name.asText().equals(cluster)
                                ? Math.max(weight, entry.path("weight").asInt())
                                : weight;
            }
        }
        return weight;
    }
}
