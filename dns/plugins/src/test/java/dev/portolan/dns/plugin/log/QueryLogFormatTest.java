package dev.portolan.dns.plugin.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

class QueryLogFormatTest {
    private static final Query QUERY =
            new Query(
                    29008,
                    0,
                    HeaderFlags.RECURSION_DESIRED,
                    DomainName.parse("Example.org."),
                    RecordType.A,
                    RecordType.CLASS_IN,
                    Optional.of(new Query.Edns(4096, 0, false, List.of())));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {common}            | [::1]:4711 - 29008 "A IN example.org. udp 41 false 4096" NXDOMAIN qr,aa,rd 68 0.037990251s
                    {combined}          | [::1]:4711 - 29008 "A IN example.org. udp 41 false 4096" NXDOMAIN qr,aa,rd 68 0.037990251s "0"
                    {>ID} {/geoip/city} | 29008 Reykjavik
                    {/unknown} {/empty} | - -
                    { {type} } {when}   | { A } {when}
                    {type               | {type
                    to {local}          | to 127.0.0.1
                    """)
    void substitutesKnownPlaceholders(String format, String line) {
        Request request =
                DnsTestRequests.from(
                        InetAddress.ofLiteral("::1"), QUERY, Request.InternalResolver.REFUSE_ALL);
        request.metadata().put("geoip/city", () -> "Reykjavik");
        request.metadata().put("empty", () -> "");
        Reply reply = Reply.empty(ResponseCode.NXDOMAIN, HeaderFlags.AUTHORITATIVE, "test", "");

        assertThat(
                        QueryLogFormat.parse(format)
                                .format(new DnsExchange(request, reply, 41, 68, 37_990_251)))
                .isEqualTo(line);
    }
}
