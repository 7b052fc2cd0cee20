package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Tests the small plugins, each in isolation. */
class SmallPluginsTest {
    private static final DomainName NAME = DomainName.parse("www.example.org.");
    private static final Query QUERY = Query.of(NAME, RecordType.A);
    private static final ResourceRecord ADDRESS =
            ResourceRecord.address(NAME, 60, new byte[] {10, 0, 0, 1});
    private static final ResourceRecord NS_RECORD =
            ResourceRecord.name(NAME, RecordType.NS, 60, DomainName.parse("ns.example.org."));
    private static final ResourceRecord SOA = ResourceRecord.soa(NAME, 60, NAME, NAME, 1, 60);

    /** Each row has a rule, the query's RD bit, and the expected response flags. */
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    response set ra,   false, aa ra
                    response clear aa, true,  rd
                    response clear rd, true,  aa
                    response set rd,   false, rd aa
                    query set rd,      false, rd aa
                    query clear rd,    true,  aa
                    """)
    void headerChangesFlags(String rule, boolean recursionDesired, String flags)
            throws IOException {
        Query query = QUERY.withFlag(HeaderFlags.RECURSION_DESIRED, recursionDesired);
        var seen = new AtomicReference<>(query);
        Reply reply =
                PluginUnderTest.of("header {\n" + rule + "\n}")
                        .query(
                                query,
                                request -> {
                                    seen.set(request.query());
                                    return Reply.answer("next", List.of(ADDRESS), List.of());
                                });

        var encoder = new ReplyEncoder();
        int length = encoder.encode(query, reply, 512);
        var header = new Message(Arrays.copyOf(encoder.buffer(), length)).getHeader();
        assertThat(header.printFlags().trim().split(" "))
                .containsExactlyInAnyOrder(("qr " + flags).split(" "));
        assertThat(seen.get().recursionDesired())
                .isEqualTo(rule.startsWith("query") ? rule.contains("set") : recursionDesired);
    }

    @Test
    void minimalStripsExtraSectionsOnlyFromPositiveAnswers() {
        Reply full =
                Reply.answer("next", List.of(ADDRESS), List.of())
                        .withSections(List.of(ADDRESS), List.of(NS_RECORD), List.of(ADDRESS));
        Reply shortened = PluginUnderTest.of("minimal").query(QUERY, request -> full);
        assertThat(shortened.allRecords()).containsExactly(ADDRESS);

        Reply negative = Reply.negative("next", ResponseCode.NXDOMAIN, SOA);
        assertThat(PluginUnderTest.of("minimal").query(QUERY, request -> negative))
                .isSameAs(negative);
        Reply delegation =
                Reply.empty(0, 0, "next", "")
                        .withSections(List.of(), List.of(NS_RECORD), List.of());
        assertThat(PluginUnderTest.of("minimal").query(QUERY, request -> delegation))
                .isSameAs(delegation);
    }

    @Test
    void anyIsAnsweredWithHinfo() {
        Reply reply =
                PluginUnderTest.of("any")
                        .query(Query.of(NAME, RecordType.ANY), request -> Reply.drop("next"));

        assertThat(reply.answers())
                .extracting(ResourceRecord::toString)
                .containsExactly(
                        "www.example.org.\t8482\tIN\tHINFO\t\"ANY obsoleted\" \"See RFC 8482\"");
        assertThat(reply.authoritative()).isFalse();
    }

    @Test
    void whoamiOmitsSrvIfNameWouldBeTooLong() {
        Query longest = Query.of(DomainName.parse("x.".repeat(127)), RecordType.A);

        assertThat(whoami(longest)).containsExactly(RecordType.A);
        assertThat(whoami(QUERY)).containsExactly(RecordType.A, RecordType.SRV);
    }

    /** Returns the record types in whoami's response. */
    private static List<Integer> whoami(Query query) {
        return PluginUnderTest.of("whoami")
                .query(query, request -> Reply.drop("next"))
                .allRecords()
                .stream()
                .map(ResourceRecord::type)
                .toList();
    }

    @Test
    void nsidIsSentOnlyOnRequest() {
        PluginUnderTest nsid = PluginUnderTest.of("nsid fra 2");
        Reply answer = Reply.answer("next", List.of(ADDRESS), List.of());
        assertThat(nsid.query(QUERY, request -> answer).options()).isEmpty();

        var nsidRequest = new EdnsOption(EdnsOption.NSID, new byte[0]);
        Query nsidQuery =
                QUERY.withEdns(Optional.of(new Query.Edns(1232, 0, false, List.of(nsidRequest))));
        assertThat(nsid.query(nsidQuery, request -> answer).options())
                .containsExactly(
                        new EdnsOption(
                                EdnsOption.NSID,
                                "fra 2".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "localhost_prefix on, 127.0.0.1",
        "localhost_prefix off, 10.0.0.1",
    })
    void localAnswersLocalhostPrefixUnlessDisabled(String option, String address) {
        Reply reply =
                PluginUnderTest.of("local {\n" + option + "\n}")
                        .query(
                                Query.of(DomainName.parse("LocalHost.example.org."), RecordType.A),
                                request -> Reply.answer("next", List.of(ADDRESS), List.of()));

        assertThat(IpLiteral.format(reply.answers().getFirst().dataCopy())).isEqualTo(address);
    }

    @Test
    void debugEnablesDebugLoggingWhileActive() throws Exception {
        Logger log = LoggerFactory.getLogger("dev.portolan.dns.plugin");
        boolean before = log.isDebugEnabled();
        try (AutoCloseable ignored =
                PluginUnderTest.of("debug").context().tasks().getFirst().get()) {
            assertThat(log.isDebugEnabled()).isTrue();
        }
        assertThat(log.isDebugEnabled()).isEqualTo(before);
    }

    @Test
    void erraticDropsAndTruncatesPeriodically() {
        PluginUnderTest erratic = PluginUnderTest.of("erratic {\ndrop 3\ntruncate 2\n}");
        List<String> outcomes =
                IntStream.range(0, 6)
                        .mapToObj(i -> erratic.query(QUERY, request -> Reply.drop("next")))
                        .map(reply ->
                                reply.audience() == Reply.Audience.NONE
                                        ? "dropped"
                                        : reply.truncated() ? "truncated" : "whole")
                        .toList();

        assertThat(outcomes)
                .containsExactly("dropped", "whole", "truncated", "dropped", "truncated", "whole");
    }

    @Test
    void loadbalancePutsPreferredNetworksFirst() {
        List<ResourceRecord> addresses =
                IntStream.range(0, 20)
                        .mapToObj(i ->
                                ResourceRecord.address(
                                        NAME, 60, new byte[] {10, (byte) (i % 4), 0, (byte) i}))
                        .toList();
        Reply reply =
                PluginUnderTest.of("loadbalance {\nprefer 10.2.0.0/16 10.1.0.0/16\n}")
                        .query(QUERY, request -> Reply.answer("next", addresses, List.of()));

        assertThat(reply.answers()).containsExactlyInAnyOrderElementsOf(addresses);
        assertThat(reply.answers().subList(0, 10))
                .extracting(record -> (int) record.dataCopy()[1])
                .containsExactly(2, 2, 2, 2, 2, 1, 1, 1, 1, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "fallthrough, TXT, hosts",
        "'fallthrough\nfallthrough_unsupported', TXT, next",
        "'fallthrough example.net\nfallthrough_unsupported', TXT, hosts",
        "fallthrough, AAAA, hosts",
    })
    void hostsFallsThroughForUnsupportedTypesOnlyIfConfigured(
            String options, String type, String source) {
        Reply reply =
                PluginUnderTest.of("hosts /nowhere {\n10.0.0.1 www.example.org\n" + options + "\n}")
                        .query(
                                Query.of(NAME, org.xbill.DNS.Type.value(type)),
                                request -> Reply.failure(ResponseCode.REFUSED, "next", ""));

        assertThat(reply.source()).isEqualTo(source);
        assertThat(reply.answers()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "a.apps.example.org., 10.0.0.2",
        "own.apps.example.org., 10.0.0.3",
        "b.a.apps.example.org., ''",
        "apps.example.org., ''",
    })
    void hostsWildcardMatchesOneLabel(String name, String address) {
        Reply reply =
                PluginUnderTest.of(
                                "hosts /nowhere {\n10.0.0.2 *.apps.example.org\n"
                                        + "10.0.0.3 own.apps.example.org\n}")
                        .query(
                                Query.of(DomainName.parse(name), RecordType.A),
                                request -> Reply.drop("next"));

        assertThat(
                        reply.answers().stream()
                                .map(record -> IpLiteral.format(record.dataCopy()))
                                .reduce("", String::concat))
                .isEqualTo(address);
    }

    @Test
    void aclCountsBlockedAndAllowedRequests() {
        PluginUnderTest acl = PluginUnderTest.of("acl example.org {\nblock net 10.0.0.0/8\n}");
        for (String client : List.of("10.1.1.1", "10.2.2.2", "192.0.2.1")) {
            acl.query(
                    DnsTestRequests.from(
                            InetAddress.ofLiteral(client),
                            QUERY,
                            Request.InternalResolver.REFUSE_ALL),
                    request -> Reply.drop("next"));
        }

        assertThat(acl.registry().scrape())
                .contains(
                        "coredns_acl_blocked_requests_total{server=\"dns://:53\",view=\"\","
                                + "zone=\"example.org.\"} 2")
                .contains("coredns_acl_allowed_requests_total{server=\"dns://:53\",view=\"\"} 1");
    }
}
