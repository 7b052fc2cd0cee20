package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.dns.plugin.Services;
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

/**
 * Tests DNS cookies and response rate limiting with a controlled clock.
 */
class UdpGuardTest {
    private static final String SECRET = "e5e973e5a6b2a43f48e7dc849e37bfcf";
    private static final String CLIENT_COOKIE = "2464c4abcf10c957";
    private static final InetAddress CLIENT = InetAddress.ofLiteral("198.51.100.100");
    private static final long SECOND = 1_000_000_000;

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
    void givesTheCookiesOfTheExamplesInRfc9018(
            String client, String secret, String asked, long time, String expected) {
        now = Instant.ofEpochSecond(time);
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(secret), 0));

        UdpGuard.Verdict verdict = guard.judge(query(asked), InetAddress.ofLiteral(client), 0);

        assertThat(verdict.instead()).isEmpty();
        assertThat(verdict.cookie()).contains(cookie(asked + expected));
    }

    @Test
    void aLimitHoldsForTheWholeNetworkAndNotForOthers() {
        UdpGuard guard = guard(new UdpSettings(false, Optional.empty(), 10));
        long start = System.nanoTime();
        Query query = query("");
        for (int i = 0; i < 10; i++) {
            assertThat(guard.judge(query, address("192.0.2." + i), start).instead()).isEmpty();
        }

        Reply cut = guard.judge(query, address("192.0.2.200"), start).instead().orElseThrow();
        Reply none = guard.judge(query, address("192.0.2.200"), start).instead().orElseThrow();
        assertThat(cut.truncated()).isTrue();
        assertThat(none.delivery()).isEqualTo(Reply.Delivery.NOBODY);

        assertThat(guard.judge(query, address("203.0.113.1"), start).instead()).isEmpty();
        assertThat(guard.judge(query, address("192.0.2.1"), start + SECOND / 5).instead())
                .isEmpty();
    }

    @Test
    void aClientWithAGoodCookieIsNotLimited() {
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(SECRET), 1));
        long start = System.nanoTime();
        EdnsOption given = guard.judge(query(CLIENT_COOKIE), CLIENT, start).cookie().orElseThrow();
        assertThat(guard.judge(query(CLIENT_COOKIE), CLIENT, start).instead()).isPresent();

        Query known = query(HexFormat.of().formatHex(given.data()));
        assertThat(guard.judge(known, CLIENT, start).instead()).isEmpty();

        InetAddress thief = address("198.51.100.101");
        assertThat(guard.judge(known, thief, start).instead()).isPresent();
        now = now.plusSeconds(3601);
        assertThat(guard.judge(known, CLIENT, start).instead()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"24", "2464c4abcf10c95701", "2464c4abcf10c957010000005cf79f"})
    void whatIsNoCookieIsAFormatError(String cookie) {
        UdpGuard guard = guard(new UdpSettings(true, Optional.of(SECRET), 0));

        assertThat(guard.judge(query(cookie), CLIENT, 0).instead())
                .hasValueSatisfying(
                        reply -> assertThat(reply.code()).isEqualTo(ResponseCode.FORMERR));
    }

    @Test
    void isOffByDefaultAndRefusesWrongSettings() {
        assertThat(UdpGuard.of(UdpSettings.DEFAULT, services())).isEmpty();
        assertThatThrownBy(() -> new UdpSettings(true, Optional.of("secret"), 0))
                .hasMessageContaining("32 hexadecimal digits");
        assertThatThrownBy(() -> new UdpSettings(false, Optional.empty(), -1))
                .hasMessageContaining("-1");
    }

    @Test
    void theSecretMayStandInAFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), SECRET + "\n");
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

    private Services services() {
        return new Services(
                Optional::empty,
                new ClientLocation.Outside(Optional.empty()),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> now,
                new SplittableRandom(1));
    }

    /**
 * Returns a query with the given cookie, or without EDNS if the cookie is empty.
 */
    private static Query query(String cookie) {
        Query query = Query.of(DomainName.parse("example.com."), RecordType.A);
        return cookie.isEmpty()
                ? query
                : query.with(Optional.of(new Query.Edns(1232, 0, false, List.of(cookie(cookie)))));
    }

    private static EdnsOption cookie(String hex) {
        return new EdnsOption(EdnsOption.COOKIE, HexFormat.of().parseHex(hex));
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
