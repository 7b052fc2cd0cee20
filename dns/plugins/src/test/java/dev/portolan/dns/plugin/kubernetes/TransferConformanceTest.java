package dev.portolan.dns.plugin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Checks zone transfers of a cluster zone against CoreDNS's. */
class TransferConformanceTest {
    private static final Query AXFR_QUERY =
            Query.of(DomainName.parse("cluster.local."), RecordType.AXFR);

    @Test
    void transfersRecordedServiceRecords() {
        JsonNode recorded =
                ConformanceCases.select(
                                "dns",
                                json -> json.path("kind").asText().equals("kubernetes-transfer"))
                        .getFirst();
        Reply reply =
                chain(recorded.path("fixture").asText(), "transfer {\nto *\n}")
                        .query(requestOver(DnsTransport.TCP));

        // CoreDNS 1.8.4 omits the zone's NS record and its glue, and its serial is the time of day.
        assertThat(reply.answers())
                .extracting(TransferConformanceTest::format)
                .filteredOn(line -> line.contains(".svc."))
                .containsExactlyInAnyOrderElementsOf(
                        recorded.path("answer")
                                .valueStream()
                                .map(JsonNode::asText)
                                .filter(line -> line.contains(".svc."))
                                .toList());
    }

    @Test
    void transfersSameRecordsAsCoreDns() {
        ConformanceData.requireShared("spec/cases/dns-fixtures.json");
        Reply reply =
                chain("kubernetes.serve", "transfer {\nto *\n}")
                        .query(requestOver(DnsTransport.TCP));

        String zone = ConformanceData.dnsFixture("kubernetes.axfr").path("zone_text").asText();
        assertThat(reply.answers())
                .extracting(TransferConformanceTest::format)
                .containsExactlyInAnyOrderElementsOf(
                        zone.lines()
                                .filter(line -> !line.isBlank())
                                .map(line -> line.replaceAll("\\s+", " "))
                                .toList());
        assertThat(reply.answers().getFirst().type()).isEqualTo(RecordType.SOA);
        assertThat(reply.answers().getLast().type()).isEqualTo(RecordType.SOA);
    }

    @Test
    void refusesAxfrWithoutTransferPluginOrOverUdp() {
        assertThat(chain("kubernetes.harbor", "").query(requestOver(DnsTransport.TCP)).code())
                .isEqualTo(ResponseCode.REFUSED);
        assertThat(
                        chain("kubernetes.harbor", "transfer {\nto *\n}")
                                .query(requestOver(DnsTransport.UDP))
                                .code())
                .isEqualTo(ResponseCode.REFUSED);
    }

    /** Formats a record as Go does, with zero groups in IPv6 addresses compressed. */
    private static String format(ResourceRecord record) {
        return record.toString().replaceAll("\\s+", " ").replaceAll(":0(:0)+:", "::");
    }

    private static TestPluginChain chain(String fixture, String transferDirective) {
        return TestPluginChain.of(
                """
                . {
                    bind 10.0.0.10
                    kubernetes cluster.local {
                        namespaces testns kube-system
                    }
                    %s
                }
                """
                        .formatted(transferDirective),
                ClusterDnsFixture.of(fixture, List.of("testns", "kube-system")).source(),
                TestPluginChain::fallthroughReply);
    }

    private static Request requestOver(DnsTransport transport) {
        Request request = DnsTestRequests.of(AXFR_QUERY);
        var connectionInfo =
                new Request.ConnectionInfo(
                        request.client(),
                        request.connectionInfo().local(),
                        transport,
                        request.server());
        return new Request(
                request.query(),
                connectionInfo,
                request.zone(),
                request.metadata(),
                request.depth(),
                request.resolver());
    }
}
