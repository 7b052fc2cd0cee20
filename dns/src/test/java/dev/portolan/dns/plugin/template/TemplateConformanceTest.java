package dev.portolan.dns.plugin.template;

import static dev.portolan.dns.fixture.Plugins.quoted;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.Plugins;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs the table-driven tests of CoreDNS's template plugin. For a row without a Corefile, one is generated from the row's fields.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class TemplateConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    /**
 * The rcode with which CoreDNS's tests mark a response from the next plugin.
 */
    private static final int NEXT = 3841;

    static Stream<Case> cases() {
        return Cases.select("dns-cases.json", node -> node.path("kind").asText().equals("template"))
                .stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersAsCoreDnsDoes(Case given) throws IOException {
        JsonNode json = given.json();
        JsonNode fields = json.path("fields");
        int type = RecordType.named(json.path("qtype").asText("A")).orElseThrow();
        Request request =
                Requests.from(
                        InetAddress.ofLiteral("10.240.0.1"),
                        Query.of(DomainName.parse(json.path("qname").asText()), type),
                        Request.Whole.NOTHING);

        Reply reply =
                Plugins.of("template", given.corefile())
                        .serve(request, asked -> Reply.failure(NEXT, "next", ""));

        assertThat(reply.code()).as("%s", reply.error()).isEqualTo(given.code());
        if (fields.has("expectedAnswer")) {
            List<String> expected = new ArrayList<>();
            for (JsonNode line : fields.path("expectedAnswer")) {
                expected.add(ResourceRecord.of(ExpectedAnswer.parse(line.asText())).toString());
            }
            assertThat(reply.answers())
                    .extracting(ResourceRecord::toString)
                    .containsExactlyElementsOf(expected);
        } else if (reply.code() != NEXT && reply.code() != ResponseCode.SERVFAIL) {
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
        Cases.report("template", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        int code() {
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
            calls(template.path("regex"), "match", 0, lines);
            calls(template.path("answer"), "answer", 1, lines);
            calls(template.path("authority"), "authority", 1, lines);
            calls(template.path("additional"), "additional", 1, lines);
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
 * Appends a Corefile line for the text of each Go call {@code MustCompile(text)} or {@code newTemplate(name, text)}.
 */
        private static void calls(JsonNode calls, String property, int text, StringBuilder lines) {
            for (JsonNode call : calls) {
                JsonNode made = text == 0 ? call : call.path("args").path(0);
                lines.append(property)
                        .append(' ')
                        .append(quoted(made.path("args").path(text).asText()))
                        .append('\n');
            }
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("name").asText();
        }
    }
}
