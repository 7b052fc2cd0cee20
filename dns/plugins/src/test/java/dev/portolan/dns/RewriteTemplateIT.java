package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.DnsTestServers;
import dev.portolan.dns.fixture.DnsTools;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests {@code rewrite}, {@code template} and {@code view} together. Legacy names are rewritten to
 * names that encode an IP address, and a view matches on the client's address.
 */
class RewriteTemplateIT {
    private static final String COREFILE =
            """
            example.org:0 {
                bind 127.0.0.1
                view inside {
                    expr incidr(client_ip(), '127.9.0.0/16') and name() endsWith '.who.example.org.'
                }
                template IN TXT {
                    answer "{{ .Name }} 60 IN TXT \\"inside, {{ .Remote }}\\""
                }
            }
            example.org:0 {
                bind 127.0.0.1
                rewrite name suffix .old.example.org .ip.example.org answer auto
                rewrite ttl alias.example.org 7
                template IN A ip.example.org {
                    match ^ip-(?P<a>[0-9]+)-(?P<b>[0-9]+)-(?P<c>[0-9]+)-(?P<d>[0-9]+)[.]
                    answer "{{ .Name }} 60 IN A {{ .Group.a }}.{{ .Group.b }}.{{ .Group.c }}.{{ .Group.d }}"
                }
                template IN A alias.example.org {
                    answer "{{ .Name }} 60 IN CNAME ip-10-0-0-7.ip.example.org."
                }
                template ANY ANY {
                    rcode NXDOMAIN
                    authority "{{ .Zone }} 60 {{ .Class }} SOA ns.{{ .Zone }} mail.{{ .Zone }} (1 60 60 60 60)"
                }
            }
            """;

    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        server =
                DnsTestServers.start(
                        COREFILE, new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void rewrittenNameResolvesToEncodedAddress() throws Exception {
        assertThat(dig("ip-10-1-2-3.OLD.example.org"))
                .contains("ip-10-1-2-3.OLD.example.org. 60 IN A 10.1.2.3")
                .anyMatch(line -> line.contains("flags: qr aa rd;"));
    }

    @Test
    void resolvesCnameTargetInternally() throws Exception {
        assertThat(dig("alias.example.org"))
                .contains(
                        "alias.example.org. 7 IN CNAME ip-10-0-0-7.ip.example.org.",
                        "ip-10-0-0-7.ip.example.org. 7 IN A 10.0.0.7");
    }

    @Test
    void returnsNxdomainForOtherNames() throws Exception {
        assertThat(dig("www.example.org"))
                .anyMatch(line -> line.contains("status: NXDOMAIN"))
                .anyMatch(line -> line.startsWith("example.org. 60 IN SOA ns.example.org."));
    }

    @Test
    void viewAppliesOnlyToMatchingClients() throws Exception {
        assertThat(dig("-b", "127.9.0.1", "+short", "a.who.example.org", "TXT"))
                .containsExactly("\"inside, 127.9.0.1\"");
        assertThat(dig("a.who.example.org", "TXT"))
                .anyMatch(line -> line.contains("status: NXDOMAIN"));
    }

    /** Returns dig's output lines with whitespace collapsed. */
    private List<String> dig(String... args) throws Exception {
        int port = server.addresses().get("dns://127.0.0.1:0").getPort();
        List<String> command =
                new ArrayList<>(List.of("@127.0.0.1", "-p", Integer.toString(port), "+tries=1"));
        command.addAll(List.of(args));
        String output = DnsTools.run("dig", command.toArray(String[]::new));
        return output.lines()
                .map(line -> line.replaceAll("\\s+", " ").trim())
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
