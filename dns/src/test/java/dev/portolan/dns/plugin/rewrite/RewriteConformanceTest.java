package dev.portolan.dns.plugin.rewrite;

import static dev.portolan.dns.plugin.rewrite.RewriteCase.request;
import static dev.portolan.dns.plugin.rewrite.RewriteCase.words;
import static dev.portolan.dns.plugin.rewrite.RewrittenOptions.expected;
import static dev.portolan.dns.plugin.rewrite.RewrittenOptions.returned;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.fixture.Plugins;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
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
 * Runs the table-driven tests of CoreDNS's rewrite plugin. Some rows contain only input and output; their rules are reconstructed here from the names they use.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class RewriteConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    private static final String QUESTIONS =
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
    private static final String TTLS =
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
    private static final String ALIASES =
            """
            rewrite continue cname exact def.example.com xyz.example.com
            rewrite continue cname prefix chat.openai.com bard.google.com
            rewrite continue cname suffix prod. staging.
            """;

    private static final String SWAP =
            """
            rewrite {
                name regex "(core)\\.(dns)\\.(rocks)" {2}.{1}.{3}
                answer name "(dns)\\.(core)\\.(rocks)" {2}.{1}.{3}
            }
            """;
    private static final String VALUES =
            """
            rewrite {
                name regex "(.*)\\.domain\\.uk" {1}.cluster.local
                answer name "(.*)\\.cluster\\.local" {1}.domain.uk
                answer value "(.*)\\.cluster\\.local" {1}.domain.uk
            }
            """;

    static Stream<RewriteCase> cases() {
        return Cases.select("dns-cases.json", node -> node.path("kind").asText().equals("rewrite"))
                .stream()
                .map(RewriteCase::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void rewritesAsCoreDnsDoes(RewriteCase given) throws IOException {
        switch (given.table()) {
            case "TestCNameTargetRewrite", "TestTtlRewrite" ->
                    assertThat(Plugins.of("rewrite", "rewrite " + given.args()))
                            .isInstanceOf(RewritePlugin.class);
            case "TestRewriteNamePrefixSuffixNoAutoAnswer",
                    "TestRewriteNamePrefixSuffixAutoAnswer",
                    "TestRewriteNameExactAnswer" ->
                    owners(given);
            case "TestRemapStringRewriter" -> {
                var renaming =
                        new Renaming.Moved(
                                DomainName.parse("example.com."), DomainName.parse("example.org."));
                assertThat(renaming.apply(given.name("src"))).isEqualTo(given.name("expected"));
            }
            case "TestRewriteDefaultRevertPolicy", "TestRewrite" -> question(given);
            case "tests" -> reply(given, SWAP);
            case "valueTests" -> reply(given, VALUES);
            case "doTTLTests" -> ttl(given);
            case "doTestCNameTargetTests" -> alias(given);
            case "edns0NoOPTRevertTests" ->
                    assertThat(returned(given, List.of("rewrite " + given.args()))).isEmpty();
            case "TestEdns0MultiRule" -> {
                List<String> rules = new ArrayList<>();
                for (JsonNode rule : given.field("rules")) {
                    rules.add("rewrite " + words(rule).replaceFirst("\"stop\"", "stop edns0"));
                }
                assertThat(returned(given, rules)).isEqualTo(expected(given));
            }
            default -> {
                assertThat(given.table()).startsWith("TestRewriteEDNS0");
                assertThat(returned(given, List.of("rewrite edns0 " + given.args())))
                        .isEqualTo(expected(given));
            }
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("rewrite", PASSED.get(), 0);
    }

    /**
 * Checks the owner name in the response to a rewritten query.
 */
    private static void owners(RewriteCase given) {
        Plugin plugin =
                Plugins.of(
                        "rewrite",
                        "rewrite %s name %s".formatted(given.text("next"), given.args()));
        var asked = new AtomicReference<DomainName>();
        Reply reply =
                plugin.serve(
                        request(Query.of(given.name("question"), RecordType.A)),
                        request -> {
                            asked.set(request.query().name());
                            return answer(ResourceRecord.txt(asked.get(), 1, "here"));
                        });
        assertThat(reply.answers().getFirst().owner()).isEqualTo(given.name("expected"));
        if (given.has("rewrite")) {
            assertThat(asked.get()).isEqualTo(given.name("rewrite"));
        }
    }

    private static void question(RewriteCase given) {
        Query query =
                Query.of(given.name("from"), given.type("fromT"))
                        .inClass(given.recordClass("fromC"));
        var asked = new AtomicReference<Query>();
        Plugins.of("rewrite", QUESTIONS)
                .serve(
                        request(query),
                        request -> {
                            asked.set(request.query());
                            return answer();
                        });
        assertThat(asked.get())
                .isEqualTo(
                        Query.of(given.name("to"), given.type("toT"))
                                .inClass(given.recordClass("toC")));
    }

    /**
 * Checks the restored names in the response or, for a {@code noRevert} row, the name that the next plugin receives.
 */
    private static void reply(RewriteCase given, String rule) throws IOException {
        List<ResourceRecord> answers = given.records("answer");
        List<ResourceRecord> extra = given.records("extra");
        var asked = new AtomicReference<DomainName>();
        Reply reply =
                Plugins.of("rewrite", rule)
                        .serve(
                                request(Query.of(given.name("from"), given.type("fromType"))),
                                request -> {
                                    asked.set(request.query().name());
                                    return Reply.answer("", answers, extra);
                                });
        if (given.field("noRevert").asBoolean()) {
            assertThat(asked.get()).isEqualTo(given.name("to"));
            return;
        }
        assertThat(reply.answers())
                .hasSameSizeAs(answers)
                .allSatisfy(record -> assertThat(record.owner()).isEqualTo(given.name("to")));
        if (given.has("expectValue")) {
            assertThat(reply.answers().getFirst().target()).contains(given.name("expectValue"));
            assertThat(reply.additional().getFirst().owner())
                    .isEqualTo(given.name("expectAddlName"));
        }
    }

    private static void ttl(RewriteCase given) throws IOException {
        List<ResourceRecord> answers = given.records("answer");
        Reply reply =
                Plugins.of("rewrite", TTLS)
                        .serve(
                                request(Query.of(given.name("from"), given.type("fromType"))),
                                request -> Reply.answer("", answers, List.of()));
        assertThat(reply.answers())
                .hasSameSizeAs(answers)
                .allSatisfy(
                        record -> assertThat(record.ttl()).isEqualTo(given.field("ttl").asLong()));
    }

    private static void alias(RewriteCase given) throws IOException {
        List<ResourceRecord> before = given.records("answer");
        List<ResourceRecord> after = given.records("expectedAnswer");
        Request.Whole whole =
                (query, arrival, depth) ->
                        answer(
                                after.stream()
                                        .dropWhile(record -> !record.owner().equals(query.name()))
                                        .toArray(ResourceRecord[]::new));
        Request request =
                request(
                        Query.of(given.name("from"), given.type("fromType")),
                        RewriteCase.IPV4_CLIENT,
                        whole);
        Reply reply =
                Plugins.of("rewrite", ALIASES)
                        .serve(request, asked -> Reply.answer("", before, List.of()));
        assertThat(reply.answers())
                .extracting(ResourceRecord::toString)
                .isEqualTo(after.stream().map(ResourceRecord::toString).toList());
        assertThat(reply.truncated()).isEqualTo(given.field("expectedTruncated").asBoolean());
    }

    private static Reply answer(ResourceRecord... records) {
        return Reply.answer("", Arrays.asList(records), List.of());
    }
}
