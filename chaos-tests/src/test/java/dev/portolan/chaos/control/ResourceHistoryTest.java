package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

class ResourceHistoryTest {
    @Test
    void acceptsGrowthDuringTheWarmUp() {
        assertThat(violations(Set.of(), i -> threads(1, i < 10 ? 100 * i : 30))).isEmpty();
    }

    @Test
    void aNewLeaderWarmsUpAgain() {
        var history = new ResourceHistory();
        for (int i = 0; i < 40; i++) {
            history.add("flat", i > 15, threads(1, i > 15 ? Math.min(90, 4 * i) : 30));
            history.add("leaking", i > 15, threads(2, i > 15 ? 90 + i : 30));
        }

        assertThat(history.violations(Set.of()))
                .containsExactly("leaking: threads grew by 13.0, more than 4.0");
    }

    @Test
    void namesEachResourceThatGrows() {
        assertThat(
                        violations(
                                Set.of(),
                                i ->
                                        new ResourceSample(
                                                1, i << 20, i << 22, i, i, i << 22, i * 9L)))
                .containsExactly(
                        "agent: MiB of heap grew by 29.0, more than 8.0",
                        "agent: MiB resident grew by 116.0, more than 64.0",
                        "agent: threads grew by 29.0, more than 4.0",
                        "agent: open files grew by 29.0, more than 6.0",
                        "agent: MiB on disk grew by 116.0, more than 64.0",
                        "agent: series grew by 261.0, more than 100.0");
    }

    @Test
    void reportsARestartThatTheTestDidNotCause() {
        assertThat(violations(Set.of(), i -> threads(i / 20, 30)))
                .containsExactly("agent restarted");
    }

    @Test
    void letsAKilledProcessWarmUpAgain() {
        assertThat(violations(Set.of("agent"), i -> threads(i / 20, 9L * Math.min(i % 20, 10))))
                .isEmpty();
    }

    @Test
    void findsALeakThatARestartResets() {
        assertThat(violations(Set.of("agent"), i -> threads(i / 20, i % 20)))
                .containsOnly("agent: threads grew by 9.0, more than 4.0");
    }

    private static ResourceSample threads(long pid, long threads) {
        return new ResourceSample(pid, 0, 0, threads, 0, 0, 0);
    }

    private static List<String> violations(Set<String> killed, IntFunction<ResourceSample> at) {
        var history = new ResourceHistory();
        IntStream.range(0, 40).forEach(i -> history.add("agent", false, at.apply(i)));
        return history.violations(killed);
    }
}
