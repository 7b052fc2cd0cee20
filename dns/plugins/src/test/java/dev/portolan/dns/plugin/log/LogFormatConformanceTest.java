package dev.portolan.dns.plugin.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.plugin.log.QueryLogFormat.Part;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Runs CoreDNS's test cases for parsing log formats. */
class LogFormatConformanceTest {
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<JsonNode> cases() {
        return ConformanceCases.select(
                "dns", node -> node.path("kind").asText().equals("log-format"))
                .stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void parsesFormatLikeCoreDns(JsonNode testCase) {
        List<String> expected = new ArrayList<>();
        testCase.path("fields")
                .path("Expected")
                .forEach(part ->
                        expected.add(
                                part.path("typ").asText() + " " + part.path("value").asText()));

        assertThat(QueryLogFormat.parse(testCase.path("fields").path("Format").asText()).parts())
                .extracting(LogFormatConformanceTest::describe)
                .isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    private static String describe(Part part) {
        return switch (part) {
            case Part.Text text -> "$typeLiteral " + text.text();
            case Part.Field field -> "$typeLabel " + field.field();
            case Part.MetadataLabel metadata -> "$typeMetadata " + metadata.label();
        };
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("log-format", PASSED.get(), 0);
    }
}
