package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests DNS cookies and response rate limiting with a controlled clock. */
class UdpGuardTest {
    private static final String SECRET = "e5e973e5a6b2a43f48e7dc849e37bfcf";
    private static final String CLIENT_COOKIE = "2464c4abcf10c957";
    private static final InetAddress CLIENT = InetAddress.ofLiteral("198.51.100.100");
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private Instant now = Instant.ofEpochSecond(1_559_731_985);

    @ParameterizedTest
    @CsvSource({
        "198.51.100.100, e5e973e5a6b2a43f48e7dc849e37bfcf, 2464c4abcf10c957, 1559731985,"
                + " 010000005cf79f111f8130c3eee29480",
        "198.51.100.100, e5e973e5a6b2a43f48e7dc849e37bfcf, 2464c4abcf10c957, 1559734385,"
                + " 010000005cf7a871d4a564a1442aca77",
        "2001:db8:220:1:59de:d0f4:8769:82b8, 445536bcd2513298075a5d379663c962, 22681ab97d52c298,"
                + " 1559741961, 010000005cf7c609a6bb79d16625507a",
    })
    void cookiesMatchRfc9018TestVectors(
            String client, String secret, String clientCookie, long time, String expected) {
        now = Instant.ofEpochSecond(time);
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(secret), 0));

        UdpGuard.Verdict verdict =
                guard.checkUdp(query(clientCookie), InetAddress.ofLiteral(client), 0);

        assertThat(verdict.rejection()).isEmpty();
        assertThat(verdict.cookie()).contains(cookie(clientCookie + expected));
    }

    @Test
    void rateLimitAppliesPerNetwork() {
        UdpGuard guard = guard(new UdpSettings(false, Optional.empty(), 10));
        long start = System.nanoTime();
        Query query = query("");
        for (int i = 0; i < 10; i++) {
            assertThat(guard.checkUdp(query, address("192.0.2." + i), start).rejection()).isEmpty();
        }

        Reply truncated =
                guard.checkUdp(query, address("192.0.2.200"), start).rejection().orElseThrow();
        Reply dropped =
                guard.checkUdp(query, address("192.0.2.200"), start).rejection().orElseThrow();
        assertThat(truncated.truncated()).isTrue();
        assertThat(dropped.audience()).isEqualTo(Reply.Audience.NONE);

        assertThat(guard.checkUdp(query, address("203.0.113.1"), start).rejection()).isEmpty();
        assertThat(
                        guard.checkUdp(query, address("192.0.2.1"), start + NANOS_PER_SECOND / 5)
                                .rejection())
                .isEmpty();
    }

    @Test
    void validCookieBypassesRateLimit() {
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(SECRET), 1));
        long start = System.nanoTime();
        EdnsOption issued =
                guard.checkUdp(query(CLIENT_COOKIE), CLIENT, start).cookie().orElseThrow();
        assertThat(guard.checkUdp(query(CLIENT_COOKIE), CLIENT, start).rejection()).isPresent();

        Query withValidCookie = query(HexFormat.of().formatHex(issued.data()));
        assertThat(guard.checkUdp(withValidCookie, CLIENT, start).rejection()).isEmpty();

        InetAddress otherClient = address("198.51.100.101");
        assertThat(guard.checkUdp(withValidCookie, otherClient, start).rejection()).isPresent();
        now = now.plusSeconds(3601);
        assertThat(guard.checkUdp(withValidCookie, CLIENT, start).rejection()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"24", "2464c4abcf10c95701", "2464c4abcf10c957010000005cf79f"})
    void malformedCookieGetsFormerr(String cookie) {
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(SECRET), 0));

        assertThat(guard.checkUdp(query(cookie), CLIENT, 0).rejection())
                .hasValueSatisfying(
                        reply -> assertThat(reply.code()).isEqualTo(ResponseCode.FORMERR));
    }

    @Test
    void isOffByDefaultAndRejectsInvalidSettings() {
        assertThat(UdpGuard.of(UdpSettings.DEFAULT, services())).isEmpty();
        assertThatThrownBy(() -> new UdpSettings(true, Optional.of("secret"), 0))
                .hasMessageContaining("32 hexadecimal digits");
        assertThatThrownBy(() -> new UdpSettings(false, Optional.empty(), -1))
                .hasMessageContaining("-1");
    }

    @Test
    void readsSecretFromFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), SECRET + "\n");
        assertThat(UdpSettings.of(true, Optional.of(file), 5))
                .isEqualTo(new UdpSettings(true, Optional.of(SECRET), 5));

        Files.writeString(file, "none");
        assertThatThrownBy(() -> UdpSettings.of(true, Optional.of(file), 5))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file + ": the DNS cookie secret must be");
    }

    private UdpGuard guard(UdpSettings settings) {
        return UdpGuard.of(settings, services()).orElseThrow();
    }

    private PluginServices services() {
        return new PluginServices(
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> now,
                new SplittableRandom(1));
    }

    /** Returns a query with the given cookie, or without EDNS if the cookie is empty. */
    private static Query query(String cookie) {
        Query query = Query.of(DomainName.parse("example.com."), RecordType.A);
        return cookie.isEmpty()
                ? query
                : query.withEdns(
                        Optional.of(new Query.Edns(1232, 0, false, List.of(cookie(cookie)))));
    }

    private static EdnsOption cookie(String hex) {
        return new EdnsOption(EdnsOption.COOKIE, HexFormat.of().parseHex(hex));
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
