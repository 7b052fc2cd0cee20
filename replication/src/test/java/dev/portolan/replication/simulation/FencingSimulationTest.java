package dev.portolan.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks over many random fault schedules that at most one member cluster, the primary, writes a
 * replicated volume, and that every new primary starts from a prefix of the write history. Once the
 * faults end, the preferred member "a" must be primary again. A grant appoints a primary, so the
 * number of grants shows that the faults did cause failovers.
 */
class FencingSimulationTest {
    private static final int SEEDS = 200;

    @Test
    @Timeout(120)
    void noScheduleLetsTwoMembersWrite() {
        int grants = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            grants += run(seed, false).grantCount();
        }
        assertThat(grants).as("grants over %d seeds", SEEDS).isGreaterThan(3 * SEEDS);
    }

    /** Replays seeds that exposed a bug. */
    @ParameterizedTest
    @ValueSource(longs = {35})
    void regressionSeedsPass(long seed) {
        run(seed, false);
    }

    @Test
    @Timeout(120)
    void restoredControlClusterRediscoversThePrimary() {
        for (long seed = 0; seed < SEEDS / 2; seed++) {
            run(seed, true);
        }
    }

    /** Replays seeds where a restore did not query every member, or skipped epochs. */
    @ParameterizedTest
    @ValueSource(longs = {80, 207, 449, 532, 2621})
    void restoreRegressionSeedsPass(long seed) {
        run(seed, true);
    }

    private static FencingSimulation run(long seed, boolean withRestores) {
        var simulation = new FencingSimulation(seed, withRestores);
        simulation.run(40_000, 40_000);
        assertThat(simulation.history().violations()).isEmpty();
        assertThat(simulation.history().writeCount()).as("writes of seed %d", seed).isPositive();
        assertThat(simulation.status().primary())
                .as("seed %d: primary after failback: %s", seed, simulation.status())
                .contains(new ClusterName("a"));
        assertThat(simulation.status().phase())
                .as("seed %d: %s", seed, simulation.status())
                .isEqualTo("Protected");
        return simulation;
    }
}
