package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.ScenarioHarness.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests gang scheduling in the real scheduling loop: a driver and its workers are placed together
 * or not at all.
 */
final class GangScenarioTest {
    private static Document gangMember(String name, int replicas, String cpu, int gangSize) {
        return deployment(name, replicas, cpu, "")
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put("portolan.dev/set", "spark")
                                .put("portolan.dev/set-size", Integer.toString(gangSize)));
    }

    @Test
    void placesNothingUntilTheWholeGangExistsAndFits() {
        ScenarioHarness.run(harness -> {
            harness.join("fra", 4);
            harness.put(gangMember("driver", 1, "900m", 2));
            harness.settle();
            assertThat(harness.replicasByCluster("driver")).isEmpty();
            assertThat(harness.placement("driver").status().reason())
                    .isEqualTo(
                            "gang spark must be placed as a whole, but only 1 of 2 workloads"
                                    + " exist");

            harness.put(gangMember("workers", 4, "900m", 2));
            harness.settle();
            assertThat(harness.replicasByCluster("driver")).isEmpty();
            assertThat(harness.replicasByCluster("workers")).isEmpty();
            assertThat(harness.placement("driver").status().reason())
                    .isEqualTo(
                            "gang spark must be placed as a whole, but deployment/driver fits"
                                    + " nowhere");

            harness.put(deployment("web", 4, "900m", ""));
            harness.settle();
            assertThat(harness.replicasByCluster("web")).isEqualTo(Map.of("fra", 4));

            harness.join("lon", 5);
            harness.settle();
            assertThat(harness.replicasByCluster("driver")).isEqualTo(Map.of("lon", 1));
            assertThat(harness.replicasByCluster("workers")).isEqualTo(Map.of("lon", 4));
        });
    }

    @Test
    void keepsRunningReplicasWhenScaledGangNoLongerFits() {
        ScenarioHarness.run(harness -> {
            harness.join("fra", 3);
            harness.put(gangMember("driver", 1, "900m", 2));
            harness.put(gangMember("workers", 2, "900m", 2));
            harness.settle();
            assertThat(harness.replicasByCluster("workers")).isEqualTo(Map.of("fra", 2));

            harness.put(gangMember("workers", 9, "900m", 2));
            harness.settle();
            assertThat(harness.replicasByCluster("driver")).isEqualTo(Map.of("fra", 1));
            assertThat(harness.replicasByCluster("workers")).isEqualTo(Map.of("fra", 2));
        });
    }
}
