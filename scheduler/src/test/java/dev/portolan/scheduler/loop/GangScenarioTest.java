package dev.portolan.scheduler.loop;

import static dev.portolan.scheduler.loop.ScenarioObjects.deployment;
import static dev.portolan.scheduler.loop.ScenarioObjects.member;
import static dev.portolan.scheduler.loop.ScenarioObjects.newLoop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.time.Duration;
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
        SchedulingLoopHarness harness = newLoop();
        harness.with(member("fra", 4));
        harness.apply(gangMember("driver", 1, "900m", 2));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("driver-deployment")).isEmpty();
        assertThat(harness.findPlacement("driver-deployment").orElseThrow().status().reason())
                .isEqualTo(
                        "gang spark must be placed as a whole, but only 1 of 2 workloads"
                                + " exist");

        harness.apply(gangMember("workers", 4, "900m", 2));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("driver-deployment")).isEmpty();
        assertThat(harness.replicasByCluster("workers-deployment")).isEmpty();
        assertThat(harness.findPlacement("driver-deployment").orElseThrow().status().reason())
                .isEqualTo(
                        "gang spark must be placed as a whole, but deployment/driver fits"
                                + " nowhere");

        harness.apply(deployment("web", 4, "900m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("fra", 4));

        harness.with(member("lon", 5));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("driver-deployment")).isEqualTo(Map.of("lon", 1));
        assertThat(harness.replicasByCluster("workers-deployment")).isEqualTo(Map.of("lon", 4));
    }

    @Test
    void keepsRunningReplicasWhenScaledGangNoLongerFits() {
        SchedulingLoopHarness harness = newLoop();
        harness.with(member("fra", 3));
        harness.apply(gangMember("driver", 1, "900m", 2));
        harness.apply(gangMember("workers", 2, "900m", 2));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("workers-deployment")).isEqualTo(Map.of("fra", 2));

        harness.apply(gangMember("workers", 9, "900m", 2));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("driver-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(harness.replicasByCluster("workers-deployment")).isEqualTo(Map.of("fra", 2));
    }
}
