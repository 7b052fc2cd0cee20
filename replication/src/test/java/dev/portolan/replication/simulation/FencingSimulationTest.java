package dev.portolan.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks over many random fault schedules that at most one member cluster, the primary, writes a
 * replicated volume, and that every new primary starts from a prefix of the write history. Once the
 * faults end, the preferred member "a" must be primary again. A grant appoints a primary, so the
 * number of grants shows that the faults did cause failovers.
 */
class FencingSimulationTest {
    private static final int SEEDS = 500;

    /** For each test. The wall clock would also count the tests that run beside it. */
    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(60);

    private final Duration cpuTimeAtStart = cpuTime();

    private static Duration cpuTime() {
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    @AfterEach
    void checkCpuTime() {
        assertThat(cpuTime().minus(cpuTimeAtStart)).as("CPU time").isLessThan(MAX_CPU_TIME);
    }

    @Test
    void noScheduleLetsTwoMembersWrite() {
        int grants = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            FencingSimulation.Outcome outcome = FencingSimulation.run(seed);
            assertThat(outcome.violations()).isEmpty();
            assertThat(outcome.writes()).as("writes of seed %d", seed).isPositive();
            grants += outcome.grants();
        }
        assertThat(grants).as("grants over %d seeds", SEEDS).isGreaterThan(2 * SEEDS);
    }

    @Test
    @Tag("slow")
    void noMistakeLosesMoreThanItsGrantSays() {
        List<String> reasons = new ArrayList<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            FencingSimulation.Outcome outcome = FencingSimulation.runWithMistakes(seed);
            assertThat(outcome.violations()).isEmpty();
            reasons.addAll(outcome.reasons());
        }
        assertThat(reasons)
                .anyMatch(reason -> reason.startsWith("rollback:"))
                .anyMatch(reason -> reason.contains("was reversed; nothing is lost"))
                .anyMatch(reason -> reason.contains("did not confirm its epoch"));
    }

    /** This schedule aborts a move, which leaves the primary with its volumes and no generation. */
    @Test
    void aWriterWithoutGenerationsDoesNotCountAsDamaged() {
        assertThat(FencingSimulation.run(910_701).violations()).isEmpty();
    }

    @Test
    void aSeedDeterminesItsSchedule() {
        assertThat(FencingSimulation.run(7)).isEqualTo(FencingSimulation.run(7));
    }
}
