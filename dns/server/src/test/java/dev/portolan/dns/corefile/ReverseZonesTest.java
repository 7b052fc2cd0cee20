package dev.portolan.dns.corefile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReverseZonesTest {
    @ParameterizedTest
    @ValueSource(strings = {"999.1.1.1/8", "10.0.0.0/33", "::ffff:1.2.3.4/120"})
    void invalidOrIpv4MappedNetworkHasNoZones(String network) {
        assertThat(ReverseZones.of(network)).isEmpty();
    }
}
