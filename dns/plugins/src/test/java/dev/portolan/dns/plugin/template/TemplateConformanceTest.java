package dev.portolan.dns.plugin.template;

import static dev.portolan.dns.fixture.CorefilePlugins.quoted;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs the table-driven tests of CoreDNS's template plugin. For a row without a Corefile, one is
 * generated from the row's fields.
 */
class TemplateConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    /** The rcode with which CoreDNS's tests mark a response from the next plugin. */
    private static final int FALLTHROUGH_RCODE = 3841;

    static Stream<Case> cases() {
        return ConformanceCases.select("dns", node -> node.path("kind").asText().equals("template"))
                .stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersLikeCoreDns(Case testCase) throws IOException {
        JsonNode json = testCase.json();
        JsonNode fields = json.path("fields");
        int type = RecordType.parse(json.path("qtype").asText("A")).orElseThrow();
        Request request =
                DnsTestRequests.from(
                        InetAddress.ofLiteral("10.240.0.1"),
                        Query.of(DomainName.parse(json.path("qname").asText()), type),
                        Request.InternalResolver.REFUSE_ALL);

        Reply reply =
                CorefilePlugins.of("template", testCase.corefile())
                        .serve(request, forwarded -> Reply.failure(FALLTHROUGH_RCODE, "next", ""));

        assertThat(reply.code()).as("%s", reply.error()).isEqualTo(testCase.expectedRcode());
        if (fields.has("expectedAnswer")) {
            List<String> expected = new ArrayList<>();
            for (JsonNode line : fields.path("expectedAnswer")) {
                expected.add(ResourceRecord.of(ExpectedAnswer.parse(line.asText())).toString());
            }
            assertThat(reply.answers())
                    .extracting(ResourceRecord::toString)
                    .containsExactlyElementsOf(expected);
        } else if (reply.code() != FALLTHROUGH_RCODE && reply.code() != ResponseCode.SERVFAIL) {
            JsonNode template = fields.path("tmpl");
            assertThat(reply.answers()).hasSize(template.path("answer").size());
            assertThat(reply.authority()).hasSize(template.path("authority").size());
            assertThat(reply.additional()).hasSize(template.path("additional").size());
            assertThat(reply.options())
                    .extracting(EdnsOption::code)
                    .isEqualTo(
                            template.has("ederror")
                                    ? List.of(EdnsOption.EXTENDED_ERROR)
                                    : List.of());
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("template", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        int expectedRcode() {
            JsonNode code = json.path("fields").path("expectedCode");
            return switch (code.asText()) {
                case "" -> ResponseCode.NOERROR;
                case "dns.RcodeServerFailure" -> ResponseCode.SERVFAIL;
                case "dns.RcodeNameError" -> ResponseCode.NXDOMAIN;
                default -> code.asInt();
            };
        }

        String corefile() {
            JsonNode template = json.path("fields").path("tmpl");
            if (template.isMissingNode()) {
                return json.path("fields").path("config").asText();
            }
            var lines = new StringBuilder("template ANY ANY . {\n");
            appendOptions(template.path("regex"), "match", 0, lines);
            appendOptions(template.path("answer"), "answer", 1, lines);
            appendOptions(template.path("authority"), "authority", 1, lines);
            appendOptions(template.path("additional"), "additional", 1, lines);
            switch (template.path("rcode").asText()) {
                case "dns.RcodeServerFailure" -> lines.append("rcode SERVFAIL\n");
                case "dns.RcodeNameError" -> lines.append("rcode NXDOMAIN\n");
                default -> {}
            }
            JsonNode error = template.path("ederror");
            if (!error.isMissingNode()) {
                lines.append(
                        "ederror %d %s\n"
                                .formatted(
                                        error.path("code").asInt(),
                                        quoted(error.path("reason").asText())));
            }
            return lines.append("fallthrough\n}").toString();
        }

        /**
         * Appends a Corefile line for the text of each Go call {@code MustCompile(text)} or {@code
         * newTemplate(name, text)}.
         */
        private static void appendOptions(
                JsonNode calls, String property, int argumentIndex, StringBuilder lines) {
            for (JsonNode call : calls) {
                JsonNode innerCall = argumentIndex == 0 ? call : call.path("args").path(0);
                lines.append(property)
                        .append(' ')
                        .append(quoted(innerCall.path("args").path(argumentIndex).asText()))
                        .append('\n');
            }
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("name").asText();
        }
    }
}
