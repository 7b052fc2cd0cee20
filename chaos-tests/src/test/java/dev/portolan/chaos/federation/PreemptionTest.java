package dev.portolan.chaos.federation;

import static dev.portolan.chaos.federation.PlacementScenario.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Tests preemption in the real scheduling loop, with members whose pods take time to start and
 * stop.
 */
final class PreemptionTest {
    @TempDir private Path directory;

    @Test
    void lowerPriorityReplicasArePreemptedAndMoveToFreeCapacity() {
        run(
                1,
                harness -> {
                    harness.join("alpha", 4);
                    harness.put(deployment("batch", 4, "900m", "low"));
                    harness.settle();
                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 4));

                    harness.put(deployment("bank", 2, "900m", "high"));
                    harness.settle();
                    assertThat(harness.replicasByCluster("bank")).isEqualTo(Map.of("alpha", 2));
                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 2));
                    assertThat(harness.placement("batch").status().unplaced()).isEqualTo(2);
                    assertThat(harness.placement("batch").status().history())
                            .extracting(Placement.Decision::reason)
                            .anyMatch(reason ->
                                    reason.startsWith(
                                            "2 replicas were preempted on alpha by"
                                                    + " deployment/bank"));
                    assertThat(harness.placement("bank").status().nominated()).isEmpty();

                    harness.join("beta", 4);
                    harness.settle();
                    assertThat(harness.replicasByCluster("batch"))
                            .isEqualTo(Map.of("alpha", 2, "beta", 2));
                });
    }

    @Test
    void victimWithPendingReplicasDoesNotRetakeFreedCapacity() {
        run(
                1,
                harness -> {
                    harness.join("alpha", 4);
                    harness.put(deployment("batch", 9, "900m", "low"));
                    harness.settle();

                    harness.put(deployment("bank", 1, "900m", "high"));
                    harness.settle();
                    assertThat(harness.replicasByCluster("bank")).isEqualTo(Map.of("alpha", 1));
                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 3));
                    assertThat(harness.placement("batch").status().unplaced()).isEqualTo(6);
                });
    }

    @Test
    void aWorkloadWhosePriorityClassIsDeletedIsNoVictim() {
        run(
                1,
                harness -> {
                    harness.join("alpha", 4);
                    harness.put(deployment("bank", 4, "900m", "high"));
                    harness.settle();
                    harness.put(deployment("batch", 2, "900m", "low"));
                    harness.federation.play(
                            new Act.Delete(ResourceKey.of(ResourceType.PRIORITY_CLASSES, "high")));
                    harness.settle();

                    assertThat(harness.replicasByCluster("bank")).isEqualTo(Map.of("alpha", 4));
                });
    }

    @Test
    void aRestoredPreemptionStopsNoPodBeforeTheResume() {
        run(
                1,
                harness -> {
                    VirtualFederation federation = harness.federation;
                    harness.join("alpha", 4);
                    harness.put(deployment("batch", 4, "900m", "low"));
                    harness.settle();
                    var bank = deployment("bank", 2, "900m", "high");
                    harness.put(bank);
                    harness.settle();
                    federation.play(new Act.BackUp(), new Act.Delete(Manifests.keyOf(bank)));
                    harness.settle();

                    federation.play(new Act.Restore(0));
                    harness.settle();
                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 2));
                    assertThat(LossChecks.runningPods(federation.members, "batch")).isEqualTo(4);

                    federation.play(new Act.Resume());
                    harness.settle();
                    assertThat(LossChecks.runningPods(federation.members, "bank")).isEqualTo(2);
                });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 40);
    }

    /**
     * Preemption commits two decisions, and the victim's may be rejected or lost. The preemptor
     * must not wait for capacity that is never freed.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void preemptorGetsNominatedCapacityEvenIfVictimCommitFails(long seed) {
        run(
                seed,
                harness -> {
                    harness.federation.play(
                            new Act.SetSchedulingFaults(
                                    List.of(
                                            SchedulingFaults.Kind.COMMITS_REFUSED,
                                            SchedulingFaults.Kind.RESPONSES_LOST)));
                    harness.join("alpha", 4);
                    harness.put(deployment("batch", 9, "900m", "low"));
                    harness.settle();

                    for (int i = 0; i < 4; i++) {
                        if (i == 3) {
                            harness.federation.placements.allowFullPreemption("batch");
                        }
                        harness.put(deployment("bank" + i, 1, "900m", "high"));
                        harness.settle();
                        assertThat(harness.replicasByCluster("bank" + i))
                                .isEqualTo(Map.of("alpha", 1));
                    }
                    assertThat(harness.replicasByCluster("batch")).isEmpty();
                    assertThat(harness.placement("batch").status().history())
                            .extracting(Placement.Decision::reason)
                            .filteredOn(reason -> reason.contains(" preempted on "))
                            .allMatch(reason -> reason.startsWith("1 "))
                            .doesNotHaveDuplicates();
                });
    }

    @Test
    void doesNotPreemptForEqualPriorityOversizedPodOrPolicyNever() {
        run(
                1,
                harness -> {
                    harness.join("alpha", 4);
                    harness.put(deployment("batch", 4, "900m", "low"));
                    harness.settle();

                    harness.put(deployment("other", 1, "900m", "low"));
                    harness.put(deployment("oversized", 1, "5", "high"));
                    harness.put(deployment("non-preempting", 1, "900m", "non-preempting"));
                    harness.settle();

                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 4));
                    assertThat(harness.replicasByCluster("other")).isEmpty();
                    assertThat(harness.replicasByCluster("oversized")).isEmpty();
                    assertThat(harness.replicasByCluster("non-preempting")).isEmpty();
                });
    }

    @Test
    void aDisplacedVictimExceedsABudgetByNoMoreThanItNeeds() {
        run(
                1,
                harness -> {
                    harness.join("alpha", 8);
                    harness.put(
                            Document.parse(
                                    """
                                    {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
                                     "metadata": {"name": "batch", "namespace": "shop"},
                                     "spec": {"minAvailable": 2, "selector": {"matchLabels": {"app": "batch"}}}}
                                    """));
                    harness.put(deployment("batch", 3, "900m", "low"));
                    harness.put(deployment("web", 5, "900m", "normal"));
                    // The victims' decisions become older than any nomination.
                    IntStream.range(0, 3).forEach(_ -> harness.settle());

                    harness.put(deployment("bank", 2, "900m", "high"));
                    harness.settle();
                    assertThat(harness.replicasByCluster("bank")).isEqualTo(Map.of("alpha", 2));
                    assertThat(harness.replicasByCluster("batch")).isEqualTo(Map.of("alpha", 1));
                    assertThat(harness.replicasByCluster("web")).isEqualTo(Map.of("alpha", 5));
                    assertThat(harness.placement("batch").status().history())
                            .extracting(decision -> decision.reason().replaceFirst(",.*", ""))
                            .filteredOn(reason -> reason.contains(" preempted on "))
                            .containsExactlyInAnyOrder(
                                    "1 replica was preempted on alpha by deployment/bank",
                                    "1 replica was preempted on alpha by deployment/web");
                });
    }

    private void run(long seed, Consumer<PlacementScenario> steps) {
        var scenario = new PlacementScenario(seed, directory);
        steps.accept(scenario);
        PlacementConvergence.check(scenario.federation);
    }
}
