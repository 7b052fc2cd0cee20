package dev.portolan.dns.plugin.trace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the error messages of the {@code trace} directive. */
class TraceSetupTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    trace jaeger localhost:14268          | 2 | use zipkin, datadog or otlp
                    trace zipkin localhost:1 more         | 2 | Wrong argument count
                    trace http:///spans                   | 2 | invalid endpoint
                    trace {;every x;}                     | 3 | "x" is not a whole number
                    trace {;every -1;}                    | 3 | -1 must be between 0
                    trace {;service;}                     | 3 | Wrong argument count
                    trace {;client_server maybe;}         | 3 | neither true nor false
                    trace otlp localhost {;client_server;}| 3 | requires the endpoint type zipkin
                    trace {;datadog_analytics_rate 0.1;}  | 3 | requires the endpoint type datadog
                    trace datadog a {;datadog_analytics_rate 2;} | 3 | must be between 0 and 1
                    trace {;zipkin_max_batch_interval 3;} | 3 | is not a duration
                    trace {;sampler 3;}                   | 3 | sampler
                    """)
    void reportsInvalidDirectiveWithLineNumber(String directives, int line, String message) {
        var corefile = Corefile.parse(". {\n" + directives.replace(';', '\n') + "\n}");

        assertThat(DnsServer.check(corefile, DnsOptions.DEFAULT))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.line()).isEqualTo(line);
                    assertThat(problem.message()).startsWith("plugin/trace: ").contains(message);
                });
    }
}
