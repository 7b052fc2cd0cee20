package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ServiceName;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tests the limit of one address per service that applies in compatibility with Submariner's
 * Lighthouse. The limit counts per address family, or a dual-stack service would lose its AAAA
 * record.
 */
class ResolvedServiceTest {
    @Test
    void answerLimitKeepsBothAddressFamilies() {
        List<ResolvedService.Target> targets =
                Stream.of("192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2")
                        .map(text -> AddressRecordData.parse(text).orElseThrow())
                        .map(address -> new ResolvedService.Target(address, List.of(), 0))
                        .toList();
        var service =
                new ResolvedService(
                        ServiceName.of("shop", "web"),
                        ImportType.CLUSTER_SET_IP,
                        true,
                        targets,
                        List.of(),
                        List.of(),
                        Map.of());

        assertThat(service.forLighthouse().targets())
                .containsExactly(targets.get(0), targets.get(2));
    }
}
