package dev.portolan.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Tests that at most 256 requests wait for an OIDC issuer's signing keys, since any client can
 * cause such a wait by naming an unknown key. The issuer here accepts the connection and never
 * responds.
 */
class OidcKeyRefresherTest {
    @Test
    void boundsRequestsWaitingForUnresponsiveIssuer() throws IOException {
        try (var issuer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var refresher =
                        new OidcKeyRefresher(
                                new OidcOptions(
                                        URI.create("https://127.0.0.1:" + issuer.getLocalPort()),
                                        "portolan",
                                        Optional.empty(),
                                        "sub",
                                        "",
                                        Optional.empty(),
                                        "",
                                        Map.of(),
                                        List.of("RS256")));
                var _ = issuer.accept()) {
            var displaced = new AtomicInteger();
            assertThat(
                            IntStream.range(0, 1000)
                                    .filter(_ ->
                                            refresher.refresh("flood", displaced::incrementAndGet))
                                    .count())
                    .isEqualTo(256);
            assertThat(refresher.refresh("other", () -> {})).isTrue();
            assertThat(displaced).hasValue(1);
        }
    }
}
