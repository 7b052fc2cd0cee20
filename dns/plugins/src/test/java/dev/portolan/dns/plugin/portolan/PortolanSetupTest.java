package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerContext;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.Optional;

/**
 * Tests the parsing of the {@code portolan} directive, which serves exported services, and its
 * error messages. {@code policy} orders member clusters by latency or by free capacity ({@code
 * room}), {@code spill} is the utilization percentage at which a member is omitted, and {@code
 * stale} limits the time to serve without a quorum.
 */
class PortolanSetupTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "policy nearest",
                "policy nearest 20",
                "policy room",
                "spill 80",
                "max_answers 3",
                "stale 24h",
                "ttl 0",
                "schema lighthouse",
                "fallthrough in-addr.arpa"
            })
    void acceptsValidOption(String line) {
        assertThat(setUp(line).name()).isEqualTo("portolan");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    policy           | policy "" is not available: use nearest, nearest MILLISECONDS or room
                    policy fastest   | policy "fastest" is not available: use nearest, nearest MILLISECONDS or room
                    policy room 3    | policy "room 3" is not available: use nearest, nearest MILLISECONDS or room
                    policy nearest x | x
                    spill 0          | 0
                    spill 101        | 101
                    spill            | Wrong argument count
                    stale            | Wrong argument count
                    stale soon       | soon
                    ttl 3601         | ttl must be in range [0, 3600]: 3601
                    schema consul    | schema "consul" is not available: use mcs or lighthouse
                    """)
    void rejectsInvalidOption(String line, String message) {
        assertThatThrownBy(() -> setUp(line))
                .isInstanceOf(CorefileException.class)
                .hasMessageContaining(message);
    }

    private static Plugin setUp(String line) {
        return PluginSetupRunner.plugin(
                "portolan",
                new PortolanSetup("portolan", Optional::empty, ClientLocation.anywhere()),
                "portolan clusterset.local {\n" + line + "\n}",
                () -> Instant.EPOCH,
                new ServerContext());
    }
}
