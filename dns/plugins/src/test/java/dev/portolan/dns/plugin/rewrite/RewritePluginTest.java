package dev.portolan.dns.plugin.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/**
 * Tests how rewrite rules change responses, and how invalid rules are reported. Only {@code exact}
 * rules and {@code answer auto} restore the original name. {@code answer name} rewrites owner
 * names, and {@code answer value} rewrites targets.
 */
class RewritePluginTest {
    /** Sends a query through the rules to a stub that answers with {@code NAME CNAME host.NAME}. */
    private static Reply resolve(String rules, String name) {
        return CorefilePlugins.of("rewrite", rules)
                .serve(
                        DnsTestRequests.of(Query.of(DomainName.parse(name), RecordType.A)),
                        request -> {
                            DomainName queryName = request.query().name();
                            DomainName target = DomainName.below(queryName, "host");
                            return Reply.answer(
                                    "next",
                                    List.of(
                                            ResourceRecord.name(
                                                    queryName, RecordType.CNAME, 60, target)),
                                    List.of());
                        });
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    exact a.org b.net                           | a.org     | a.org. 60 CNAME host.a.org.
                    exact a.org b.net                           | A.oRg     | A.oRg. 60 CNAME host.A.oRg.
                    exact a.org b.net                           | x.a.org   | x.a.org. 60 CNAME host.x.a.org.
                    suffix .org .net                            | a.org     | a.net. 60 CNAME host.a.net.
                    suffix .org .net answer auto                | a.org     | a.org. 60 CNAME host.a.org.
                    prefix a. b. answer auto                    | a.org     | a.org. 60 CNAME host.a.org.
                    substring org com                           | a.org     | a.com. 60 CNAME host.a.com.
                    regex (.*)[.]org {1}.net answer name (.*)[.]net {1}.org | a.org | a.org. 60 CNAME host.a.net.
                    regex (.*)[.]org {1}.net answer value (.*)[.]net {1}.org | a.org | a.net. 60 CNAME host.a.org.
                    """)
    void restoresAnswerNamesAsConfigured(String rule, String queryName, String expected) {
        Reply reply = resolve("rewrite name " + rule, queryName);

        assertThat(reply.answers())
                .singleElement()
                .satisfies(record ->
                        assertThat(
                                        "%s %d CNAME %s"
                                                .formatted(
                                                        record.owner(),
                                                        record.ttl(),
                                                        record.target().orElseThrow()))
                                .isEqualTo(expected));
    }

    @Test
    void undoesRewritesInReverseOrder() {
        String rules =
                """
                rewrite continue name suffix .one .two answer auto
                rewrite name suffix .two .three answer auto
                rewrite name suffix .three .four
                """;

        assertThat(resolve(rules, "a.one").answers().getFirst().owner())
                .isEqualTo(DomainName.parse("a.one."));
    }

    @Test
    void rewritesRcodeOfEmptyResponse() {
        Reply reply =
                CorefilePlugins.of("rewrite", "rewrite rcode suffix example.org SERVFAIL NXDOMAIN")
                        .serve(
                                DnsTestRequests.of(
                                        Query.of(DomainName.parse("a.example.org."), RecordType.A)),
                                request -> Reply.failure(ResponseCode.SERVFAIL, "next", ""));

        assertThat(reply.code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void invalidRewrittenNameYieldsServfail() {
        Reply reply = resolve("rewrite name prefix a. " + "b".repeat(64) + ".", "a.org");

        assertThat(reply.code()).isEqualTo(ResponseCode.SERVFAIL);
        assertThat(reply.error()).startsWith("invalid name after rewrite");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rewrite name a.org                  | name rules do not take 1 arguments
                    rewrite name regex ( b              | "(" is not a regular expression
                    rewrite name regex a {1}            | "{1}" has more placeholders than
                    rewrite ttl a.org 30-10             | invalid TTL '30-10'
                    rewrite edns0 local set 70000 a     | "70000" is not an EDNS option code
                    rewrite type A NONSENSE             | "NONSENSE" is not a record type
                    rewrite flag a b                    | invalid rule type "flag"
                    """)
    void reportsInvalidRuleWithLineNumber(String rule, String message) {
        List<CorefileProblem> problems =
                DnsServer.check(Corefile.parse(".:0 {\n" + rule + "\n}"), DnsOptions.DEFAULT);

        assertThat(problems)
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.line()).isEqualTo(2);
                    assertThat(problem.message()).startsWith("plugin/rewrite: " + message);
                });
    }
}
