package dev.portolan.dns.plugin.template;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.List;

class TemplatePluginTest {
    private static final Plugin PLUGIN =
            CorefilePlugins.of(
                    "template",
                    """
                    template IN A ip.example {
                        match ^(?P<ip>[0-9]+(-[0-9]+){3})[.]ip[.]example[.]$
                        var ip replace(group('ip'), '-', '.')
                        expr "any(['10.0.0.0/8', '192.168.0.0/16'], incidr(ip, #))"
                        answer "{{ .Name }} 60 IN A {{ .Var.ip }}"
                        fallthrough
                    }
                    template IN A alias.example {
                        answer "{{ .Name }} CNAME target.example."
                    }
                    template IN ANY gone.example {
                        rcode NXDOMAIN
                        authority "{{ .Zone }} 60 {{ .Class }} SOA ns.{{ .Zone }} mail.{{ .Zone }} (1 60 60 60 60)"
                        ederror 15 "not here"
                    }
                    template IN A broken.example {
                        answer "{{ .Name }} IN A nonsense"
                    }
                    """);

    private static Reply resolve(String name) {
        Request.InternalResolver resolver =
                (query, connectionInfo, depth) ->
                        Reply.answer(
                                "",
                                List.of(
                                        ResourceRecord.address(
                                                query.name(), 5, new byte[] {10, 0, 0, 9})),
                                List.of());
        return PLUGIN.serve(
                DnsTestRequests.from(
                        InetAddress.getLoopbackAddress(),
                        Query.of(DomainName.parse(name), RecordType.A),
                        resolver),
                request -> Reply.failure(ResponseCode.REFUSED, "next", ""));
    }

    @Test
    void buildsAnswerFromQueryName() {
        Reply reply = resolve("10-1-2-3.IP.example.");

        assertThat(reply.authoritative()).isTrue();
        assertThat(reply.answers())
                .singleElement()
                .satisfies(record -> {
                    assertThat(record.owner()).hasToString("10-1-2-3.IP.example.");
                    assertThat(record.dataCopy()).containsExactly(10, 1, 2, 3);
                });
    }

    @Test
    void unmatchedQueryFallsThrough() {
        assertThat(resolve("8-8-8-8.ip.example.").source()).isEqualTo("next");
        assertThat(resolve("www.ip.example.").source()).isEqualTo("next");
        assertThat(resolve("elsewhere.").source()).isEqualTo("next");
    }

    @Test
    void followsCname() {
        assertThat(resolve("alias.example.").answers())
                .extracting(ResourceRecord::type)
                .containsExactly(RecordType.CNAME, RecordType.A);
        assertThat(PLUGIN.mayBlock()).isTrue();
    }

    @Test
    void returnsConfiguredRcodeAuthorityAndExtendedError() {
        Reply reply = resolve("a.gone.example.");

        assertThat(reply.code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(reply.authority())
                .singleElement()
                .satisfies(record -> assertThat(record.owner()).hasToString("gone.example."));
        assertThat(reply.options()).hasSize(1);
    }

    @Test
    void invalidRecordYieldsServfail() {
        Reply reply = resolve("broken.example.");

        assertThat(reply.code()).isEqualTo(ResponseCode.SERVFAIL);
        assertThat(reply.error()).contains("nonsense");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    answer "{{ .Name"           | could not compile template: unclosed action
                    match (                     | "(" is not a regular expression
                    expr name( == 1             | unexpected '=='
                    var name 1                  | "name" is already defined
                    var len 1                   | "len" is already defined
                    var true 1                  | "true" is already defined
                    rcode NONSENSE              | invalid response code NONSENSE
                    nonsense                    | unknown property 'nonsense'
                    """)
    void reportsInvalidOptionWithLineNumber(String property, String message) {
        List<CorefileProblem> problems =
                DnsServer.check(
                        Corefile.parse(".:0 {\ntemplate IN A {\n" + property + "\n}\n}"),
                        DnsOptions.DEFAULT);

        assertThat(problems)
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.line()).isEqualTo(3);
                    assertThat(problem.message()).startsWith("plugin/template: " + message);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"expr", "var bad"})
    void failingExpressionDoesNotFallThrough(String property) {
        Plugin plugin =
                CorefilePlugins.of(
                        "template",
                        "template IN A . {\n%s incidr(name(), '10.0.0.0/8')\nfallthrough\n}"
                                .formatted(property));
        Reply reply =
                plugin.serve(
                        DnsTestRequests.of(Query.of(DomainName.parse("a.example."), RecordType.A)),
                        _ -> Reply.failure(ResponseCode.REFUSED, "next", ""));
        assertThat(reply.code()).isEqualTo(ResponseCode.SERVFAIL);
    }
}
