package dev.portolan.dns.plugin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.fixture.Chain;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.kubernetes.ClusterFixture;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import java.util.List;

/**
 * Checks zone transfers of a cluster zone against CoreDNS's.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class TransferConformanceTest {
    private static final Query ALL = Query.of(DomainName.parse("cluster.local."), RecordType.AXFR);

    @Test
    void givesTheZoneThatCoreDnsGives() {
        Reply reply = chain("transfer {\nto *\n}").ask(over(Transport.TCP));

        String zone =
                Cases.read("dns-fixtures.json")
                        .at("/fixtures/kubernetes.axfr/data/zone_text")
                        .asText();
        assertThat(reply.answers())
                .extracting(TransferConformanceTest::text)
                .containsExactlyInAnyOrderElementsOf(
                        zone.lines()
                                .filter(line -> !line.isBlank())
                                .map(line -> line.replaceAll("\\s+", " "))
                                .toList());
        assertThat(reply.answers().getFirst().type()).isEqualTo(RecordType.SOA);
        assertThat(reply.answers().getLast().type()).isEqualTo(RecordType.SOA);
    }

    @Test
    void refusesWhereNobodyHasAgreed() {
        assertThat(chain("").ask(over(Transport.TCP)).code()).isEqualTo(ResponseCode.REFUSED);
        assertThat(chain("transfer {\nto *\n}").ask(over(Transport.UDP)).code())
                .isEqualTo(ResponseCode.REFUSED);
    }

    /**
 * Formats a record as Go does, with zero groups in IPv6 addresses compressed.
 */
    private static String text(ResourceRecord record) {
        return record.toString().replaceAll("\\s+", " ").replaceAll(":0(:0)+:", "::");
    }

    private static Chain chain(String transfer) {
        return Chain.of(
                """
                . {
                    bind 10.0.0.10
                    kubernetes cluster.local {
                        namespaces testns kube-system
                    }
                    %s
                }
                """
                        .formatted(transfer),
                ClusterFixture.of("kubernetes.serve", List.of("testns", "kube-system")).source(),
                Chain::handedOn);
    }

    private static Request over(Transport transport) {
        Request request = Requests.of(ALL);
        var arrival =
                new Request.Arrival(
                        request.client(), request.arrival().local(), transport, request.server());
        return new Request(
                request.query(),
                arrival,
                request.zone(),
                request.metadata(),
                request.depth(),
                request.whole());
    }
}
