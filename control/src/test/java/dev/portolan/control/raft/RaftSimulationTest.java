package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Runs the Raft simulation with as many seeds as fit in a time budget. A failure prints its seed and a trace. {@code -Dportolan.seed=N} replays one seed, and {@code -Dportolan.seeds=N} runs seeds 1 to N.
 */
class RaftSimulationTest {
    private static final Duration TIME = Duration.ofSeconds(15);
    private static final int AT_LEAST = 200;
    private static final int SEEDS_TO_NOTICE = 2_000;

    @Test
    void keepsItsPromisesWhateverHappens() {
        Set<Class<?>> seen = new HashSet<>();
        Seeds.of(AT_LEAST, TIME)
                .forEach(seed -> seen.addAll(RaftSimulation.run(seed, Sabotage.NONE)));
        assertThat(seen)
                .as("the runs must cover every message type, writes and reads")
                .contains(Message.class.getPermittedSubclasses())
                .contains(Fact.Acknowledged.class, Fact.ReadAnswered.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {14_010, 14_136, 28_909, 44_806})
    void keepsItsPromisesUnderSeedsThatHaveFoundFaults(long seed) {
        RaftSimulation.run(seed, Sabotage.NONE);
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "NONE")
    void noticesALoopThat(Sabotage sabotage) {
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= SEEDS_TO_NOTICE; seed++) {
                                RaftSimulation.run(seed, sabotage);
                            }
                        })
                .isInstanceOf(AssertionError.class);
    }
}
