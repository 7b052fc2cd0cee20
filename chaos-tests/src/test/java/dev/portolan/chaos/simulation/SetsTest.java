package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.Told.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests gang scheduling in the real scheduling loop: a driver and its workers are placed together or not at all.
 */
final class SetsTest {
    private static Document part(String name, int replicas, String cpu, int size) {
        return deployment(name, replicas, cpu, "")
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put("portolan.dev/set", "spark")
                                .put("portolan.dev/set-size", Integer.toString(size)));
    }

    @Test
    void nothingIsPlacedBeforeAllAreThereAndHaveAPlace() {
        Told.story(told -> {
            told.join("fra", 4);
            told.put(part("driver", 1, "900m", 2));
            told.passAWhile();
            assertThat(told.shares("driver")).isEmpty();
            assertThat(told.placement("driver").status().reason())
                    .isEqualTo("gang spark must be placed as a whole, but only 1 of 2 workloads exist");

            told.put(part("workers", 4, "900m", 2));
            told.passAWhile();
            assertThat(told.shares("driver")).isEmpty();
            assertThat(told.shares("workers")).isEmpty();
            assertThat(told.placement("driver").status().reason())
                    .isEqualTo(
                            "gang spark must be placed as a whole, but deployment/driver fits nowhere");

            told.put(deployment("web", 4, "900m", ""));
            told.passAWhile();
            assertThat(told.shares("web")).isEqualTo(Map.of("fra", 4));

            told.join("lon", 5);
            told.passAWhile();
            assertThat(told.shares("driver")).isEqualTo(Map.of("lon", 1));
            assertThat(told.shares("workers")).isEqualTo(Map.of("lon", 4));
        });
    }

    @Test
    void whatRunsStaysWhenAnotherOfItsSetIsLost() {
        Told.story(told -> {
            told.join("fra", 3);
            told.put(part("driver", 1, "900m", 2));
            told.put(part("workers", 2, "900m", 2));
            told.passAWhile();
            assertThat(told.shares("workers")).isEqualTo(Map.of("fra", 2));

            told.put(part("workers", 9, "900m", 2));
            told.passAWhile();
            assertThat(told.shares("driver")).isEqualTo(Map.of("fra", 1));
            assertThat(told.shares("workers")).isEqualTo(Map.of("fra", 2));
        });
    }
}
