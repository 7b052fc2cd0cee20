package dev.portolan.dns.plugin.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Checks that the parser accepts and rejects the same rewrite rules as CoreDNS. */
class RewriteSyntaxConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "corefile", node -> node.path("kind").asText().equals("rewrite-rule-args"))
                .stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void acceptsSameRulesAsCoreDns(Case testCase) {
        Corefile corefile = Corefile.parse(".:0 {\n" + testCase + "\n}");

        List<CorefileProblem> problems = DnsServer.check(corefile, DnsOptions.DEFAULT);

        assertThat(!problems.isEmpty())
                .as("%s", problems)
                .isEqualTo(testCase.json().path("should_err").asBoolean());
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("rewrite-rules", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        /** Returns the mode and field, which CoreDNS's tables for a single rule type omit. */
        private String rulePrefix() {
            String source = json.path("source").asText();
            String mode = json.path("expected").path("next").asText();
            if (source.contains("TestNewNameRule")) {
                return mode + " name ";
            }
            if (source.contains("TestNewTTLRule")) {
                return mode + " ttl ";
            }
            return source.contains("TestNewRCodeRule") ? mode + " rcode " : "";
        }

        @Override
        public String toString() {
            return "rewrite " + rulePrefix() + RewriteCase.quoteAndJoin(json.path("args"));
        }
    }
}
