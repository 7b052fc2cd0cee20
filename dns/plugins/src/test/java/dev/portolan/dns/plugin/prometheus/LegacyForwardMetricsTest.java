package dev.portolan.dns.plugin.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests that a scrape also contains the {@code coredns_forward_*} metrics, which CoreDNS has
 * replaced but dashboards still query.
 */
class LegacyForwardMetricsTest {
    @Test
    void derivesForwardMetricsFromProxyMetrics() {
        String scrape =
                """
                coredns_proxy_request_duration_seconds_count{proxy_name="forward",rcode="NOERROR",to="192.0.2.1:53"} 3
                coredns_proxy_request_duration_seconds_sum{proxy_name="forward",rcode="NOERROR",to="192.0.2.1:53"} 0.5
                coredns_proxy_request_duration_seconds_count{proxy_name="forward",rcode="SERVFAIL",to="192.0.2.1:53"} 1
                """;

        assertThat(LegacyForwardMetrics.appendTo(scrape))
                .isEqualTo(
                        scrape
                                + """
                                coredns_forward_request_duration_seconds_count{rcode="NOERROR",to="192.0.2.1:53"} 3
                                coredns_forward_request_duration_seconds_sum{rcode="NOERROR",to="192.0.2.1:53"} 0.5
                                coredns_forward_request_duration_seconds_count{rcode="SERVFAIL",to="192.0.2.1:53"} 1
                                coredns_forward_responses_total{rcode="NOERROR",to="192.0.2.1:53"} 3
                                coredns_forward_responses_total{rcode="SERVFAIL",to="192.0.2.1:53"} 1
                                coredns_forward_requests_total{to="192.0.2.1:53"} 4.0
                                """);
    }
}
