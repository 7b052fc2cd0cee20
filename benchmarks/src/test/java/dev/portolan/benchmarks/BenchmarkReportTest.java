package dev.portolan.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchmarkReportTest {
    @ParameterizedTest
    @CsvSource({"99.96, 100", "10, 10", "0, 0", "0.12345, 0.123", "1234.5, '1,235'"})
    void roundsWithoutChangingTheMagnitude(double value, String expected) {
        var row = ResultRow.of("latency", value, "ms", new ResultRow.Goal.AtMost(7));
        assertThat(BenchmarkReport.formatLine(row)).contains(" " + expected + " ms");
    }
}
