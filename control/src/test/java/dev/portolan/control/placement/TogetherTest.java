package dev.portolan.control.placement;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Revision;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Tests the batch optimizer with a first-fit scheduler and two clusters that hold 10 and 6 replicas. Each workload is named after its replica count and must fit into one cluster.
 */
final class TogetherTest {
    private final Table table = new Table(Map.of("ams", 10, "fra", 6));

    @Test
    void decidesOnceWhereThereIsRoom() {
        assertThat(table.place("three", "four")).isEqualTo(Map.of("three", "ams", "four", "ams"));
        assertThat(table.asked).containsExactly("three", "four");
    }

    @Test
    void letsThoseThatFoundNoRoomChooseFirst() {
        assertThat(table.place("five", "three", "eight"))
                .isEqualTo(Map.of("eight", "ams", "five", "fra", "three", "nowhere"));
        assertThat(table.place("six", "ten")).isEqualTo(Map.of("ten", "ams", "six", "fra"));
    }

    @Test
    void takesTheFirstOrderBackWhereNoOtherIsBetter() {
        assertThat(table.place("ten", "five", "eight"))
                .isEqualTo(Map.of("ten", "ams", "five", "fra", "eight", "nowhere"));
        assertThat(table.used()).isEqualTo(15);
    }

    @Test
    void looksAgainAtWhatIsInACrowdedClusterBesideAllThatCameAfter() {
        table.crowded = "ams";
        assertThat(table.place("three", "four")).isEqualTo(Map.of("three", "ams", "four", "ams"));
        assertThat(table.asked).containsExactly("three", "four", "three", "four");
        assertThat(table.used()).isEqualTo(7);
    }

    private static final class Table implements Together.Board<String> {
        private static final List<String> NUMBERS =
                List.of(
                        "zero", "one", "two", "three", "four", "five", "six", "seven", "eight",
                        "nine", "ten");
        private final Map<String, Integer> rooms;
        private final Map<String, Plan> seated = new LinkedHashMap<>();
        private final List<String> asked = new ArrayList<>();
        private String crowded = "";

        Table(Map<String, Integer> rooms) {
            this.rooms = new TreeMap<>(rooms);
        }

        Map<String, String> place(String... workloads) {
            seated.clear();
            asked.clear();
            Map<String, Plan> first = new LinkedHashMap<>();
            for (String workload : workloads) {
                Plan plan = decide(workload);
                put(workload, plan);
                first.put(workload, plan);
            }
            Map<String, String> places = new LinkedHashMap<>();
            new Together<>(this)
                    .improve(first)
                    .forEach((workload, plan) -> places.put(workload, clusterOf(plan)));
            assertThat(seated.keySet()).containsExactlyInAnyOrder(workloads);
            return places;
        }

        int used() {
            return seated.values().stream()
                    .flatMap(plan -> plan.clusters().stream())
                    .mapToInt(ClusterReplicas::replicas)
                    .sum();
        }

        private static String clusterOf(Plan plan) {
            return plan.clusters().isEmpty()
                    ? "nowhere"
                    : plan.clusters().getFirst().cluster().value();
        }

        @Override
        public Plan decide(String workload) {
            asked.add(workload);
            int replicas = NUMBERS.indexOf(workload);
            List<ClusterReplicas> clusters =
                    rooms.entrySet().stream()
                            .filter(room -> room.getValue() - usedOn(room.getKey()) >= replicas)
                            .limit(1)
                            .map(room ->
                                    new ClusterReplicas(new ClusterName(room.getKey()), replicas))
                            .toList();
            return new Plan(
                    aDeployment(workload).withReplicas(replicas).build(),
                    aPolicy("all").build(),
                    Revision.ZERO,
                    clusters,
                    clusters.isEmpty() ? replicas : 0,
                    0,
                    false,
                    List.of(),
                    List.of(),
                    Map.of(),
                    "");
        }

        private int usedOn(String cluster) {
            return seated.values().stream()
                    .flatMap(plan -> plan.clusters().stream())
                    .filter(share -> share.cluster().value().equals(cluster))
                    .mapToInt(ClusterReplicas::replicas)
                    .sum();
        }

        @Override
        public void put(String workload, Plan plan) {
            assertThat(seated.put(workload, plan)).isNull();
        }

        @Override
        public void take(String workload) {
            Objects.requireNonNull(seated.remove(workload));
        }

        @Override
        public boolean isCrowded(Plan plan) {
            return clusterOf(plan).equals(crowded);
        }
    }
}
