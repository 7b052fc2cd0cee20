package dev.portolan.benchmarks.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.benchmarks.ToolOutput;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.Set;

class DnsperfTest {
    private static final String OUTPUT =
            """
              Queries completed:    1000 (100.00%)
              Response codes:       NOERROR 900 (90.00%), NXDOMAIN 100 (10.00%)
              Queries per second:   499.500000
            """;

    private final Dnsperf dnsperf =
            new Dnsperf(Path.of("queries"), 1, Set.of("NOERROR", "NXDOMAIN"));

    @Test
    void readsCountAndRate() {
        assertThat(dnsperf.parse(new ToolOutput(OUTPUT))).isEqualTo(new ResponseCount(1000, 499.5));
    }

    @Test
    void rejectsUnexpectedResponseCodes() {
        var output = new ToolOutput(OUTPUT.replace("NXDOMAIN", "SERVFAIL"));
        assertThatThrownBy(() -> dnsperf.parse(output)).hasMessageContaining("SERVFAIL");
    }
}
