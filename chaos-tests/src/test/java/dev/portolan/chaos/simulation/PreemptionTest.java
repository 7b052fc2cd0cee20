package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.Told.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Map;
import java.util.stream.LongStream;

/**
 * Tests preemption in the real scheduling loop, with members whose pods take time to start and stop.
 */
final class PreemptionTest {
    @Test
    void whatMattersLessGivesWayAndMovesWhereThereIsRoom() {
        Told.story(told -> {
            told.join("fra", 4);
            told.put(deployment("batch", 4, "900m", "low"));
            told.passAWhile();
            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 4));

            told.put(deployment("bank", 2, "900m", "high"));
            told.passAWhile();
            assertThat(told.shares("bank")).isEqualTo(Map.of("fra", 2));
            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 2));
            assertThat(told.placement("batch").status().unplaced()).isEqualTo(2);
            assertThat(told.placement("batch").status().history())
                    .extracting(Placement.Decision::reason)
                    .anyMatch(reason -> reason.startsWith("2 leave fra for deployment/bank"));
            assertThat(told.placement("bank").status().nominated()).isEmpty();

            told.join("lon", 4);
            told.passAWhile();
            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 2, "lon", 2));
        });
    }

    @Test
    void whatLacksRoomAnywayDoesNotComeBackWhereItGaveWay() {
        Told.story(told -> {
            told.join("fra", 4);
            told.put(deployment("batch", 9, "900m", "low"));
            told.passAWhile();

            told.put(deployment("bank", 1, "900m", "high"));
            told.passAWhile();
            assertThat(told.shares("bank")).isEqualTo(Map.of("fra", 1));
            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 3));
            assertThat(told.placement("batch").status().unplaced()).isEqualTo(6);
        });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 40);
    }

    /**
 * Preemption commits two decisions, and the victim's may be rejected or lost. The preemptor must not wait for capacity that is never freed.
 */
    @ParameterizedTest
    @MethodSource("seeds")
    void whoeverWasPromisedRoomGetsItThoughTheOthersCommitFailed(long seed) {
        Told.story(
                Faults.only(Fault.COMMITS_REFUSED, Fault.ANSWERS_LOST, Fault.LEADER_CHANGES),
                seed,
                told -> {
                    told.join("fra", 4);
                    told.put(deployment("batch", 9, "900m", "low"));
                    told.passAWhile();

                    for (int i = 0; i < 4; i++) {
                        told.put(deployment("bank" + i, 1, "900m", "high"));
                        told.passAWhile();
                        assertThat(told.shares("bank" + i)).isEqualTo(Map.of("fra", 1));
                    }
                    assertThat(told.shares("batch")).isEmpty();
                });
    }

    @Test
    void nobodyGivesWayToAnEqualOrForNothing() {
        Told.story(told -> {
            told.join("fra", 4);
            told.put(deployment("batch", 4, "900m", "low"));
            told.passAWhile();

            told.put(deployment("other", 1, "900m", "low"));
            told.put(deployment("oversized", 1, "5", "high"));
            told.put(deployment("non-preempting", 1, "900m", "non-preempting"));
            told.passAWhile();

            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 4));
            assertThat(told.shares("other")).isEmpty();
            assertThat(told.shares("oversized")).isEmpty();
            assertThat(told.shares("non-preempting")).isEmpty();
        });
    }

    @Test
    void takesOfThoseThatMatterLeastAndWithinTheirBudgets() {
        Told.story(told -> {
            told.join("fra", 8);
            told.put(
                    Document.parse(
                            """
                            {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
                             "metadata": {"name": "batch", "namespace": "shop"},
                             "spec": {"minAvailable": 2, "selector": {"matchLabels": {"app": "batch"}}}}
                            """));
            told.put(deployment("batch", 3, "900m", "low"));
            told.put(deployment("web", 5, "900m", "normal"));
            told.passAWhile();

            told.put(deployment("bank", 2, "900m", "high"));
            told.passAWhile();
            assertThat(told.shares("bank")).isEqualTo(Map.of("fra", 2));
            assertThat(told.shares("batch")).isEqualTo(Map.of("fra", 2));
            assertThat(told.shares("web")).isEqualTo(Map.of("fra", 4));
        });
    }
}
