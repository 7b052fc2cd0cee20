package dev.portolan.benchmarks.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.benchmarks.ToolOutput;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrkTest {
    @ParameterizedTest
    @CsvSource({"750.00us, 0.75", "2.47ms, 2.47", "1.50s, 1500"})
    void convertsTheMedianToMilliseconds(String printed, double millis) {
        assertThat(Wrk.medianMillis(new ToolOutput("     50%  " + printed))).isEqualTo(millis);
    }

    @Test
    void rejectsTheLatencyOfErrorResponses() {
        var output = new ToolOutput("     50%   80.00us\n  Non-2xx or 3xx responses: 9\n");
        assertThatThrownBy(() -> Wrk.medianMillis(output)).hasMessageContaining("requests failed");
    }
}
