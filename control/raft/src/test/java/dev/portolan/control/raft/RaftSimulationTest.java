package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Runs the Raft simulation with as many seeds as fit in a time budget. A failure prints its seed
 * and a trace. {@code -Dportolan.seed=N} replays one seed, and {@code -Dportolan.seeds=N} runs
 * seeds 1 to N.
 */
class RaftSimulationTest {
    private static final Duration TIME_BUDGET = Duration.ofMinutes(1);
    private static final int MIN_SEEDS = 200;
    private static final int MAX_SEEDS_TO_DETECT = 2_000;

    @Test
    @Tag("seeded")
    void invariantsHoldUnderRandomFaults() {
        Set<Class<?>> seen = new HashSet<>();
        Seeds.of(MIN_SEEDS, TIME_BUDGET)
                .forEach(seed -> seen.addAll(RaftSimulation.run(seed, RaftDriverBug.NONE)));
        assertThat(seen)
                .as("the runs must cover every message type, writes and reads")
                .contains(RaftMessage.class.getPermittedSubclasses())
                .contains(RaftTraceEvent.Acknowledged.class, RaftTraceEvent.ReadCompleted.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {14_010, 14_136, 28_909, 44_806})
    void invariantsHoldForRegressionSeeds(long seed) {
        RaftSimulation.run(seed, RaftDriverBug.NONE);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "NONE")
    void detectsInjectedDriverBug(RaftDriverBug bug) {
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= MAX_SEEDS_TO_DETECT; seed++) {
                                RaftSimulation.run(seed, bug);
                            }
                        })
                .isInstanceOf(AssertionError.class);
    }
}
