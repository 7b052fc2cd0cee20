package dev.portolan.benchmarks.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that each write of the churn benchmark changes its service. The store skips a write with
 * unchanged content, so it would put no load on the DNS server.
 */
class EndpointChurnTest {
    @Test
    void noWriteRepeatsThePreviousContentOfItsService() {
        Map<ResourceKey, Write.Update> previous = new HashMap<>();
        for (int number = 0; number < 22_000; number++) {
            Write.Update write = EndpointChurn.change(number);
            if (!write.key().name().startsWith(EndpointChurn.PROBE_SERVICE)) {
                assertThat(previous.put(write.key(), write)).isNotEqualTo(write);
            }
        }
        assertThat(previous).hasSize(SyntheticServices.SERVICES - 1);
    }
}
