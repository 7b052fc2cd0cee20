package dev.portolan.dns.plugin.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneFile;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tests zone transfers through the {@code transfer} plugin and a zone-serving handler behind it.
 */
class TransferPluginTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");

    private final TransferPlugin transfer =
            new TransferPlugin(
                    List.of(
                            rule("example.org.", "192.0.2.0/24"),
                            rule("lab.example.org.", "203.0.113.7")));

    @ParameterizedTest
    @CsvSource({
        "192.0.2.9,    TCP, AXFR, -1, NOERROR, 4",
        "192.0.2.9,    UDP, AXFR, -1, REFUSED, 0",
        "198.51.100.1, TCP, AXFR, -1, REFUSED, 0",
        "203.0.113.7,  TCP, AXFR, -1, REFUSED, 0",
        "192.0.2.9,    TCP, IXFR, 6,  NOERROR, 4",
        "192.0.2.9,    TCP, IXFR, 7,  NOERROR, 1",
        "192.0.2.9,    UDP, IXFR, 6,  NOERROR, 1",
        "192.0.2.9,    TCP, IXFR, -1, NOERROR, 4",
    })
    void transfersZoneOnlyToAllowedClients(
            String client,
            DnsTransport transport,
            String type,
            long clientSerial,
            String code,
            int expectedRecords)
            throws IOException {
        Zone zone =
                ZoneFile.parse(
                        "@ 60 SOA ns hostmaster 7 2 3 4 5\n@ 60 NS ns\nns 60 A 192.0.2.1\n",
                        ORIGIN);
        int queryType = type.equals("AXFR") ? RecordType.AXFR : RecordType.IXFR;

        Reply reply = requestTransfer(zone, client, transport, query(queryType, clientSerial));

        assertThat(ResponseCode.name(reply.code())).isEqualTo(code);
        assertThat(reply.answers()).hasSize(expectedRecords);
    }

    /**
     * A client with an unknown serial gets the full zone. Over UDP, a response that does not fit is
     * reduced to the SOA.
     */
    @ParameterizedTest
    @CsvSource({
        "TCP, 6, 1,  6",
        "UDP, 6, 1,  6",
        "TCP, 6, 20, 44",
        "UDP, 6, 20, 1",
        "TCP, 5, 1,  102",
        "UDP, 5, 1,  1",
    })
    void ixfrReturnsOnlyChanges(
            DnsTransport transport, long clientSerial, int changedHosts, int expectedRecords)
            throws IOException {
        Zone zone = zoneWithHosts(7, changedHosts).withHistoryFrom(zoneWithHosts(6, 0));

        Reply reply =
                requestTransfer(zone, "192.0.2.9", transport, query(RecordType.IXFR, clientSerial));

        assertThat(reply.answers()).hasSize(expectedRecords);
    }

    private static Zone zoneWithHosts(int serial, int changedHosts) throws IOException {
        var text = new StringBuilder("@ 60 SOA ns hostmaster " + serial + " 2 3 4 5\n");
        for (int i = 0; i < 100; i++) {
            text.append("h%d 60 A 10.0.%d.%d%n".formatted(i, i < changedHosts ? 1 : 0, i));
        }
        return ZoneFile.parse(text.toString(), ORIGIN);
    }

    private Reply requestTransfer(Zone zone, String client, DnsTransport transport, Query query) {
        QueryHandler file =
                request ->
                        new ZoneResponder("file", List.of(), AnswerRules.COREDNS)
                                .respond(
                                        request,
                                        Optional.of(zone),
                                        TransferPluginTest::failIfCalled);
        return transfer.serve(request(client, transport, query), file);
    }

    private static Query query(int type, long clientSerial) {
        return new Query(
                1,
                0,
                0,
                ORIGIN,
                type,
                RecordType.CLASS_IN,
                Optional.empty(),
                Optional.empty(),
                clientSerial < 0 ? OptionalLong.empty() : OptionalLong.of(clientSerial));
    }

    @ParameterizedTest
    @CsvSource({"example.org., 0", "x.lab.example.org., 1", "example.com., -1"})
    void ruleWithLongestZoneWins(String name, int index) {
        List<TransferRule> rules =
                List.of(rule("example.org.", "0.0.0.0/0"), rule("lab.example.org.", "0.0.0.0/0"));

        assertThat(TransferPlugin.findRule(rules, DomainName.parse(name)).map(rules::indexOf))
                .isEqualTo(index < 0 ? Optional.empty() : Optional.of(index));
    }

    private static Reply failIfCalled(Request request) {
        throw new AssertionError("the query must not reach the next plugin");
    }

    private static TransferRule rule(String zone, String network) {
        return new TransferRule(
                List.of(DomainName.parse(zone)),
                false,
                List.of(Cidr.parse(network)),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    private static Request request(String client, DnsTransport transport, Query query) {
        Request request =
                DnsTestRequests.from(
                        InetAddress.ofLiteral(client), query, Request.InternalResolver.REFUSE_ALL);
        Request.ConnectionInfo connectionInfo = request.connectionInfo();
        return new Request(
                query,
                new Request.ConnectionInfo(
                        connectionInfo.client(),
                        connectionInfo.local(),
                        transport,
                        connectionInfo.server()),
                request.zone(),
                new QueryMetadata(),
                0,
                request.resolver());
    }
}
