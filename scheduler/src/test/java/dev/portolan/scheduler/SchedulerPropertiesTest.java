package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.scheduler.filter.TaintFilter;
import dev.portolan.scheduler.fleet.SchedulingContext;
import dev.portolan.scheduler.score.ClusterScorer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the scheduler's invariants on as many random scenarios as a time budget allows.
 *
 * <p>A failure reports its seed. {@code -Dportolan.seed=N} replays it, {@code -Dportolan.seeds=N}
 * runs seeds 1 to N, and {@code -Dportolan.first=M} resumes at M.
 */
@Tag("seeded")
final class SchedulerPropertiesTest {
    private static final Duration TIME_BUDGET = Duration.ofMinutes(1);
    private static final int MIN_SEEDS = 500;
    private static final int SEEDS_PER_BUG = 500;

    private record AlwaysMoveScorer() implements ClusterScorer {
        @Override
        public String name() {
            return "restless";
        }

        @Override
        public double weight(PlacementRequest request) {
            return 1;
        }

        @Override
        public double[] score(SchedulingContext context, int[] clusters) {
            return Arrays.stream(clusters)
                    .mapToDouble(c -> context.isAssignedTo(c) ? 0 : 100)
                    .toArray();
        }

        @Override
        public String explain(SchedulingContext context, int cluster) {
            return "";
        }
    }

    /** Deliberate scheduler bugs that the invariants must detect. */
    enum InjectedBug {
        IGNORES_TAINTS {
            @Override
            SchedulerProfile profile() {
                SchedulerProfile standard = SchedulerProfile.standard();
                return new SchedulerProfile(
                        standard.filters().stream()
                                .filter(filter -> !(filter instanceof TaintFilter))
                                .toList(),
                        standard.scorers(),
                        standard.divisions());
            }
        },
        OVERFILLS {
            @Override
            SchedulerProfile profile() {
                SchedulerProfile standard = SchedulerProfile.standard();
                Map<Division, dev.portolan.scheduler.divide.DivisionStrategy> divisions =
                        new EnumMap<>(standard.divisions());
                divisions.put(
                        Division.Pack,
                        (replicas, slots) -> {
                            int[] shares = new int[slots.size()];
                            if (shares.length > 0) {
                                shares[0] = replicas;
                            }
                            return shares;
                        });
                return new SchedulerProfile(standard.filters(), standard.scorers(), divisions);
            }
        },
        ALWAYS_MOVES {
            @Override
            SchedulerProfile profile() {
                SchedulerProfile standard = SchedulerProfile.standard();
                return new SchedulerProfile(
                        standard.filters(), List.of(new AlwaysMoveScorer()), standard.divisions());
            }
        };

        abstract SchedulerProfile profile();
    }

    @Test
    void invariantsHoldForRandomScenarios() {
        SchedulerInvariants invariants = new SchedulerInvariants(Scheduler.standard());
        Seeds.of(MIN_SEEDS, TIME_BUDGET).forEach(invariants::check);
    }

    /**
     * Rare scenarios: minimums beside a skew or Pack, overlapping groups, lost and growing
     * clusters.
     */
    @ParameterizedTest
    @ValueSource(
            longs = {
                2390, 41905, 71334, 78934, 96637, 105006, 147853, 231624, 237798, 282565, 319053,
                375425, 384693, 415436, 436011, 438224, 471728, 540022, 548403, 557885
            })
    void invariantsHoldForRareScenarios(long seed) {
        new SchedulerInvariants(Scheduler.standard()).check(seed);
    }

    @ParameterizedTest
    @EnumSource
    void invariantsDetectAnInjectedBug(InjectedBug bug) {
        SchedulerInvariants invariants = new SchedulerInvariants(new Scheduler(bug.profile()));
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= SEEDS_PER_BUG; seed++) {
                                invariants.check(seed);
                            }
                        })
                .isInstanceOf(AssertionError.class)
                .satisfies(failure -> assertThat(failure.getMessage()).startsWith("seed "));
    }
}
