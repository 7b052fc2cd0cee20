package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.fixture.SignedTestZone;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Validates this server's DNSSEC responses with delv and with BIND as a recursive resolver. Some
 * tests also run with the {@code strict} directive, which follows the RFCs where CoreDNS does not.
 */
@Timeout(180)
@Tag("slow")
class DnssecValidationIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /**
     * The expected delv result for each query: a validated answer (valid), a validated proof of
     * nonexistence (denied), or an insecure answer (unsigned). A CNAME whose target lacks the data
     * is both valid and denied.
     */
    private static final String VERDICTS =
            """
            example              SOA    valid
            example              NS     valid
            example              DNSKEY valid
            example              TXT    denied
            www.example          AAAA   valid
            www.example          TXT    denied
            alias.example        A      valid
            alias.example        TXT    valid, denied
            dangling.example     A      valid, denied
            sub.d.example        A      valid
            d.example            A      denied
            foo.wild.example     A      valid
            foo.wild.example     MX     denied
            a.x.wild.example     A      denied
            foo.aliases.example  A      valid
            foo.aliases.example  AAAA   valid
            ent.example          A      denied
            b.ent.example        TXT    denied
            nothing.example      A      denied
            a.b.nothing.example  AAAA   denied
            _a._tcp.example      SRV    valid
            secure.example       DS     valid
            insecure.example     DS     denied
            www.secure.example   A      valid
            www.secure.example   TXT    denied
            no.secure.example    A      denied
            www.insecure.example A      unsigned
            """;

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource
    void presignedZoneValidates(SignedTestZone.DenialMethod denial) throws Exception {
        SignedTestZone zone = SignedTestZone.write(directory, "127.0.0.1");
        String expected =
                denial == SignedTestZone.DenialMethod.NSEC3_OPT_OUT
                        // With opt-out, the name could be an unsigned delegation (RFC 5155 §9.2).
                        ? VERDICTS.replaceAll("(foo.wild.* A *) valid", "$1 unsigned")
                        : VERDICTS;

        assertThat(verdicts(zone, "file " + zone.sign(denial))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "strict"})
    void onlineSignedResponsesValidate(String strict) throws Exception {
        SignedTestZone zone = SignedTestZone.write(directory, "127.0.0.1");

        assertThat(
                        verdicts(
                                zone,
                                """
                                %s
                                file db.example
                                dnssec {
                                    key file %s
                                }
                                """
                                        .formatted(strict, zone.key("example"))))
                .isEqualTo(VERDICTS);
    }

    @Test
    void zoneSignedBySignPluginValidates() throws Exception {
        SignedTestZone zone = SignedTestZone.write(directory, "127.0.0.1");

        assertThat(
                        verdicts(
                                zone,
                                """
                                file db.example.signed {
                                    reload 1s
                                }
                                sign db.example {
                                    key file %s
                                    directory %s
                                }
                                """
                                        .formatted(zone.key("example"), directory)))
                .isEqualTo(VERDICTS);
    }

    /**
     * Serves the child zones on a second address, so that the resolver must follow referrals. BIND
     * uses the same destination port for all servers.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "strict"})
    void validatingResolverFollowsReferrals(String strict) throws Exception {
        SignedTestZone zone = SignedTestZone.write(directory, "127.0.0.2");
        int port = LoopbackPorts.allocate();
        int resolverPort = LoopbackPorts.allocate();
        Files.writeString(
                directory.resolve("db.root"),
                """
                .           300 SOA ns.example. hostmaster.example. 1 3600 600 86400 60
                .           300 NS  ns.example.
                example.    300 NS  ns.example.
                ns.example. 300 A   127.0.0.1
                """);
        String corefile =
                """
                .:%1$d {
                    bind 127.0.0.1
                    root "%2$s"
                    file db.root
                }
                example:%1$d {
                    %3$s
                    bind 127.0.0.1
                    file %4$s
                }
                """
                                .formatted(
                                        port,
                                        directory,
                                        strict,
                                        zone.sign(SignedTestZone.DenialMethod.NSEC3))
                        + childZoneBlocks(zone, port, "127.0.0.2");
        Files.writeString(directory.resolve("hints"), ". 300 NS ns.\nns. 300 A 127.0.0.1\n");
        try (DnsServer server = startServer(corefile);
                ExternalNameServer resolver =
                        ExternalNameServer.bind(
                                directory,
                                """
                                options {
                                    directory "%1$s";
                                    port %2$d;
                                    listen-on port %4$d { 127.0.0.1; };
                                    listen-on-v6 { none; };
                                    pid-file none;
                                    session-keyfile none;
                                    recursion yes;
                                    dnssec-validation yes;
                                    empty-zones-enable no;
                                    max-cache-size 16M;
                                };
                                controls {};
                                zone "." { type hint; file "hints"; };
                                %3$s
                                """
                                        .formatted(
                                                directory,
                                                port,
                                                zone.trustAnchor("example"),
                                                resolverPort))) {
            assertThat(server.addresses()).hasSize(2);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(resolve(resolverPort, "www.example", "A"))
                                    .contains("status: NOERROR", "192.0.2.1"));

            assertThat(resolve(resolverPort, "www.secure.example", "A"))
                    .as(resolver.log())
                    .contains("status: NOERROR", " ad;", "192.0.2.77");
            assertThat(resolve(resolverPort, "no.secure.example", "A"))
                    .contains("status: NOERROR", " ad;");
            assertThat(resolve(resolverPort, "www.insecure.example", "A"))
                    .contains("status: NOERROR", "192.0.2.77")
                    .doesNotContain(" ad;");
            assertThat(resolve(resolverPort, "nothing.example", "A"))
                    .contains("status: NXDOMAIN", " ad;");
        }
    }

    private static String resolve(int port, String name, String type) throws Exception {
        return DnsTools.run(
                "dig",
                "@127.0.0.1",
                "-p",
                Integer.toString(port),
                "+dnssec",
                "+time=15",
                "+tries=1",
                name,
                type);
    }

    /**
     * Runs delv for each query and returns the results in the format of {@link #VERDICTS}.
     *
     * @param plugins the Corefile directives that serve the zone
     */
    private String verdicts(SignedTestZone zone, String plugins) throws Exception {
        int port = LoopbackPorts.allocate();
        Path anchors = Files.writeString(directory.resolve("anchors"), zone.trustAnchor("example"));
        String corefile =
                """
                example:%d {
                    bind 127.0.0.1
                    root "%s"
                    %s
                }
                """
                                .formatted(port, directory, plugins)
                        + childZoneBlocks(zone, port, "127.0.0.1");
        try (DnsServer server = startServer(corefile)) {
            assertThat(server.addresses()).hasSize(1);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(delv(port, anchors, "example", "SOA"))
                                    .contains("fully validated"));
            var verdicts = new StringBuilder();
            for (String line : VERDICTS.lines().toList()) {
                String[] words = line.split(" +");
                String output = delv(port, anchors, words[0], words[1]);
                verdicts.append("%-20s %-6s %s%n".formatted(words[0], words[1], verdict(output)));
            }
            return verdicts.toString();
        }
    }

    private static String verdict(String output) {
        List<String> words = new ArrayList<>();
        if (output.contains("; negative response, fully validated")) {
            words.add("denied");
        } else if (output.contains("; fully validated")) {
            words.add("valid");
            if (output.contains("resolution failed: ncache")) {
                words.add("denied");
            }
        } else if (output.contains("; unsigned answer")) {
            words.add("unsigned");
            if (output.contains("resolution failed: ncache")) {
                words.add("denied");
            }
        } else {
            words.add(output.strip());
        }
        return String.join(", ", words);
    }

    private static String delv(int port, Path anchors, String name, String type)
            throws IOException, InterruptedException {
        return DnsTools.run(
                "delv",
                "@127.0.0.1",
                "-p",
                Integer.toString(port),
                "-a",
                anchors.toString(),
                "+root=example",
                name,
                type);
    }

    private String childZoneBlocks(SignedTestZone zone, int port, String address) {
        return """
        secure.example:%1$d {
            bind %2$s
            root "%3$s"
            file db.child
            dnssec {
                key file %4$s
            }
        }
        insecure.example:%1$d {
            bind %2$s
            root "%3$s"
            file db.child
        }
        """
                .formatted(port, address, directory, zone.key("secure.example"));
    }

    private static DnsServer startServer(String corefile) throws IOException {
        return DnsServer.start(
                DnsOptions.DEFAULT,
                Corefile.parse(corefile),
                new DnsTestStore(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                InstantSource.system(),
                new SplittableRandom(1));
    }
}
