package dev.portolan.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Checks DNAME substitution and alias loops against CoreDNS's test tables. */
class AliasConformanceTest {
    static List<JsonNode> substitutions() {
        return ConformanceCases.select(
                "dns", json -> json.path("kind").asText().equals("dname-substitution"));
    }

    static List<JsonNode> loops() {
        return ConformanceCases.select(
                "dns", json -> json.path("kind").asText().equals("file-loop"));
    }

    @ParameterizedTest
    @MethodSource("substitutions")
    void dnameReplacesOwnerWithTarget(JsonNode json) {
        JsonNode fields = json.path("fields");

        assertThat(
                        DnameSubstitution.apply(
                                        name(fields, "qname"),
                                        name(fields, "owner"),
                                        name(fields, "target"))
                                .map(DomainName::toString)
                                .orElse(""))
                .isEqualTo(fields.path("expected").asText());
    }

    @ParameterizedTest
    @MethodSource("loops")
    void handlesAliasLoopsLikeCoreDns(JsonNode json) throws IOException {
        String text =
                ConformanceData.dnsFixture(json.path("fixture").asText("test.loopDB"))
                        .path("zone_text")
                        .asText();
        Zone zone = ZoneFile.parse(text, DomainName.parse("example.com."));

        ZoneAnswer answer =
                zone.lookup(name(json, "qname"), RecordType.A, false, AnswerRules.COREDNS);

        assertThat(ResponseCode.name(answer.code())).isEqualTo(json.path("rcode").asText());
        List<String> types = new ArrayList<>();
        json.path("fields")
                .path("wantAnswerTypes")
                .forEach(type -> types.add(type.asText().replace("dns.Type", "")));
        assertThat(answer.answers())
                .extracting(record -> RecordType.name(record.type()))
                .isEqualTo(types);
    }

    private static DomainName name(JsonNode json, String field) {
        return DomainName.parse(json.path(field).asText());
    }
}
