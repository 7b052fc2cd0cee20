package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.scheduler.filter.TaintFilter;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.score.Score;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the scheduler's invariants on as many random scenarios as a time budget allows.
 * 
 * <p>A failure reports its seed. {@code -Dportolan.seed=N} replays it, {@code -Dportolan.seeds=N} runs seeds 1 to N, and {@code -Dportolan.first=M} resumes at M.
 */
final class SchedulerPropertiesTest {
    private static final Duration TIME = Duration.ofSeconds(12);
    private static final int AT_LEAST = 500;
    private static final int SEEDS_TO_NOTICE = 500;

    private record Restless() implements Score {
        @Override
        public String name() {
            return "restless";
        }

        @Override
        public double weight(PlacementRequest request) {
            return 1;
        }

        @Override
        public double[] values(Scene scene, int[] clusters) {
            return Arrays.stream(clusters).mapToDouble(c -> scene.isAt(c) ? 0 : 100).toArray();
        }

        @Override
        public String detail(Scene scene, int cluster) {
            return "";
        }
    }

    /**
 * Deliberate scheduler bugs that the invariants must detect.
 */
    enum Sabotage {
        FORGETS_TAINTS {
            @Override
            Profile profile() {
                Profile good = Profile.standard();
                return new Profile(
                        good.filters().stream()
                                .filter(filter -> !(filter instanceof TaintFilter))
                                .toList(),
                        good.scores(),
                        good.divisions());
            }
        },
        OVERFILLS {
            @Override
            Profile profile() {
                Profile good = Profile.standard();
                Map<Division, dev.portolan.scheduler.divide.Division> divisions =
                        new EnumMap<>(good.divisions());
                divisions.put(
                        Division.Pack,
                        (replicas, slots) -> {
                            int[] shares = new int[slots.size()];
                            if (shares.length > 0) {
                                shares[0] = replicas;
                            }
                            return shares;
                        });
                return new Profile(good.filters(), good.scores(), divisions);
            }
        },
        PREFERS_WHERE_IT_IS_NOT {
            @Override
            Profile profile() {
                Profile good = Profile.standard();
                return new Profile(good.filters(), List.of(new Restless()), good.divisions());
            }
        };

        abstract Profile profile();
    }

    @Test
    void keepsItsPromisesWhateverTheFleet() {
        Promises promises = new Promises(Scheduler.standard());
        Seeds.of(AT_LEAST, TIME).forEach(promises::check);
    }

    @ParameterizedTest
    @EnumSource
    void noticesASchedulerThat(Sabotage sabotage) {
        Promises promises = new Promises(new Scheduler(sabotage.profile()));
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= SEEDS_TO_NOTICE; seed++) {
                                promises.check(seed);
                            }
                        })
                .isInstanceOf(AssertionError.class)
                .satisfies(failure -> assertThat(failure.getMessage()).startsWith("seed "));
    }
}
