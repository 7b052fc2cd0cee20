package dev.portolan.dns.plugin.strict;

import static dev.portolan.dns.fixture.DnsTools.dig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.fixture.SignedTestZone;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that, with {@code strict}, responses from signed zones match those of Knot DNS, including
 * denial-of-existence proofs.
 */
@Timeout(180)
class StrictIT {
    private static final List<String> QUERIES =
            List.of(
                    "example TXT",
                    "www.example A",
                    "www.example TXT",
                    "alias.example A",
                    "alias.example TXT",
                    "dangling.example A",
                    "foo.wild.example A",
                    "foo.wild.example MX",
                    "x.wild.example TXT",
                    "a.x.wild.example A",
                    "*.wild.example MX",
                    "foo.aliases.example A",
                    "foo.aliases.example TXT",
                    "ent.example A",
                    "nothing.example A",
                    "a.b.c.nothing.example A",
                    "nosuch.www.example A",
                    "sub.d.example A",
                    "d.example A",
                    "_tcp.example SRV",
                    "secure.example DS",
                    "secure.example A",
                    "insecure.example DS",
                    "insecure.example A",
                    "www.insecure.example A",
                    "www.example NSEC");

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource
    void answersLikeKnot(SignedTestZone.DenialMethod denial) throws Exception {
        Path file = SignedTestZone.write(directory, "127.0.0.1").sign(denial);
        int port = LoopbackPorts.allocate();
        int knotPort = LoopbackPorts.allocate();
        try (ExternalNameServer knot =
                        ExternalNameServer.knot(
                                directory,
                                """
                                server:
                                    listen: 127.0.0.1@%1$d
                                    rundir: "%2$s"
                                    udp-workers: 1
                                    tcp-workers: 1
                                    background-workers: 1
                                log:
                                  - target: stdout
                                    any: info
                                database:
                                    storage: "%2$s"
                                    journal-db-max-size: 16M
                                    kasp-db-max-size: 16M
                                    timer-db-max-size: 16M
                                zone:
                                  - domain: example
                                    file: "%3$s"
                                    zonefile-sync: -1
                                    journal-content: none
                                """
                                        .formatted(knotPort, directory, file));
                DnsServer server =
                        DnsServer.start(
                                DnsOptions.DEFAULT,
                                Corefile.parse(
                                        """
                                        example:%d {
                                            strict
                                            bind 127.0.0.1
                                            file %s
                                        }
                                        """
                                                .formatted(port, file)),
                                new DnsTestStore(),
                                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                                InstantSource.system(),
                                new SplittableRandom(1))) {
            assertThat(server.addresses()).hasSize(1);
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(normalizedResponse(knotPort, "www.example A"))
                                    .as(knot.log())
                                    .contains("192.0.2.1"));

            for (String query : QUERIES) {
                assertThat(normalizedResponse(port, query))
                        .as(query)
                        .isEqualTo(normalizedResponse(knotPort, query));
            }
        }
    }

    /**
     * Returns the rcode, flags and sorted records. The zone's own NS records are removed because
     * Knot omits them from the authority section.
     */
    private static String normalizedResponse(int port, String query) throws Exception {
        String[] words = query.split(" ");
        return dig(
                        port,
                        "+norecurse",
                        "+dnssec",
                        "+noall",
                        "+comments",
                        "+answer",
                        "+authority",
                        words[0],
                        words[1])
                .stream()
                .filter(line -> !line.startsWith(";") || line.matches(".*(status|flags: qr).*"))
                .map(line -> line.replaceAll("id: .*|; QUERY.*", "").toLowerCase(Locale.ROOT))
                .filter(line -> !line.matches("example\\. \\d+ in (rrsig )?ns .*"))
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.joining("\n"));
    }
}
