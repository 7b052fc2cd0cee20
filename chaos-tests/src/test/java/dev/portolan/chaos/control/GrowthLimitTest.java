package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

class GrowthLimitTest {
    private static final GrowthLimit LIMIT = new GrowthLimit(10, 200);

    @Test
    void acceptsOscillatingSamples() {
        assertThat(LIMIT.violations(values(i -> 100 + i * 7 % 40))).isEmpty();
    }

    @Test
    void ignoresSingleSpikeAtTheEnd() {
        List<Double> values = new ArrayList<>(values(i -> 50));
        values.set(values.size() - 1, 150.0);

        assertThat(LIMIT.violations(values)).isEmpty();
    }

    @Test
    void detectsGrowthSmallerThanTheNoise() {
        assertThat(LIMIT.violations(values(i -> 100 + i * 7 % 40 + i * 0.3)))
                .singleElement()
                .asString()
                .startsWith("grew by");
    }

    @Test
    void detectsConstantValueAboveTheMaximum() {
        assertThat(LIMIT.violations(values(i -> 300)))
                .containsExactly("reached 300.0, more than 200.0");
    }

    private static List<Double> values(IntToDoubleFunction valueAt) {
        return IntStream.range(0, 60).mapToDouble(valueAt).boxed().toList();
    }
}
