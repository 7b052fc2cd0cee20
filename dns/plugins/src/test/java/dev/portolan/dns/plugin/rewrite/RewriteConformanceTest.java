package dev.portolan.dns.plugin.rewrite;

import static dev.portolan.dns.plugin.rewrite.EdnsRewriteFixture.actualOptions;
import static dev.portolan.dns.plugin.rewrite.EdnsRewriteFixture.expectedOptions;
import static dev.portolan.dns.plugin.rewrite.RewriteCase.quoteAndJoin;
import static dev.portolan.dns.plugin.rewrite.RewriteCase.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Runs the table-driven tests of CoreDNS's rewrite plugin. Some rows contain only input and output;
 * their rules are reconstructed here from the names they use.
 */
class RewriteConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    private static final String QUESTION_RULES =
            """
            rewrite name from.nl to.nl
            rewrite name exact from.exact.nl to.nl
            rewrite name prefix prefix to
            rewrite name suffix .suffix .nl
            rewrite name substring from.substring to
            rewrite name regex "(f.*m)\\.regex\\.(nl)" to.{2}
            rewrite name regex "(core)\\.(dns)\\.(rocks)\\.(nl)" {2}.{1}.{3}.{4}
            rewrite continue name regex "consul\\.(rocks)" core.dns.{1}
            rewrite name core.dns.rocks to.nl
            rewrite continue class HS CH
            rewrite class CH IN
            rewrite type ANY HINFO
            """;
    private static final String TTL_RULES =
            """
            rewrite ttl srv1.coredns.rocks 1
            rewrite ttl exact srv15.coredns.rocks 15
            rewrite ttl prefix srv30 30
            rewrite ttl suffix 45.coredns.rocks 45
            rewrite ttl substring rv50 50
            rewrite ttl regex "(srv10)\\.(coredns)\\.(rocks)" 10
            rewrite ttl regex "(srv20)\\.(coredns)\\.(rocks)" 20
            rewrite ttl range.example.com. 30-300
            rewrite ttl ceil.example.com. -11
            rewrite ttl floor.example.com. 5-
            """;
    private static final String CNAME_RULES =
            """
            rewrite continue cname exact def.example.com xyz.example.com
            rewrite continue cname prefix chat.openai.com bard.google.com
            rewrite continue cname suffix prod. staging.
            """;

    private static final String SWAP_LABELS_RULE =
            """
            rewrite {
                name regex "(core)\\.(dns)\\.(rocks)" {2}.{1}.{3}
                answer name "(dns)\\.(core)\\.(rocks)" {2}.{1}.{3}
            }
            """;
    private static final String ANSWER_VALUE_RULE =
            """
            rewrite {
                name regex "(.*)\\.domain\\.uk" {1}.cluster.local
                answer name "(.*)\\.cluster\\.local" {1}.domain.uk
                answer value "(.*)\\.cluster\\.local" {1}.domain.uk
            }
            """;

    static Stream<RewriteCase> cases() {
        return ConformanceCases.select("dns", node -> node.path("kind").asText().equals("rewrite"))
                .stream()
                .map(RewriteCase::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void rewritesLikeCoreDns(RewriteCase testCase) throws IOException {
        switch (testCase.table()) {
            case "TestCNameTargetRewrite", "TestTtlRewrite" ->
                    assertThat(CorefilePlugins.of("rewrite", "rewrite " + testCase.args()))
                            .isInstanceOf(RewritePlugin.class);
            case "TestRewriteNamePrefixSuffixNoAutoAnswer",
                    "TestRewriteNamePrefixSuffixAutoAnswer",
                    "TestRewriteNameExactAnswer" ->
                    checkOwnerName(testCase);
            case "TestRemapStringRewriter" -> {
                var mapping =
                        new AnswerNameMapping.Subtree(
                                DomainName.parse("example.com."), DomainName.parse("example.org."));
                assertThat(mapping.apply(testCase.name("src")))
                        .isEqualTo(testCase.name("expected"));
            }
            case "TestRewriteDefaultRevertPolicy", "TestRewrite" -> checkQuestion(testCase);
            case "tests" -> checkResponse(testCase, SWAP_LABELS_RULE);
            case "valueTests" -> checkResponse(testCase, ANSWER_VALUE_RULE);
            case "doTTLTests" -> checkTtl(testCase);
            case "doTestCNameTargetTests" -> checkCname(testCase);
            case "edns0NoOPTRevertTests" ->
                    assertThat(actualOptions(testCase, List.of("rewrite " + testCase.args())))
                            .isEmpty();
            case "TestEdns0MultiRule" -> {
                List<String> rules = new ArrayList<>();
                for (JsonNode rule : testCase.field("rules")) {
                    rules.add(
                            "rewrite " + quoteAndJoin(rule).replaceFirst("\"stop\"", "stop edns0"));
                }
                assertThat(actualOptions(testCase, rules)).isEqualTo(expectedOptions(testCase));
            }
            default -> {
                assertThat(testCase.table()).startsWith("TestRewriteEDNS0");
                assertThat(actualOptions(testCase, List.of("rewrite edns0 " + testCase.args())))
                        .isEqualTo(expectedOptions(testCase));
            }
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("rewrite", PASSED.get(), 0);
    }

    /** Checks the owner name in the response to a rewritten query. */
    private static void checkOwnerName(RewriteCase testCase) {
        Plugin plugin =
                CorefilePlugins.of(
                        "rewrite",
                        "rewrite %s name %s".formatted(testCase.text("next"), testCase.args()));
        var forwarded = new AtomicReference<DomainName>();
        Reply reply =
                plugin.serve(
                        request(Query.of(testCase.name("question"), RecordType.A)),
                        request -> {
                            forwarded.set(request.query().name());
                            return answer(ResourceRecord.txt(forwarded.get(), 1, "here"));
                        });
        assertThat(reply.answers().getFirst().owner()).isEqualTo(testCase.name("expected"));
        if (testCase.has("rewrite")) {
            assertThat(forwarded.get()).isEqualTo(testCase.name("rewrite"));
        }
    }

    private static void checkQuestion(RewriteCase testCase) {
        Query query =
                Query.of(testCase.name("from"), testCase.type("fromT"))
                        .withClass(testCase.recordClass("fromC"));
        var forwarded = new AtomicReference<Query>();
        CorefilePlugins.of("rewrite", QUESTION_RULES)
                .serve(
                        request(query),
                        request -> {
                            forwarded.set(request.query());
                            return answer();
                        });
        assertThat(forwarded.get())
                .isEqualTo(
                        Query.of(testCase.name("to"), testCase.type("toT"))
                                .withClass(testCase.recordClass("toC")));
    }

    /**
     * Checks the restored names in the response or, for a {@code noRevert} row, the name that the
     * next plugin receives.
     */
    private static void checkResponse(RewriteCase testCase, String rule) throws IOException {
        List<ResourceRecord> answers = testCase.records("answer");
        List<ResourceRecord> extra = testCase.records("extra");
        var forwarded = new AtomicReference<DomainName>();
        Reply reply =
                CorefilePlugins.of("rewrite", rule)
                        .serve(
                                request(Query.of(testCase.name("from"), testCase.type("fromType"))),
                                request -> {
                                    forwarded.set(request.query().name());
                                    return Reply.answer("", answers, extra);
                                });
        if (testCase.field("noRevert").asBoolean()) {
            assertThat(forwarded.get()).isEqualTo(testCase.name("to"));
            return;
        }
        assertThat(reply.answers())
                .hasSameSizeAs(answers)
                .allSatisfy(record -> assertThat(record.owner()).isEqualTo(testCase.name("to")));
        if (testCase.has("expectValue")) {
            assertThat(reply.answers().getFirst().target()).contains(testCase.name("expectValue"));
            assertThat(reply.additional().getFirst().owner())
                    .isEqualTo(testCase.name("expectAddlName"));
        }
    }

    private static void checkTtl(RewriteCase testCase) throws IOException {
        List<ResourceRecord> answers = testCase.records("answer");
        Reply reply =
                CorefilePlugins.of("rewrite", TTL_RULES)
                        .serve(
                                request(Query.of(testCase.name("from"), testCase.type("fromType"))),
                                request -> Reply.answer("", answers, List.of()));
        assertThat(reply.answers())
                .hasSameSizeAs(answers)
                .allSatisfy(record ->
                        assertThat(record.ttl()).isEqualTo(testCase.field("ttl").asLong()));
    }

    private static void checkCname(RewriteCase testCase) throws IOException {
        List<ResourceRecord> original = testCase.records("answer");
        List<ResourceRecord> expected = testCase.records("expectedAnswer");
        Request.InternalResolver resolver =
                (query, connectionInfo, depth) ->
                        answer(
                                expected.stream()
                                        .dropWhile(record -> !record.owner().equals(query.name()))
                                        .toArray(ResourceRecord[]::new));
        Request request =
                request(
                        Query.of(testCase.name("from"), testCase.type("fromType")),
                        RewriteCase.IPV4_CLIENT,
                        resolver);
        Reply reply =
                CorefilePlugins.of("rewrite", CNAME_RULES)
                        .serve(request, forwarded -> Reply.answer("", original, List.of()));
        assertThat(reply.answers())
                .extracting(ResourceRecord::toString)
                .isEqualTo(expected.stream().map(ResourceRecord::toString).toList());
        assertThat(reply.truncated()).isEqualTo(testCase.field("expectedTruncated").asBoolean());
    }

    private static Reply answer(ResourceRecord... records) {
        return Reply.answer("", Arrays.asList(records), List.of());
    }
}
