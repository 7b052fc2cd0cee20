package dev.portolan.members.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.gateway.GatewayPeers;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

class AddressBackoffTest {
    @Test
    void aMemberThatChangesItsAddressEverySecondCausesFewReloadsAndIsStillRevokedAtOnce() {
        var backoff = new AddressBackoff();

        assertThat(
                        IntStream.rangeClosed(1, 3600)
                                .mapToObj(second ->
                                        backoff.filter(
                                                peers("old", second),
                                                Duration.ofSeconds(second).toNanos()))
                                .distinct())
                .hasSize(12);
        assertThat(backoff.filter(peers("new", 1), Duration.ofHours(1).toNanos()))
                .isEqualTo(peers("new", 1));
    }

    private static GatewayPeers peers(String identity, int port) {
        return new GatewayPeers(
                new ClusterName("lon"),
                List.of(
                        new GatewayPeers.Peer(
                                new ClusterName("fra"), identity, List.of("192.0.2.1:" + port))));
    }
}
