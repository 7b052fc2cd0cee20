package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.OnePlugin;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Flags;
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

/**
 * Tests the small plugins, each in isolation.
 */
class SmallPluginsTest {
    private static final DomainName NAME = DomainName.parse("www.example.org.");
    private static final Query QUERY = Query.of(NAME, RecordType.A);
    private static final ResourceRecord ADDRESS =
            ResourceRecord.address(NAME, 60, new byte[] {10, 0, 0, 1});
    private static final ResourceRecord SERVER =
            ResourceRecord.name(NAME, RecordType.NS, 60, DomainName.parse("ns.example.org."));
    private static final ResourceRecord SOA = ResourceRecord.soa(NAME, 60, NAME, NAME, 1, 60);

    /**
 * Each row has a rule, the query's RD bit, and the expected response flags.
 */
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
    void headerChangesFlags(String rule, boolean desired, String flags) throws IOException {
        Query query = QUERY.with(Flags.RECURSION_DESIRED, desired);
        var seen = new AtomicReference<>(query);
        Reply reply =
                OnePlugin.of("header {\n" + rule + "\n}")
                        .ask(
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
                .isEqualTo(rule.startsWith("query") ? rule.contains("set") : desired);
    }

    @Test
    void minimalLeavesOutWhatWasNotAskedForAndKeepsNegativeAnswersWhole() {
        Reply full =
                Reply.answer("next", List.of(ADDRESS), List.of())
                        .withSections(List.of(ADDRESS), List.of(SERVER), List.of(ADDRESS));
        Reply shortened = OnePlugin.of("minimal").ask(QUERY, request -> full);
        assertThat(shortened.all()).containsExactly(ADDRESS);

        Reply negative = Reply.negative("next", ResponseCode.NXDOMAIN, SOA);
        assertThat(OnePlugin.of("minimal").ask(QUERY, request -> negative)).isSameAs(negative);
        Reply delegation =
                Reply.bare(0, 0, "next", "").withSections(List.of(), List.of(SERVER), List.of());
        assertThat(OnePlugin.of("minimal").ask(QUERY, request -> delegation)).isSameAs(delegation);
    }

    @Test
    void anyIsAnsweredWithHinfo() {
        Reply reply =
                OnePlugin.of("any")
                        .ask(Query.of(NAME, RecordType.ANY), request -> Reply.silence("next"));

        assertThat(reply.answers())
                .extracting(ResourceRecord::toString)
                .containsExactly(
                        "www.example.org.\t8482\tIN\tHINFO\t\"ANY obsoleted\" \"See RFC 8482\"");
        assertThat(reply.authoritative()).isFalse();
    }

    @Test
    void whoamiTellsTheAddressAloneWhereTheNameHasNoRoomForMore() {
        Query longest = Query.of(DomainName.parse("x.".repeat(127)), RecordType.A);

        assertThat(whoami(longest)).containsExactly(RecordType.A);
        assertThat(whoami(QUERY)).containsExactly(RecordType.A, RecordType.SRV);
    }

    /**
 * Returns the record types in whoami's response.
 */
    private static List<Integer> whoami(Query query) {
        return OnePlugin.of("whoami").ask(query, request -> Reply.silence("next")).all().stream()
                .map(ResourceRecord::type)
                .toList();
    }

    @Test
    void nsidIsForThoseWhoAskForIt() {
        OnePlugin nsid = OnePlugin.of("nsid fra 2");
        Reply answer = Reply.answer("next", List.of(ADDRESS), List.of());
        assertThat(nsid.ask(QUERY, request -> answer).options()).isEmpty();

        var wanted = new EdnsOption(EdnsOption.NSID, new byte[0]);
        Query asking = QUERY.with(Optional.of(new Query.Edns(1232, 0, false, List.of(wanted))));
        assertThat(nsid.ask(asking, request -> answer).options())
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
    void localAnswersForSearchListsUnlessToldNotTo(String option, String address) {
        Reply reply =
                OnePlugin.of("local {\n" + option + "\n}")
                        .ask(
                                Query.of(DomainName.parse("LocalHost.example.org."), RecordType.A),
                                request -> Reply.answer("next", List.of(ADDRESS), List.of()));

        assertThat(IpLiteral.text(reply.answers().getFirst().dataCopy())).isEqualTo(address);
    }

    @Test
    void debugTellsMoreAsLongAsItIsInForce() throws Exception {
        Logger log = LoggerFactory.getLogger("dev.portolan.dns.plugin");
        boolean before = log.isDebugEnabled();
        try (AutoCloseable ignored = OnePlugin.of("debug").parts().tasks().getFirst().get()) {
            assertThat(log.isDebugEnabled()).isTrue();
        }
        assertThat(log.isDebugEnabled()).isEqualTo(before);
    }

    @Test
    void erraticDropsAndCutsByTurns() {
        OnePlugin erratic = OnePlugin.of("erratic {\ndrop 3\ntruncate 2\n}");
        List<String> fates =
                IntStream.range(0, 6)
                        .mapToObj(i -> erratic.ask(QUERY, request -> Reply.silence("next")))
                        .map(reply ->
                                reply.delivery() == Reply.Delivery.NOBODY
                                        ? "dropped"
                                        : reply.truncated() ? "truncated" : "whole")
                        .toList();

        assertThat(fates).containsExactly("dropped", "whole", "truncated", "dropped", "truncated", "whole");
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
                OnePlugin.of("loadbalance {\nprefer 10.2.0.0/16 10.1.0.0/16\n}")
                        .ask(QUERY, request -> Reply.answer("next", addresses, List.of()));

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
    void hostsKeepsOtherTypesOfItsNamesUnlessToldOtherwise(
            String options, String type, String source) {
        Reply reply =
                OnePlugin.of("hosts /nowhere {\n10.0.0.1 www.example.org\n" + options + "\n}")
                        .ask(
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
    void aStarInHostsStandsForOneLabel(String name, String address) {
        Reply reply =
                OnePlugin.of(
                                "hosts /nowhere {\n10.0.0.2 *.apps.example.org\n"
                                        + "10.0.0.3 own.apps.example.org\n}")
                        .ask(
                                Query.of(DomainName.parse(name), RecordType.A),
                                request -> Reply.silence("next"));

        assertThat(
                        reply.answers().stream()
                                .map(record -> IpLiteral.text(record.dataCopy()))
                                .reduce("", String::concat))
                .isEqualTo(address);
    }

    @Test
    void aclCountsByWhatItDid() {
        OnePlugin acl = OnePlugin.of("acl example.org {\nblock net 10.0.0.0/8\n}");
        for (String client : List.of("10.1.1.1", "10.2.2.2", "192.0.2.1")) {
            acl.ask(
                    Requests.from(InetAddress.ofLiteral(client), QUERY, Request.Whole.NOTHING),
                    request -> Reply.silence("next"));
        }

        assertThat(acl.registry().scrape())
                .contains(
                        "coredns_acl_blocked_requests_total{server=\"dns://:53\",view=\"\","
                                + "zone=\"example.org.\"} 2")
                .contains("coredns_acl_allowed_requests_total{server=\"dns://:53\",view=\"\"} 1");
    }
}
