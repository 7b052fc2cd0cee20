package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.portolan.dns.fixture.DnsTestServers;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.fixture.PrometheusScraper;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks that a Grafana dashboard for CoreDNS works with this server's metrics. */
@Timeout(120)
@Tag("slow")
class DashboardsIT {
    private static final String COREFILE =
            """
            example.org:0 {
                bind 127.0.0.1
                errors
                cache
                prometheus 127.0.0.1:0
                template IN A {
                    answer "{{ .Name }} 60 IN A 192.0.2.1"
                }
            }
            """;

    @TempDir private Path directory;

    @Test
    void everyPanelHasData() throws Exception {
        List<String> panelQueries = panelQueries();
        assertThat(panelQueries).hasSizeGreaterThan(20);
        try (DnsServer server =
                        DnsTestServers.start(
                                COREFILE, new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
                var prometheus =
                        PrometheusScraper.start(
                                server.httpAddresses().get("prometheus"), directory)) {
            int port = server.addresses().values().iterator().next().getPort();
            for (String expression : panelQueries) {
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> {
                            sendQueries(port);
                            assertThat(prometheus.query(expression))
                                    .as(expression)
                                    .isNotEmpty()
                                    .doesNotContain("NaN");
                        });
            }
        }
    }

    /** Generates traffic, because a rate needs the counters to change between two scrapes. */
    private static void sendQueries(int port) throws Exception {
        assertThat(DnsTools.dig(port, "+dnssec", "+short", "www.example.org"))
                .containsExactly("192.0.2.1");
        assertThat(DnsTools.dig(port, "+tcp", "+short", "www.example.org"))
                .containsExactly("192.0.2.1");
    }

    /** Returns the PromQL queries of all panels, matching every job, cluster and instance. */
    private static List<String> panelQueries() throws IOException {
        JsonNode dashboard =
                new ObjectMapper()
                        .readTree(
                                ConformanceData.requireShared("data/dashboards/k8s-coredns.json")
                                        .toFile());
        List<String> panelQueries = new ArrayList<>();
        for (JsonNode expression : dashboard.findValues("expr")) {
            panelQueries.add(expression.asText().replaceAll("\\$(job|cluster|instance)", ".*"));
        }
        return panelQueries;
    }
}
